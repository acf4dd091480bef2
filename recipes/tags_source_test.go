package recipes_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/ship"
)

func TestTaggedBuiltInRoleHasTheLineOfItsUser(t *testing.T) {
	service := ship.Service{Name: "app", Command: []string{"/bin/sh", "run"}, Files: map[string]string{"run": "sleep 9"}}
	play := recipestest.Build(t, recipestest.Inventory(t, "a\n"), recipeFunc(func(p *recipes.Play) error {
		return p.On("all", recipes.Tagged(service, "app"))
	}))
	first := program.Unwrap(play.Stages[0].Handle())[0].Parts["a"].Work[0]
	line := first.Caller.Short()
	if !strings.Contains(line, "tags_source_test.go:") {
		t.Errorf("%s is from %s", first.Title, line)
	}
}
