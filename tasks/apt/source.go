// Package apt configures apt's package sources and version preferences. Install
// packages with packages.Set, which refreshes the lists at its next
// installation if the sources have changed.
package apt

import (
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

// Source manages /etc/apt/sources.list.d/NAME.sources, in the deb822 format of
// sources.list(5). The signing key is embedded in the file, so key and source
// change atomically. Choose it for a new source, and [Entry] only for a line that
// hosts already have in a .list file.
//
// apt must be able to read the new file together with the other sources. If one
// of them names the repository with another key, as a vendor's NAME.list may,
// remove that in an earlier task.
type Source struct {
	Name       string   // file name: letters, digits, "_", "-" and "."
	Types      []string // deb or deb-src; nil means deb
	URIs       []string // e.g. https://deb.example.org/debian
	Suites     []string // e.g. bookworm; a path that ends in "/" has no Components
	Components []string // e.g. main

	// Architectures defaults to all of the host's architectures.
	Architectures []string

	// Key is the source's OpenPGP public key, armoured or binary. It requires
	// apt 2.4 (Debian 12, Ubuntu 22.04). Alternatively, Keyring names a key
	// file on the host, such as /usr/share/keyrings/debian-archive-keyring.gpg.
	// If neither is set, apt accepts any key that the host trusts.
	Key     string
	Keyring string

	Disabled bool              // keep the file, but do not use the source
	Fields   map[string]string // additional fields, e.g. "Trusted": "yes"; see sources.list(5)

	Absent bool // remove the file; only Name may be set
}

var (
	_ tasks.Task    = Source{}
	_ tasks.Sampler = Source{}
)

// String returns "apt source NAME".
func (s Source) String() string { return "apt source " + s.Name }

// Path returns the path of the file.
func (s Source) Path() string { return "/etc/apt/sources.list.d/" + s.Name + ".sources" }

func (s Source) file() file.Part {
	return file.Content{Path: s.Path(), Body: s.text(), Mode: 0o644, Owner: "root:root", Verify: s.verify()}.Unless(s.Absent)
}

// Probe prints the state of the file.
func (s Source) Probe() sh.Script { return s.file().Probe() }

// Question implements [tasks.Questioner].
func (s Source) Question() tasks.Question { return tasks.QuestionOf(s.file()) }

// Plan compares the file.
func (s Source) Plan(got string) (tasks.Change, error) {
	c, err := s.file().Plan(got)
	for i, step := range c.Steps {
		if step.Preview != "" { // check mode writes nothing to disk
			c.Steps[i].Preview = "[ ! -w /dev/shm ] || export TMPDIR=/dev/shm\n" + step.Preview
		}
	}
	return c, err
}

// Sample simulates a host without the file.
func (s Source) Sample() (before, after string) { return s.file().Sample() }

// text returns the file.
func (s Source) text() string {
	types := s.Types
	if types == nil {
		types = []string{"deb"}
	}
	var b strings.Builder
	field := func(name, value string) {
		if value != "" {
			b.WriteString(name + ": " + value + "\n")
		}
	}
	if s.Disabled {
		field("Enabled", "no")
	}
	field("Types", strings.Join(types, " "))
	field("URIs", strings.Join(s.URIs, " "))
	field("Suites", strings.Join(s.Suites, " "))
	field("Components", strings.Join(s.Components, " "))
	field("Architectures", strings.Join(s.Architectures, " "))
	field("Signed-By", s.Keyring)
	for _, name := range slices.Sorted(maps.Keys(s.Fields)) {
		field(name, s.Fields[name])
	}
	if s.Key != "" {
		b.WriteString("Signed-By:\n")
		for line := range strings.Lines(armoured(s.Key)) {
			line = strings.TrimSpace(line)
			if line == "" {
				line = "."
			}
			b.WriteString(" " + line + "\n")
		}
	}
	return b.String()
}

var (
	fileName  = lazyregexp.New(`^[A-Za-z0-9_-][A-Za-z0-9_.-]*$`)
	fieldName = lazyregexp.New(`^[A-Za-z][A-Za-z-]*$`)
)

// given reports whether any field other than Name and Absent is set.
func (s Source) given() bool {
	lists := len(s.Types) + len(s.URIs) + len(s.Suites) + len(s.Components) + len(s.Architectures) + len(s.Fields)
	return lists > 0 || s.Key != "" || s.Keyring != "" || s.Disabled
}

// written lists the names that are not allowed in Fields.
var written = []string{"enabled", "types", "uris", "suites", "components", "architectures", "signed-by"}

// Validate rejects values that apt would ignore or misread.
func (s Source) Validate() error {
	switch {
	case !fileName().MatchString(s.Name):
		return fmt.Errorf("apt: %q is not a valid source name: want only letters, digits, dots, _ and -", s.Name)
	case s.Absent && s.given():
		return errors.New("apt: an absent source can only have a Name")
	case s.Absent:
		return nil
	case len(s.URIs) == 0 || len(s.Suites) == 0:
		return errors.New("apt: a source needs URIs and Suites")
	case s.Key != "" && s.Keyring != "":
		return errors.New("apt: set either Key or Keyring, not both")
	}
	for _, list := range [][]string{s.Types, s.URIs, s.Suites, s.Components, s.Architectures} {
		for _, word := range list {
			if word == "" || strings.ContainsAny(word, " \t\r\n\x00") {
				return fmt.Errorf("apt: %q must be a single word", word)
			}
		}
	}
	if i := slices.IndexFunc(s.Types, func(t string) bool { return t != "deb" && t != "deb-src" }); i >= 0 {
		return fmt.Errorf("apt: unknown type %q: want deb or deb-src", s.Types[i])
	}
	for _, suite := range s.Suites {
		if exact := strings.HasSuffix(suite, "/"); exact != (len(s.Components) == 0) {
			return fmt.Errorf("apt: suite %q must either have Components or end in /, but not both", suite)
		}
	}
	for name, value := range s.Fields {
		if !fieldName().MatchString(name) || slices.Contains(written, strings.ToLower(name)) || value == "" || strings.ContainsAny(value, "\r\n\x00") {
			return fmt.Errorf("apt: %q: %q is invalid or cannot be set in Fields", name, value)
		}
	}
	if s.Keyring != "" {
		return file.CheckPath(s.Keyring)
	}
	return checkKey(s.Key)
}
