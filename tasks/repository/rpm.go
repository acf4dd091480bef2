package repository

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// RPM manages a dnf or zypper repository in its own file, NAME.repo, in
// /etc/yum.repos.d or /etc/zypp/repos.d. Add its signing key with [RPMKey]
// before installing packages.
type RPM struct {
	Name   string // file name and repository ID: letters, digits, "_", "-" and "."
	Title  string // display name; empty means Name
	URL    string // e.g. https://rpm.example.org/el9; may be empty if Fields has a mirrorlist or a metalink
	Zypper bool   // for openSUSE and SUSE Linux Enterprise: in /etc/zypp/repos.d

	Disabled bool // keep the file, but do not use the repository
	Unsigned bool // accept packages without a trusted signature

	// Fields holds additional options, such as "priority": "10" (dnf.conf(5))
	// or "autorefresh" (zypper(8)). The file is world-readable, so passwords
	// are rejected: use file.Secret for a repository that needs one.
	Fields map[string]string

	Absent bool // remove the file; only Name and Zypper may be set
}

var (
	_ tasks.Task    = RPM{}
	_ tasks.Sampler = RPM{}
)

// String returns "repository NAME".
func (r RPM) String() string { return "repository " + r.Name }

// Path returns the path of the file.
func (r RPM) Path() string {
	if r.Zypper {
		return "/etc/zypp/repos.d/" + r.Name + ".repo"
	}
	return "/etc/yum.repos.d/" + r.Name + ".repo"
}

func (r RPM) file() file.Part {
	return file.Content{Path: r.Path(), Body: r.text(), Mode: 0o644, Owner: "root:root"}.Unless(r.Absent)
}

// Probe prints the state of the file.
func (r RPM) Probe() sh.Script { return r.file().Probe() }

// Question implements [tasks.Questioner].
func (r RPM) Question() tasks.Question { return tasks.QuestionOf(r.file()) }

// Plan compares the file.
func (r RPM) Plan(got string) (tasks.Change, error) { return r.file().Plan(got) }

// Sample simulates a host without the file.
func (r RPM) Sample() (before, after string) { return r.file().Sample() }

// text returns the file.
func (r RPM) text() string {
	no := map[bool]string{true: "0", false: "1"}
	text := "[" + r.Name + "]\nname=" + cmp.Or(r.Title, r.Name) + "\n"
	if r.URL != "" {
		text += "baseurl=" + r.URL + "\n"
	}
	text += "enabled=" + no[r.Disabled] + "\ngpgcheck=" + no[r.Unsigned] + "\n"
	for _, name := range slices.Sorted(maps.Keys(r.Fields)) {
		text += name + "=" + r.Fields[name] + "\n"
	}
	return text
}

var (
	repositoryName = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9_.-]*$`)
	fieldName      = lazyregexp.New(`^[a-z][a-z0-9_]*$`)
)

// written lists the names that are not allowed in Fields.
var written = []string{"name", "baseurl", "enabled", "gpgcheck"}

// Validate rejects values that dnf and zypper would ignore or misread.
func (r RPM) Validate() error {
	switch {
	case !repositoryName().MatchString(r.Name) || r.Name == "main":
		return fmt.Errorf("repository: %q is not a valid repository name: want letters, digits, dots, _ and -; main is reserved", r.Name)
	case r.Absent && (r.Title+r.URL != "" || r.Disabled || r.Unsigned || len(r.Fields) > 0):
		return errors.New("repository: an absent repository can only have Name and Zypper")
	case r.Absent:
		return nil
	case r.URL == "" && r.Fields["mirrorlist"] == "" && r.Fields["metalink"] == "":
		return errors.New("repository: a repository needs a URL, or mirrorlist or metalink in Fields")
	case strings.ContainsAny(r.Title, "\r\n\x00"):
		return fmt.Errorf("repository: Title %q must be a single line", r.Title)
	case r.URL != "":
		if err := checkURL(r.URL); err != nil {
			return err
		}
	}
	for name, value := range r.Fields {
		if strings.Contains(name, "password") || credentials().MatchString(value) {
			return fmt.Errorf("repository: the field %q of %q has a password, which would be world-readable: write the file with file.Secret", name, r.Name)
		}
		if !fieldName().MatchString(name) || slices.Contains(written, name) || value == "" || strings.ContainsAny(value, "\r\n\x00") {
			return fmt.Errorf("repository: field %q of repository %q is invalid or cannot be set in Fields", name, r.Name)
		}
	}
	return nil
}

// address is a URL, which may have variables, or a path.
var address = lazyregexp.New(`^([a-z][a-z0-9+.-]*:|/)[^\s,]+$`)

// credentials are a user or a password in a URL.
var credentials = lazyregexp.New(`^[a-z][a-z0-9+.-]*://[^/]*@`)

func checkURL(url string) error {
	if credentials().MatchString(url) {
		return errors.New("repository: the URL has a user or a password, which would be world-readable: write the file with file.Secret")
	}
	if !address().MatchString(url) {
		return fmt.Errorf("repository: %q is not a single URL", url)
	}
	return nil
}
