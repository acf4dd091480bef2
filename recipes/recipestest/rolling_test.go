package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A drained host whose work is done gets its clients back, even if another host fails.
func TestDrainedHostIsUndrainedAlthoughAnotherFails(t *testing.T) {
	base, drain, undrain := file.Directory{Path: "/base"}, file.Directory{Path: "/drained"}, file.Directory{Path: "/serving"}
	rolling := &recipes.Rolling{Name: "web", Before: []tasks.Task{drain}, After: []tasks.Task{undrain}}
	world := recipestest.Simulate(t, recipestest.Build(t, recipestest.Inventory(t, "all: {hosts: {a: {}, b: {}}}"), recipe(func(p *recipes.Play) error {
		p.Stage("base", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { h.Do(base); return nil }))
		p.Stage("update", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.RollingUpdate(rolling)
			h.Do(file.Directory{Path: "/release"})
			return nil
		}))
		return nil
	})))
	world.Fail("b", undrain.String())
	if got := world.Apply(); !strings.Contains(got, "directory /serving, failed") {
		t.Fatalf("b is not left drained:\n%s", got)
	}

	missing, _ := base.Sample()
	world.Prints("a", base.String(), missing)
	world.Fail("a", base.String())
	got := world.Apply()
	for _, want := range []string{"  a\n    directory /base, failed", "stage update\n  b\n    directory /serving\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("missing %q in:\n%s", want, got)
		}
	}
}

// A task needs no sample if an earlier task says what it prints, although the runner
// probes it ahead of time.
func TestOutputThatAnEarlierTaskSets(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) { h.Do(file.Directory{Path: "/a"}, mute{}) }))
	world.Then("a", "directory /a", func() { world.Prints("a", "mute", "right\n") })
	if got := world.Apply(); strings.Contains(got, "mute") || !strings.Contains(got, "directory /a\n") {
		t.Error(got)
	}
}

func TestPanicFailsTheTest(t *testing.T) {
	why := fatal(t, func(t testing.TB) {
		world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) { h.Do(file.Directory{Path: "/a"}) }))
		world.Then("a", "directory /a", func() { panic("boom") })
		world.Apply()
	})
	if !strings.Contains(why, "a: panic: boom") {
		t.Errorf("the test ends with %q", why)
	}
}
