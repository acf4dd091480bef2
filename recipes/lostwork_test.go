package recipes_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

// otherStage is what a function of host a can reach of host b.
type otherStage struct {
	play *recipes.Play
	host *recipes.Host
	step recipes.Step
}

func TestWorkThatARunWouldLoseFailsItsFunction(t *testing.T) {
	for name, c := range map[string]struct {
		add  func(otherStage)
		want string // empty if the run succeeds
	}{
		"a task":               {func(s otherStage) { s.host.Do(recipes.Message{Name: "note late"}) }, "note late comes too late for b"},
		"a handler":            {func(s otherStage) { s.host.Handler("ring", bell{"ding"}) }, "handler ring comes too late for b"},
		"an option":            {func(s otherStage) { s.step.As("www") }, "an option of note own comes too late for b"},
		"a stage":              {func(s otherStage) { s.play.Stage("more", nil) }, "stage more comes too late"},
		"an error":             {func(s otherStage) { s.host.AddError(errors.New("no token")) }, "no token"},
		"a flush":              {func(s otherStage) { s.host.Flush() }, "Flush comes too late for b"},
		"an update":            {func(s otherStage) { s.host.RollingUpdate(&recipes.Rolling{Name: "web"}) }, "RollingUpdate comes too late for b"},
		"an error of the play": {func(s otherStage) { s.play.AddError(errors.New("no token")) }, "no token"},
		"a message":            {func(s otherStage) { s.host.Debug("hello") }, ""},
	} {
		for _, isDeferred := range []bool{false, true} {
			play := recipestest.Build(t, recipestest.Inventory(t, "a\nb\n"), recipeFunc(func(p *recipes.Play) error {
				other := otherStage{play: p}
				first := recipes.RoleFunc(func(h *recipes.Host) error {
					if isDeferred {
						h.Do(recipes.Deferred{Name: "late", From: []inventory.Host{h.Host}, Source: "true", Make: func([]recipes.Answer) (recipes.Resolved, error) {
							c.add(other)
							return recipes.Resolved{Task: recipes.Message{Name: "note made"}}, nil
						}})
						return nil
					}
					h.After(recipes.Step{}, func(*recipes.Host, recipes.Result) error {
						c.add(other)
						return nil
					})
					return nil
				})
				second := recipes.RoleFunc(func(h *recipes.Host) error {
					other.host = h
					other.step = h.Task(recipes.Message{Name: "note own"})
					return nil
				})
				return errors.Join(p.On("a", first), p.On("b", second))
			}))
			run := recipestest.Simulate(t, play).Apply()
			if strings.Contains(run, "failed") != (c.want != "") || !strings.Contains(run, c.want) {
				t.Errorf("%s, deferred: %t:\n%s", name, isDeferred, run)
			}
		}
	}
}
