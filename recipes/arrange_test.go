package recipes_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/packages"
)

func TestBuildsForAPlanKeepTheirFirstOrder(t *testing.T) {
	ctx := program.WithBuild(t.Context(), func(b *program.Build) { b.Order = &stepid.Order{} })
	built := func(primary string, names ...string) (text string) {
		play := recipes.Must(recipes.BuildContext(ctx, recipes.Facts{"a": {"primary": primary}}, nil, nil, recipeFunc(func(p *recipes.Play) error {
			p.Fact(inventory.Host{Name: "a"}, "primary", "true")
			p.StageOnce("s", []inventory.Host{{Name: names[0]}, {Name: names[1]}}, recipes.RoleFunc(func(h *recipes.Host) error {
				for _, name := range names {
					h.Do(packages.Set{Names: []string{"lib" + name}})
				}
				shared := h.Task(note{Name: "shared"})
				for _, name := range names {
					h.After(shared, func(h *recipes.Host, _ recipes.Result) error { h.Do(note{Name: name}); return nil })
				}
				return nil
			}))
			return nil
		})))
		first := play.Stages[0].Hosts[0].Name
		for _, s := range program.Unwrap(play.Stages[0].Handle())[0].Parts[first].Work {
			if s.Branch != nil {
				s = recipes.Must(s.Branch.Expand(program.Result{})).Steps[0]
			}
			text += fmt.Sprintf("%s %#v\n", first, s.Task)
		}
		return text
	}
	want := built("a", "a", "b")
	if got := built("a", "b", "a"); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if built("b", "b", "a") == want {
		t.Error("the order is kept although a fact has changed")
	}
}

func TestVariantsInAnotherOrderShareTheirStages(t *testing.T) {
	inv := recipestest.Inventory(t, "all: {hosts: {a: {app: {port: 1}}, b: {app: {port: 2}}}}")
	names := [2]string{"x", "y"}
	r := recipes.Must(recipes.PerHost(inv, "app", "", func(*inventory.Inventory) (recipes.Recipe, error) {
		return recipeFunc(func(p *recipes.Play) error {
			names = [2]string{names[1], names[0]}
			for _, name := range names {
				p.StageOnce(name, p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
					h.Task(note{Name: names[0]})
					h.Task(note{Name: names[1]})
					return nil
				}))
			}
			return nil
		}), nil
	}))
	if stages := recipestest.Build(t, inv, r).Stages; len(stages) != 2 {
		t.Errorf("%d stages, want 2", len(stages))
	}
}

func TestBuildForAPlanSetsNoVariable(t *testing.T) {
	ctx := program.WithBuild(t.Context(), func(b *program.Build) { b.Order = &stepid.Order{} })
	changed := map[string]bool{}
	recipes.Must(recipes.BuildContext(ctx, nil, nil, nil, recipeFunc(func(p *recipes.Play) error {
		p.Stage("s", []inventory.Host{{Name: "a"}}, recipes.RoleFunc(func(h *recipes.Host) error {
			shared := h.Task(note{Name: "shared"})
			for _, name := range []string{"x", "y"} {
				h.After(shared, func(_ *recipes.Host, r recipes.Result) error {
					changed[name] = changed[name] || r.Changed
					return nil
				})
			}
			return nil
		}))
		return nil
	})))
	if len(changed) > 0 {
		t.Errorf("made-up results have set %v", changed)
	}
}
