package recipestest_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
)

// lab is a play in which one host creates others, which then run tasks.
func lab(t *testing.T, machines ...string) *recipes.Play {
	t.Helper()
	inv := recipestest.Inventory(t, "all: {hosts: {maker: {}, a: {}, b: {}}}")
	return recipestest.Build(t, inv, recipe(func(p *recipes.Play) error {
		maker, _ := inv.Host("maker")
		s := p.Stage("machines", append(p.Inventory.Hosts()[:0:0], maker), recipes.RoleFunc(func(h *recipes.Host) error {
			for _, name := range machines {
				h.Do(file.Directory{Path: "/machines/" + name})
			}
			return nil
		}))
		for _, name := range machines {
			made, _ := inv.Host(name)
			s.Creates = append(s.Creates, made)
		}
		p.Stage("work", s.Creates, recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(file.Directory{Path: "/srv"})
			return nil
		}))
		return nil
	}))
}

const (
	making  = "stage machines\n  maker\n    directory /machines/a\n      directory: absent -> present, mode 755\n"
	working = "stage work\n  a\n    directory /srv\n      directory: absent -> present, mode 755\n"
)

func TestHostsThatAStageMakes(t *testing.T) {
	world := recipestest.Simulate(t, lab(t, "a"))
	const waiting = "stage work\n  a\n    directory /srv, waiting: a does not exist yet: stage machines will create it\n"
	if got := world.Check(); got != making+waiting {
		t.Error(got)
	}
	world.Fail("maker", "directory /machines/a")
	const skipped = "stage work\n  a\n    skipped: it was not created: stage machines failed\n"
	if got := world.Apply(); got != "stage machines\n  maker\n    directory /machines/a, failed: the apply script failed\n      directory: absent -> present, mode 755\n"+skipped {
		t.Error(got)
	}
	if got := world.Apply(); got != making+working {
		t.Error(got)
	}
	if left := world.Check(); left != "" {
		t.Error(left)
	}
}

// The state of hosts that an earlier play has created is known.
func TestHostsThatWereMadeBefore(t *testing.T) {
	world := recipestest.SimulateAfter(t, lab(t, "a"), lab(t, "a", "b"))
	const want = `stage machines
  maker
    directory /machines/b
      directory: absent -> present, mode 755
stage work
  b
    directory /srv, waiting: b does not exist yet: stage machines will create it
`
	if got := world.Check(); got != want {
		t.Error(got)
	}
}
