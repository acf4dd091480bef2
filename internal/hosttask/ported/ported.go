// Package ported turns the task of a playbook module into the inside of a built-in task.
package ported

import (
	"fmt"
	"path"

	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Inner is the task of a module.
type Inner interface {
	tasks.Task
	tasks.Sampler
	tasks.Declarer
}

// Task runs a module's task with the login's umask, as a playbook's shell does. Like the other built-in
// tasks, it refuses a path that leads through another user's link.
type Task struct {
	Inner
	Invalid error  // what is wrong with the built-in task's fields
	Path    string // that the user has chosen, if any; the links above it are checked again before each step
}

func (t Task) preamble() sh.Script {
	if !path.IsAbs(t.Path) {
		return login.Umask
	}
	return login.Umask + sh.Subshell(safelink.Check(path.Dir(t.Path))) + " || exit\n"
}

// Probe is empty for an invalid task.
func (t Task) Probe() sh.Script {
	if t.Invalid != nil {
		return ""
	}
	return t.preamble() + t.Inner.Probe()
}

// Plan returns the change of the module's task.
func (t Task) Plan(got string) (tasks.Change, error) {
	if t.Invalid != nil {
		return tasks.Change{}, t.Invalid
	}
	if links := hostfile.ForeignLinks(got); links != nil {
		return tasks.Change{}, fmt.Errorf("%s is a link that %s created, and is not followed", links[0].Path, links[0].Owner)
	}
	c, err := t.Inner.Plan(got)
	for i := range c.Steps {
		c.Steps[i].Do = t.preamble() + c.Steps[i].Do
	}
	return c, err
}

type secrets []sh.Secret

func (s *secrets) Conceal(text string) { *s = append(*s, sh.NewSecret(text)) }

// Credentials returns the passwords and tokens in URLs.
func Credentials(addresses ...string) []sh.Secret {
	var all secrets
	for _, address := range addresses {
		web.Conceal(&all, address)
	}
	return all
}
