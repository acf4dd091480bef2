// Package command runs scripts, for work that no other task covers. A [Command]
// runs unless its work is done, a [Run] always runs, and a [Read] only reads a
// value. An [Action] is a handler's script. An [Exec] runs a program in the
// surroundings of a login.
package command

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ErrNoProbe is returned for a Command that does not have exactly one of
// Unless, Creates and Removes. For a script that runs every time, use [Run].
var ErrNoProbe = errors.New("command.Command needs exactly one of Unless, Creates or Removes, to know when it can be skipped; use command.Run for a script that always runs")

// Command runs a script unless its work is already done. Afterwards, the probe
// must report the work as done.
type Command struct {
	Name   string    // shown in output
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
func (c Command) Validate() error { return errors.Join(c.checkScript(), c.checkProbe()) }

func (c Command) checkScript() error {
	errs := []error{runas.Check(c.User), c.checkEnvironment()}
	if c.Name == "" || strings.ContainsAny(c.Name, "\n\r") {
		errs = append(errs, fmt.Errorf("name %q must be a single non-empty line", c.Name))
	}
	if strings.TrimSpace(string(c.Script)) == "" {
		errs = append(errs, errors.New("the script is empty"))
	}
	if c.Directory != "" && c.Directory != "/" {
		errs = append(errs, file.CheckPath(c.Directory))
	}
	return errors.Join(errs...)
}

func (c Command) checkProbe() error {
	given := 0
	for _, probe := range []string{string(c.Unless), c.Creates, c.Removes} {
		if probe != "" {
			given++
		}
	}
	switch {
	case given != 1:
		return ErrNoProbe
	case c.path() != "":
		return file.CheckPath(c.path())
	}
	return nil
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
	return c.look() + "(\n" + c.surround(errexit.Isolated(c.Unless)) + "\n) >&2\nrc=$?\ncase $rc in 0) echo done ;; 1) echo due ;; 3) " + stopped + "; exit 3 ;; *) exit $rc ;; esac"
}

// What the probe prints about the work.
const (
	due  = "due\n"
	done = "done\n"
)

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
	return due, done
}

// Plan returns one step unless the work is done.
func (c Command) Plan(got string) (change tasks.Change, err error) {
	if err := c.Validate(); err != nil {
		return change, err
	}
	if c.path() != "" {
		head, rest, _ := strings.Cut(got, "\n")
		was, err := file.Seen(c.path(), head+"\n")
		switch {
		case err != nil:
			return change, err
		case c.Creates != "" && was == "absent":
			change.Steps = []tasks.Step{c.step(c.Creates+" is absent", c.Creates+" exists")}
		case c.Removes != "" && was != "absent":
			change.Steps = []tasks.Step{c.step(c.Removes+" exists", c.Removes+" is absent")}
		default:
			return change, nil
		}
		return change, c.missing(rest)
	}
	if err := c.missing(got); err != nil {
		return change, err
	}
	switch got {
	case done:
		return change, nil
	case due:
		change.Steps = []tasks.Step{c.step("due", "done")}
		return change, nil
	}
	return change, fmt.Errorf("probe printed %q, want done or due", got)
}

// step returns the step that runs the script.
func (c Command) step(was, want string) tasks.Step {
	return tasks.Step{
		Op: tasks.Run, Field: "command", Was: was, Want: want, Do: c.surround(c.feed()),
		Summary: tasks.Summary{Planned: "would run", Done: "ran", Complete: c.path() == ""},
	}
}

// missing returns an error if the probe found the user or directory missing.
func (c Command) missing(got string) error {
	switch got {
	case noUser:
		return &UnknownUserError{c.User}
	case noDirectory:
		return &file.MissingError{Directory: c.Directory}
	}
	return nil
}
