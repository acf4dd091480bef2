package command

import (
	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Read runs a read-only script, and makes its standard output the task's result.
// The script is the task's probe: it also runs in check mode, may run early and
// more than once, and must print the same bytes for the same state. The task
// never counts as changed. It fails if the script exits non-zero, or with status
// 2 if User or Directory does not exist.
//
// The fields are those of [Command].
type Read struct {
	Name              string
	Script            sh.Script
	User              string
	Directory         string
	Environment       map[string]string
	SecretEnvironment map[string]sh.Secret
}

var (
	_ tasks.Task      = Read{}
	_ tasks.Sampler   = Read{}
	_ tasks.Secretive = Read{}
)

func (r Read) command() Command {
	return Command{
		Name: r.Name, Script: r.Script,
		User: r.User, Directory: r.Directory, Environment: r.Environment, SecretEnvironment: r.SecretEnvironment,
	}
}

// Validate checks the name, script, directory, user and variables.
func (r Read) Validate() error { return r.command().checkScript() }

// Secrets returns the values of SecretEnvironment.
func (r Read) Secrets() []sh.Secret { return r.command().Secrets() }

func (r Read) String() string { return r.command().String() }

// Probe returns the script, with its user, directory and environment. The exit
// status and both outputs are the script's own.
func (r Read) Probe() sh.Script { return r.command().surround(errexit.Isolated(r.Script)) }

// Sample simulates a script that prints nothing.
func (Read) Sample() (before, after string) { return "", "" }

// Plan returns no steps, and got as the output.
func (r Read) Plan(got string) (tasks.Change, error) {
	if err := r.Validate(); err != nil {
		return tasks.Change{}, err
	}
	return tasks.Change{Output: got, Tentative: "a planned change may alter its output"}, nil
}
