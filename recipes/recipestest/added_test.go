package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// afterUpload lets a function of After add some tasks if the upload of a version is a change.
func afterUpload(h *recipes.Host, version string, list ...tasks.Task) {
	h.After(h.Task(file.Content{Path: "/shop", Body: version}), func(h *recipes.Host, r recipes.Result) error {
		if r.Changed {
			inOrder(list...)(h)
		}
		return nil
	})
}

func TestOppositesThatAfterAdds(t *testing.T) {
	running := systemd.Running("shop")
	for name, c := range map[string]struct {
		first, added, last restarting
		upgrade            string
	}{
		"stop and start": {restarting{running}, restarting{stopped, started}, nil, "unit shop"},
		"build tools":    {nil, restarting{install("gcc")}, restarting{packages.Set{Absent: []string{"gcc"}}}, "packages gcc"},
		"flag":           {nil, restarting{content("/flag")}, restarting{file.Absent{Path: "/flag"}}, "file /flag"},
	} {
		release := func(version string) *recipes.Play {
			return alone(t, func(h *recipes.Host) {
				inOrder(c.first...)(h)
				afterUpload(h, version, c.added...)
				inOrder(c.last...)(h)
			})
		}
		if left := recipestest.SimulateAfter(t, release("1"), release("1")).Apply(); left != "" {
			t.Errorf("%s, without a change:\n%s", name, left)
		}
		world := recipestest.SimulateAfter(t, release("1"), release("2"))
		if run := world.Apply(); !strings.Contains(run, c.upgrade) {
			t.Errorf("%s, the upgrade:\n%s", name, run)
		}
		if left := world.Apply(); left != "" {
			t.Errorf("%s, the next run:\n%s", name, left)
		}
	}
}

func TestEarlierFunctionsOfAfterAreNotCalled(t *testing.T) {
	calls := 0
	earlier := alone(t, func(h *recipes.Host) {
		h.After(h.Task(content("/conf")), func(*recipes.Host, recipes.Result) error {
			calls++
			return nil
		})
	})
	world := recipestest.SimulateAfter(t, earlier, alone(t, inOrder(content("/conf"))))
	world.Check()
	world.Apply()
	if calls != 0 {
		t.Errorf("the function has had %d calls", calls)
	}
}
