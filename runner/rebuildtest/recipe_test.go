package rebuildtest_test

import (
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// recipe is a function used as a recipe.
type recipe func(*recipes.Play) error

func (r recipe) Build(p *recipes.Play) error { return r(p) }

func asRole(build func(h *recipes.Host)) recipes.RoleFunc {
	return func(h *recipes.Host) error { build(h); return nil }
}

func adding(all ...tasks.Task) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		for _, t := range all {
			h.Task(t)
		}
		return nil
	}
}

// ask adds a stage that prints a word, and returns its result.
func ask(p *recipes.Play, word string) (output string, known bool) {
	var step recipes.Step
	p.Stage("ask "+word, p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
		step = h.Task(command.Read{Name: word, Script: sh.Cmd("printf", word)})
	}))
	result, known := p.Result(step)
	return result.Stdout, known
}

// clientHosts returns local hosts, one for each line of an INI inventory.
func clientHosts(t *testing.T, lines ...string) *inventory.Inventory {
	t.Helper()
	text := ""
	for _, line := range lines {
		text += line + " hrun_state=" + t.TempDir() + "\n"
	}
	inv, err := inventory.Sources{}.Parse("hosts.ini", []byte(text+"[all:vars]\nansible_connection=local\n"))
	if err != nil {
		t.Fatal(err)
	}
	return inv
}
