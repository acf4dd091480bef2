// Package sudo manages sudoers(5) rules.
package sudo

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Rules manages a file in /etc/sudoers.d (mode 0440, owned by root) with
// exactly these rules. visudo(8) must accept the file before it is installed,
// because an error in any file can lock everyone out of sudo.
//
// visudo checks the file in isolation, so it rejects aliases defined elsewhere.
// The task does not check that /etc/sudoers includes the directory, as it does
// on Debian, Alpine and RHEL. sudo reads the files in C locale order, and the
// last matching rule wins.
type Rules struct {
	// Name is the file name: letters, digits, "_" and "-". sudo silently
	// ignores names that contain a dot or end in "~".
	Name  string
	Rules []Rule
	Lines []string // raw sudoers(5) lines, such as "Defaults:deploy !requiretty"; written before Rules

	Absent bool // remove the file; Rules and Lines must be empty

	directory string // empty means /etc/sudoers.d
}

var (
	_ tasks.Task    = Rules{}
	_ tasks.Sampler = Rules{}
)

var nameForm = lazyregexp.New(`^[A-Za-z0-9_-]+$`)

// Validate rejects names that sudo would ignore, invalid rules, and an empty
// file.
func (r Rules) Validate() error {
	var errs []error
	if !nameForm().MatchString(r.Name) {
		errs = append(errs, fmt.Errorf("name %q must contain only letters, digits, _ and -, or sudo may ignore the file", r.Name))
	}
	empty := len(r.Rules) == 0 && len(r.Lines) == 0
	if empty != r.Absent {
		errs = append(errs, errors.New("set either Rules and/or Lines, or Absent"))
	}
	for _, rule := range r.Rules {
		errs = append(errs, rule.Validate())
	}
	for _, line := range r.Lines {
		if strings.ContainsAny(line, "\x00\n") || strings.HasSuffix(line, `\`) {
			errs = append(errs, fmt.Errorf("%q must be a single line without a trailing backslash", line))
		}
	}
	return errors.Join(errs...)
}

// String returns "sudo rules NAME".
func (r Rules) String() string { return "sudo rules " + r.Name }

func (r Rules) path() string {
	if r.directory == "" {
		r.directory = "/etc/sudoers.d"
	}
	return path.Join(r.directory, r.Name)
}

func (r Rules) file() file.Part { return r.content().Unless(r.Absent) }

func (r Rules) content() file.Content {
	var b strings.Builder
	for _, line := range r.Lines {
		b.WriteString(line + "\n")
	}
	for _, rule := range r.Rules {
		b.WriteString(rule.String() + "\n")
	}
	return file.Content{
		Path: r.path(), Body: b.String(), Mode: 0o440, Owner: "root:root",
		Verify: verify.Sudoers(),
	}
}

// Probe prints the state of the file.
func (r Rules) Probe() sh.Script { return r.file().Probe() }

// Question implements [tasks.Questioner].
func (r Rules) Question() tasks.Question { return tasks.QuestionOf(r.file()) }

// Plan compares content, owner and mode.
func (r Rules) Plan(got string) (tasks.Change, error) {
	if err := r.Validate(); err != nil {
		return tasks.Change{}, err
	}
	return r.file().Plan(got)
}

// Sample simulates a host without the rules.
func (r Rules) Sample() (before, after string) { return r.file().Sample() }
