package ship_test

import (
	"os"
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

func (s site) write(t *testing.T, name string, size int) {
	err := os.WriteFile(s.dir+"/"+name, make([]byte, size), 0o644)
	if err != nil {
		t.Fatal(err)
	}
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

func TestDirectoryThatChangesDuringTheRun(t *testing.T) {
	for name, stale := range map[string]bool{"page": true, "report": false, "run.log": false} {
		s := site{t.TempDir()}
		s.write(t, "page", 1)
		s.write(t, "run.log", 1)
		world := recipestest.Simulate(t, s.play(t))
		s.write(t, name, 2)
		got := world.Apply()
		if strings.Contains(got, "is out of date") != stale {
			t.Errorf("after writing %s:\n%s", name, got)
		}
	}
}
