package repository

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// APK manages one repository in Alpine's /etc/apk/repositories, leaving other
// lines alone. Add its signing key with [APKKey].
type APK struct {
	URL string // e.g. https://apk.example.org/v3.20/community, or a directory

	// Tag restricts the repository to packages that request it, such as
	// "vim@edge" for the tag edge. Empty makes it available to all packages.
	Tag string

	Disabled bool // keep the line, as a comment
	Absent   bool // remove the line, even if commented out; only URL may be set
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

// Probe prints the state of the file.
func (a APK) Probe() sh.Script { return a.line().Probe() }

// Question implements [tasks.Questioner].
func (a APK) Question() tasks.Question { return a.line().Question() }

// Plan compares the file.
func (a APK) Plan(got string) (tasks.Change, error) { return a.line().Plan(got) }

// Sample simulates a host without repositories.
func (a APK) Sample() (before, after string) { return a.line().Sample() }

var tagName = lazyregexp.New(`^[A-Za-z0-9_.-]+$`)

// Validate rejects values that apk cannot parse.
func (a APK) Validate() error {
	switch {
	case a.Absent && (a.Tag != "" || a.Disabled):
		return errors.New("repository: an absent repository can only have a URL")
	case a.Tag != "" && !tagName().MatchString(a.Tag):
		return fmt.Errorf("repository: %q is not a tag: want letters, digits, dots, _ and -", a.Tag)
	}
	return checkURL(a.URL)
}
