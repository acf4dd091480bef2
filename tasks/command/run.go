package command

import (
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Run runs a script whenever the task is reached, for work without a state to
// probe, such as a database migration. It counts as changed if the script exits
// 0, and the script's output is its result. It is not repeated after a lost
// connection. Check mode shows it as planned, and does not run it. So
// --assert-idempotent fails, unless the recipe makes the task conditional.
//
// Choose it for a script of your own, and [Exec] for a program that needs the
// environment of a login.
//
// The fields are those of [Command].
type Run struct {
	Name              string
	Script            sh.Script
	User              string
	Directory         string
	Environment       map[string]string
	SecretEnvironment map[string]sh.Secret
	Input             sh.Secret
}

var (
	_ tasks.Task      = Run{}
	_ tasks.Sampler   = Run{}
	_ tasks.Secretive = Run{}
)

func (r Run) command() Command {
	return Command{
		Name: r.Name, Script: r.Script, Input: r.Input,
		User: r.User, Directory: r.Directory, Environment: r.Environment, SecretEnvironment: r.SecretEnvironment,
	}
}

// Validate checks the name, script, directory, user and variables.
func (r Run) Validate() error { return r.command().checkScript() }

// Secrets returns Input and the values of SecretEnvironment.
func (r Run) Secrets() []sh.Secret { return r.command().Secrets() }

func (r Run) String() string { return r.command().String() }

// Probe prints "due", or reports a missing User or Directory.
func (r Run) Probe() sh.Script { return r.command().look() + "echo due" }

// Sample simulates a host that has the user and the directory. The work is due
// both before and after it has run.
func (Run) Sample() (before, after string) { return due, due }

// Plan always returns one step. It comes with an [*UnknownUserError] or a
// [*github.com/hrun-dev/hrun/tasks/file.MissingError] if the script cannot run yet.
func (r Run) Plan(got string) (tasks.Change, error) {
	if err := r.Validate(); err != nil {
		return tasks.Change{}, err
	}
	c := r.command()
	change := tasks.Change{Always: true, Steps: []tasks.Step{c.step("due", "done")}}
	if err := c.missing(got); err != nil {
		change.Expected = due
		return change, err
	}
	if got != due {
		return tasks.Change{}, fmt.Errorf("probe printed %q, want due", got)
	}
	return change, nil
}
