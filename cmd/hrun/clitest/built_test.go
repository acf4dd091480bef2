package clitest

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// built is a recipe with a stage on the control node. It then fails on one host.
type built struct{}

func (built) Build(p *recipes.Play) error {
	p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(command.Run{Name: "build", Script: "true"})
		return nil
	}))
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(command.Run{Name: "start", Script: sh.Cmd("test", h.Name, "!=", "web2")})
		return nil
	}))
}
