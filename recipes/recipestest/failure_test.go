package recipestest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

func steps(ts ...tasks.Task) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		for _, t := range ts {
			h.Task(t)
		}
		return nil
	}
}

func TestEachFailFailsOneTask(t *testing.T) {
	ready := condition.Command{Name: "ready", Script: "true"}
	conf, old := file.Content{Path: "/conf", Body: "new"}, file.Content{Path: "/old"}
	for _, check := range []tasks.Task{wait.For(ready, time.Second), expect.That{Condition: ready}, command.Read{Name: "look", Script: "true"}, file.Stat{Path: "/a"}} {
		for name, test := range map[string]struct {
			role func(h *recipes.Host)
			most int
		}{
			"first":    {func(h *recipes.Host) { h.Do(check, conf) }, 1},
			"last":     {func(h *recipes.Host) { h.Do(conf, check) }, 1},
			"retried":  {func(h *recipes.Host) { h.Task(check).Retry(3, time.Millisecond) }, 1},
			"delegate": {func(h *recipes.Host) { h.Task(check).On(h.Host) }, 1},
			"rollback": {func(h *recipes.Host) { h.Try(steps(conf, check)).Rollback(steps(old, check)) }, 2},
			"rescue":   {func(h *recipes.Host) { h.Try(steps(check)).Rescue(steps(check)) }, 2},
			"ignored": {func(h *recipes.Host) {
				h.Task(check).IgnoreFailure()
				h.Task(check).IgnoreFailure()
			}, 2},
		} {
			for calls := 1; calls <= test.most; calls++ {
				t.Run(fmt.Sprint(check, " ", name, " ", calls), func(t *testing.T) {
					play := alone(t, test.role)
					world := recipestest.SimulateAfter(t, play, play)
					title := check.String()
					if name == "delegate" {
						title = "-> a: " + title
					}
					for range calls {
						world.Fail("a", title)
					}
					run := world.Apply()
					if failed := strings.Count(run, title+", failed") + strings.Count(run, title+", rescued"); failed != calls || strings.Contains(run, "settled") {
						t.Errorf("%d have failed:\n%s", failed, run)
					}
					if next := world.Apply(); strings.Contains(next, "failed") || strings.Contains(next, "rescued") {
						t.Errorf("the next run is:\n%s", next)
					}
				})
			}
		}
	}
}

func TestFailOnANewHost(t *testing.T) {
	check, conf := expect.That{Condition: condition.Command{Name: "ready", Script: "true"}}, file.Content{Path: "/conf"}
	for want, work := range map[string][]tasks.Task{"condition not met": {check, conf}, "the apply script failed": {conf, check}} {
		world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) { h.Do(work...) }))
		world.Fail("a", check.String())
		world.Fail("a", check.String()) // there is only one task to mean
		if run := world.Apply(); !strings.Contains(run, "ready, failed: "+want) {
			t.Error(run)
		}
	}
}

func TestFailedReadHasAResult(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) {
		h.After(h.Task(command.Read{Name: "look", Script: "true"}).IgnoreFailure(), func(h *recipes.Host, r recipes.Result) error {
			h.Do(file.Content{Path: "/result", Body: fmt.Sprint(r.Status, r.Err != nil)})
			return nil
		})
	}))
	world.Fail("a", "command look")
	if run := world.Apply(); !strings.Contains(run, "absent -> 1 true") {
		t.Error(run)
	}
}

func TestFailThatCannotHappenEndsTheTest(t *testing.T) {
	healthy := wait.Until{Name: "healthy", Holds: "true"}
	play := alone(t, func(h *recipes.Host) {
		h.Handler("restart", systemd.Restart("app"))
		h.Task(healthy)
		h.Task(healthy)
	})
	for want, names := range map[string][]string{"in sync or was not reached": {"handler restart"}, "fail 2 times, but only 1": {healthy.String(), healthy.String()}} {
		why := fatal(t, func(t testing.TB) {
			world := recipestest.SimulateAfter(t, play, play)
			for _, name := range names {
				world.Fail("a", name)
			}
			world.Apply()
		})
		if !strings.Contains(why, want) {
			t.Errorf("the test ends with %q, want %q", why, want)
		}
	}
}

// noted is a test that keeps its errors.
type noted struct {
	testing.TB
	errors *string
}

func (n noted) Errorf(format string, args ...any) { *n.errors += fmt.Sprintf(format, args...) }

func TestFailNeedsAnApply(t *testing.T) {
	var got string
	t.Run("only a check", func(t *testing.T) {
		world := recipestest.Simulate(noted{t, &got}, web(t, "hello"))
		world.Fail("web01", "unit nginx")
		world.Check()
	})
	if want := "host web01: unit nginx was to fail, but no Apply has followed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNamesakeOfAFailedReadKeepsItsOutput(t *testing.T) {
	for _, output := range []string{"", "text"} {
		world := recipestest.Simulate(t, alone(t, func(h *recipes.Host) {
			h.Task(command.Read{Name: "look", Script: "one"}).IgnoreFailure()
			h.After(h.Task(command.Read{Name: "look", Script: "two"}), func(h *recipes.Host, r recipes.Result) error {
				h.Do(file.Content{Path: "/result", Body: fmt.Sprintf("%d %v <%s>", r.Status, r.Err, r.Stdout)})
				return nil
			})
		}))
		world.Prints("a", "command look", output)
		world.Fail("a", "command look")
		if run := world.Apply(); !strings.Contains(run, "absent -> 0 <nil> <"+output+">") {
			t.Error(run)
		}
	}
}
