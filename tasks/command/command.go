// Package command runs scripts, for work that no other task covers.
package command

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/as"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ErrNoProbe is returned for a Command that does not have exactly one of
// Unless, Creates and Removes. Without one, check mode could not predict it and
// it would run every time.
var ErrNoProbe = errors.New("command.Command needs exactly one of Unless, Creates or Removes, to know when it can be skipped")

// Command runs a script unless its work is already done. Afterwards, the probe
// must report the work as done.
type Command struct {
	Name   string    // shown in output; unique per host
	Script sh.Script // may print anything; [Local] reads one from a file

	// Set exactly one of these to detect that the work is done. Unless is a
	// read-only script that exits 0 if it is and 1 if not; any other status
	// fails the task. Creates is an absolute path that exists once the work is
	// done, and Removes one that no longer does.
	Unless  sh.Script
	Creates string
	Removes string

	// These apply to both Script and Unless.
	User              string               // user to run as; empty means the user that hrun runs as
	Directory         string               // absolute working directory; empty means /
	Environment       map[string]string    // environment variables
	SecretEnvironment map[string]sh.Secret // variables whose values never appear in output or process arguments

	Input sh.Secret // standard input of Script, never shown; empty means none
}

var (
	_ tasks.Task      = Command{}
	_ tasks.Sampler   = Command{}
	_ tasks.Secretive = Command{}
)

// UnknownUserError reports that the user does not exist. An earlier task may
// still create it.
type UnknownUserError struct{ User string }

func (e *UnknownUserError) Error() string { return "there is no user " + e.User }

// Secrets returns Input and the values of SecretEnvironment.
func (c Command) Secrets() []sh.Secret {
	secrets := []sh.Secret{c.Input}
	for _, name := range slices.Sorted(maps.Keys(c.SecretEnvironment)) {
		secrets = append(secrets, c.SecretEnvironment[name])
	}
	return secrets
}

// Validate checks the name, script, directory, user and variables. The error
// may wrap [ErrNoProbe].
func (c Command) Validate() error {
	errs := []error{as.Check(c.User), c.checkEnvironment()}
	if c.Name == "" || strings.ContainsAny(c.Name, "\n\r") {
		errs = append(errs, fmt.Errorf("name %q must be a single non-empty line", c.Name))
	}
	if strings.TrimSpace(string(c.Script)) == "" {
		errs = append(errs, errors.New("the script is empty"))
	}
	if c.Directory != "" && c.Directory != "/" {
		errs = append(errs, file.CheckPath(c.Directory))
	}
	given := 0
	for _, probe := range []string{string(c.Unless), c.Creates, c.Removes} {
		if probe != "" {
			given++
		}
	}
	switch {
	case given != 1:
		errs = append(errs, ErrNoProbe)
	case c.path() != "":
		errs = append(errs, file.CheckPath(c.path()))
	}
	return errors.Join(errs...)
}

// path returns Creates or Removes, if either is set.
func (c Command) path() string { return cmp.Or(c.Creates, c.Removes) }

func (c Command) String() string { return "command " + c.Name }

// Probe prints "done" or "due" for Unless, or the output of [file.Look] for
// Creates and Removes. It also reports a missing User or Directory, in which
// case Unless is not run.
func (c Command) Probe() sh.Script {
	if c.path() != "" {
		look := sh.Subshell(file.Look(c.path()))
		if missing := c.look(); missing != "" {
			return sh.Lines(look, sh.Subshell(missing))
		}
		return file.Look(c.path())
	}
	return c.look() + "(\n" + c.surround(c.Unless) + "\n) >&2\nrc=$?\ncase $rc in 0) echo done ;; 1) echo due ;; 3) " + stopped + "; exit 3 ;; *) exit $rc ;; esac"
}

// stopped explains status 3, which init scripts silently return for a stopped
// service.
const stopped sh.Script = `echo 'Unless exited with 3, but must exit with 1 when the script needs to run: add || exit 1' >&2`

// Sample simulates a fresh host, where the work is still due unless Removes is
// set.
func (c Command) Sample() (before, after string) {
	switch {
	case c.Creates != "":
		return "absent\n", "file 644 0:0 root:root\n"
	case c.Removes != "":
		return "absent\n", "absent\n"
	}
	return "due\n", "done\n"
}

// Plan returns one step unless the work is done.
func (c Command) Plan(got string) (change tasks.Change, err error) {
	if err := c.Validate(); err != nil {
		return change, err
	}
	do := c.surround(c.feed())
	if c.path() != "" {
		head, rest, _ := strings.Cut(got, "\n")
		was, err := file.Seen(c.path(), head+"\n")
		switch {
		case err != nil:
			return change, err
		case c.Creates != "" && was == "absent":
			change.Differ("command", c.Creates+" is absent", c.Creates+" exists", do)
		case c.Removes != "" && was != "absent":
			change.Differ("command", c.Removes+" exists", c.Removes+" is absent", do)
		default:
			return change, nil
		}
		return change, c.hindrance(rest)
	}
	if err := c.hindrance(got); err != nil {
		return change, err
	}
	switch got {
	case "done\n":
		return change, nil
	case "due\n":
		change.Differ("command", "due", "done", do)
		return change, nil
	}
	return change, fmt.Errorf("probe printed %q, want done or due", got)
}

// hindrance returns an error if the probe found the user or directory missing.
func (c Command) hindrance(said string) error {
	switch said {
	case noUser:
		return &UnknownUserError{c.User}
	case noDirectory:
		return &file.MissingError{Directory: c.Directory}
	}
	return nil
}
