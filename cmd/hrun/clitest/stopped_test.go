package clitest

import (
	"os"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// stoppedProgram has recipes whose runs fail on web1.
func stoppedProgram() {
	os.Exit(cli.Main(
		cli.Of("collect", "a function of After", collector{}),
		cli.Of("roll", "a rolling update", rollsWeb1{}),
		cli.Of("meet", "a barrier in a block", meeting{}),
	))
}

func migrate(h *recipes.Host) command.Run {
	return command.Run{Name: "migrate", Script: sh.Cmd("test", h.Name, "!=", "web1")}
}

type collector struct {
	Announce bool // a second function adds work
	Indirect bool // likewise, but not through its parameter
}

type announcer struct{ host *recipes.Host }

func (a announcer) announce() { a.host.Do(command.Run{Name: "announce", Script: "true"}) }

func (c collector) Build(p *recipes.Play) error {
	printed := map[string]string{}
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		step := h.Task(migrate(h))
		h.After(step, func(h *recipes.Host, r recipes.Result) error {
			printed[h.Name] = r.Stdout
			return nil
		})
		if c.Indirect {
			a := announcer{h}
			h.After(step, func(*recipes.Host, recipes.Result) error {
				a.announce()
				return nil
			})
		}
		if c.Announce {
			h.After(step, func(h *recipes.Host, r recipes.Result) error {
				h.Do(command.Run{Name: "announce", Script: sh.Cmd("echo", r.Stdout)})
				return nil
			})
		}
		return nil
	}))
}

// rollsWeb1 has nothing to change on the other hosts.
type rollsWeb1 struct{}

func (rollsWeb1) Build(p *recipes.Play) error {
	p.Stage("update", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		h.RollingUpdate(&recipes.Rolling{Name: "update"})
		if h.Name == "web1" {
			h.Do(migrate(h))
		}
		return nil
	}))
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Directory{Path: os.Getenv("HOME")})
		return nil
	}))
}

type meeting struct{}

func (meeting) Build(p *recipes.Play) error {
	p.Stage("all", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		h.Try(recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(migrate(h))
			h.Barrier("migrated")
			h.Do(command.Run{Name: "start", Script: "true"})
			return nil
		})).Always(recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(command.Run{Name: "tidy", Script: "true"})
			return nil
		}))
		return nil
	})).MaxFail = recipes.Hosts(0)
	return nil
}
