package playbooktest

import (
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
)

// Job is one run of a case. All of its files are below Root.
type Job struct {
	Root      string
	Inventory *inventory.Inventory
	Recipe    recipes.Recipe
	Filter    recipes.Filter
	Limit     string
}

// ReplayWith is like [Replay] for one case without a container, with apply in place of hrun's engine.
// That returns the events of the tasks, and an error if the run has failed.
func ReplayWith(t *testing.T, c Case, apply func(Job) ([]report.Event, error)) {
	t.Helper()
	want, err := readRecording(t, c).expected(c.differences)
	must(t, err)
	w := newWorkspace(t, c, machine{})
	var got recording
	for i := range c.runs() {
		w.startRun(t, i+1)
		events, err := apply(Job{
			Root: w.root, Inventory: w.inventory(t), Recipe: w.recipe(t),
			Filter: recipes.Filter{Tags: c.flags.tags, SkipTags: c.flags.skipTags}, Limit: c.flags.limit,
		})
		if err != nil {
			t.Logf("run %d: %v", i+1, err)
		}
		got = append(got, run{failed: err != nil, hosts: fold(events, want[min(i, len(want)-1)], w.neutral)})
	}
	if diff := udiff.Unified("Ansible", "hrun", want.String(), got.ran().String()); diff != "" {
		t.Errorf("hrun does not do what is recorded:\n%s", diff)
	}
}
