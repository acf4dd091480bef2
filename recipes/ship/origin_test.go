package ship_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/ship"
)

// site ships a directory.
type site struct{ dir string }

func (s site) Build(p *recipes.Play) error {
	return p.On("web", ship.Service{Name: "app", Directory: s.dir, Command: []string{"/bin/true"}})
}

func (s site) play(t *testing.T) *recipes.Play {
	known := recipes.Facts{"a": {"shipped releases of app": "machine x86_64\n"}}
	return recipestest.BuildKnowing(t, known, recipestest.Inventory(t, "[web]\na\n"), s)
}

func TestStepsHaveTheLineOfTheRecipe(t *testing.T) {
	var places []string
	for _, segment := range program.Unwrap(site{t.TempDir()}.play(t).Stages[0].Handle()) {
		for s := range program.Walk(segment.Parts["a"].Work...) {
			if s.Kind != program.Try {
				places = append(places, s.Caller.Short())
			}
		}
	}
	places = slices.Compact(places)
	if len(places) != 1 || !strings.HasPrefix(places[0], "ship/origin_test.go:") {
		t.Errorf("the steps are from %q", places)
	}
}
