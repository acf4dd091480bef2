package captured_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type recipe func(*recipes.Play)

func (r recipe) Build(p *recipes.Play) error {
	time.Sleep(time.Second) // fewer builds then confirm a difference
	r(p)
	return nil
}

func stage(p *recipes.Play, name string, role func(*recipes.Host)) {
	p.Stage(name, p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { role(h); return nil }))
}

func script(name, value string) tasks.Task {
	return command.Run{Name: name, Script: sh.Cmd(":", value)}
}

func use(p *recipes.Play, value any) {
	stage(p, "second", func(h *recipes.Host) { h.Do(script("use", fmt.Sprint(value))) })
}

// outcome takes the error that ends a simulated run.
type outcome struct {
	testing.TB
	refusal, warnings string
}

func (o *outcome) Fatal(args ...any)                 { o.refusal += fmt.Sprint(args...) }
func (o *outcome) Fatalf(format string, args ...any) { o.refusal += fmt.Sprintf(format, args...) }

// simulate applies a recipe whose script "read" prints "abc". Its script "use" must run unless it is refused.
func simulate(t *testing.T, r recipe) (refusal, warnings string) {
	var o outcome
	synctest.Test(t, func(t *testing.T) {
		o.TB = t
		play := recipestest.Build(t, recipestest.Inventory(t, "[web]\na\n"), r)
		o.warnings = strings.Join(play.Warnings, "\n")
		world := recipestest.Simulate(&o, play)
		world.Outputs("a", "command read", "abc")
		ran := world.Apply()
		if strings.Contains(ran, "command use") != (o.refusal == "") {
			t.Errorf("refused with %q, after:\n%s", o.refusal, ran)
		}
	})
	return o.refusal, o.warnings
}
