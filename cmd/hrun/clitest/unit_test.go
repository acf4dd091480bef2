package clitest

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// unit is a recipe that restarts a service if its file changes.
type unit struct {
	Path, Text string
	Handler    string // its name; empty for none
}

func (u unit) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		step := h.Task(file.Content{Path: u.Path, Body: u.Text + "\n"})
		if u.Handler != "" {
			step.Notify(h.Handler(u.Handler, systemd.Restart("hrun-toy.service")))
		}
		return nil
	}))
}
