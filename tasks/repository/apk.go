package repository

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// APK wants a repository of Alpine's apk: one line of /etc/apk/repositories. All
// others stay. The key that signs it is wanted with an [APKKey].
type APK struct {
	URL string // e.g. https://apk.example.org/v3.20/community, or a directory

	// Tag keeps the packages of the repository for those who name it: with the
	// tag edge, that is "vim@edge" for apk. Empty means that all packages may
	// come from there.
	Tag string

	Disabled bool // keep the line, as a comment
	Absent   bool // there must be no such line, not even as a comment; only URL must be given
}

var (
	_ tasks.Task    = APK{}
	_ tasks.Sampler = APK{}
)

// String returns "repository URL".
func (a APK) String() string { return "repository " + a.URL }

func (a APK) line() file.Line {
	url := strings.TrimSuffix(a.URL, "/")
	l := file.Line{
		Path:   "/etc/apk/repositories",
		Match:  `^[[:space:]]*(#[[:space:]]*)?(@[^[:space:]]+[[:space:]]+)?` + regexp.QuoteMeta(url) + `/?[[:space:]]*$`,
		Absent: a.Absent,
		Create: true,
	}
	if !a.Absent {
		l.Line = a.URL
		if a.Tag != "" {
			l.Line = "@" + a.Tag + " " + l.Line
		}
		if a.Disabled {
			l.Line = "#" + l.Line
		}
	}
	return l
}

// Probe is that of the file.
func (a APK) Probe() sh.Script { return a.line().Probe() }

// Question implements [tasks.Questioner].
func (a APK) Question() tasks.Question { return a.line().Question() }

// Plan compares the file.
func (a APK) Plan(got string) (tasks.Change, error) { return a.line().Plan(got) }

// Sample is of a host without repositories.
func (a APK) Sample() (before, after string) { return a.line().Sample() }

var tagName = regexp.MustCompile(`^[A-Za-z0-9_.-]+$`)

// Validate reports what apk would not read.
func (a APK) Validate() error {
	switch {
	case a.Absent && (a.Tag != "" || a.Disabled):
		return errors.New("repository: an absent repository can only have a URL")
	case a.Tag != "" && !tagName.MatchString(a.Tag):
		return fmt.Errorf("repository: %q is not a tag: want letters, digits, dots, _ and -", a.Tag)
	}
	return checkURL(a.URL)
}
