package engine_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type recipe func(*recipes.Play)

func (r recipe) Build(p *recipes.Play) error {
	r(p)
	return nil
}

func stage(p *recipes.Play, name string, role func(*recipes.Host)) {
	p.Stage(name, p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		role(h)
		return nil
	}))
}

func script(name, value string) tasks.Task {
	return command.Run{Name: name, Script: sh.Cmd(":", value)}
}

// lab simulates the host "a", and keeps the error that ends its run.
type lab struct {
	testing.TB
	world   *recipestest.World
	refusal string
}

func (l *lab) Fatal(args ...any)                 { l.refusal += fmt.Sprint(args...) }
func (l *lab) Fatalf(format string, args ...any) { l.refusal += fmt.Sprintf(format, args...) }

func newLab(t *testing.T, r recipe) *lab {
	l := &lab{TB: t}
	l.world = recipestest.Simulate(l, recipestest.Build(t, recipestest.Inventory(t, "[web]\na\n"), r))
	return l
}

// expect applies the recipe. Either the script "use" runs, or else the run is refused with a text.
func (l *lab) expect(refusal string) {
	l.Helper()
	ran := l.world.Apply()
	runs := refusal == ""
	if !strings.Contains(l.refusal, refusal) || (l.refusal == "") != runs || strings.Contains(ran, "command use") != runs {
		l.Errorf("refused with %q, want %q, after:\n%s", l.refusal, refusal, ran)
	}
}
