package clitest

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// tagged is a recipe with tags, a command handler and a debug message.
type tagged struct {
	Dir      string
	Password sh.Secret `hrun:"required"`
	Facts    bool
}

func (r tagged) Build(p *recipes.Play) error {
	web, err := p.Inventory.Group("web")
	p.Stage("web", web, recipes.Tagged(r, "web"))
	p.Stage("database", web, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: r.Dir + "/db"})
		h.Debug("password %v, or %s", r.Password, r.Password.Reveal())
		return nil
	})).Tags = []string{"db"}
	return err
}

func (r tagged) On(h *recipes.Host) error {
	if r.Facts {
		if _, known := h.Fact("greeting", "echo hello"); !known {
			return nil
		}
	}
	rebuild := h.Handler("rebuild", command.Action{
		Script: `echo "$WORD" >>rebuilt`, Directory: r.Dir, SecretEnvironment: map[string]sh.Secret{"WORD": r.Password},
	})
	h.Do(file.Content{Path: r.Dir + "/page"})
	h.Task(file.Content{Path: r.Dir + "/conf"}).Notify(rebuild).Tags("config")
	return nil
}
