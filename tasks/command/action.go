package command

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Action is a handler's action that runs a script:
//
//	h.Handler("rebuild aliases", command.Action{Script: "newaliases"})
//
// The handler stays pending until the script exits 0, so it must be safe to repeat. The
// fields are those of [Command].
type Action struct {
	Script            sh.Script
	User              string
	Directory         string
	Environment       map[string]string
	SecretEnvironment map[string]sh.Secret
}

var (
	_ tasks.Action    = Action{}
	_ tasks.Secretive = Action{}
)

func (a Action) command() Command {
	return Command{
		Name: "handler", Script: a.Script,
		User: a.User, Directory: a.Directory, Environment: a.Environment, SecretEnvironment: a.SecretEnvironment,
	}
}

// Validate checks the script, directory, user and variables.
func (a Action) Validate() error { return a.command().checkScript() }

// Do returns the script, with its user, directory and environment.
func (a Action) Do() sh.Script { return sh.Subshell(a.command().surround(a.Script)) }

// Paid is empty: nothing but running the script completes the handler.
func (Action) Paid() sh.Script { return "" }

// Secrets returns the values of SecretEnvironment.
func (a Action) Secrets() []sh.Secret { return a.command().Secrets() }
