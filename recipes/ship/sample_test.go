package ship

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const healthWait = "wait until app is healthy"

func upgraded(s *Service) { s.Files["run"] = "sleep 8" }

func built(t *testing.T, r recipe) *recipes.Play {
	t.Helper()
	return recipestest.Build(t, recipestest.Inventory(t, "[web]\na\nb\n"), r)
}

func shipping(edit func(*Service)) recipe {
	return func(p *recipes.Play) error { return p.On("web", app(edit)) }
}

// switches returns the hosts of a run, each with the steps that concern its running service.
func switches(run string) string {
	words := [][2]string{
		{"  a\n", "a:"}, {"  b\n", "b:"}, {"    unit file app", "unit"}, {"    unit app", "state"}, {"    link ", "link"},
		{"    handler restart app", "restart"}, {"    " + healthWait + ", failed", "fail"}, {"    " + healthWait + " again", "recover"},
		{"    file /opt/app/healthy", "history"}, {"    stopped", "stopped"},
	}
	var found []string
	for line := range strings.Lines(run) {
		for _, w := range words {
			if strings.HasPrefix(line, w[0]) {
				found = append(found, w[1])
			}
		}
	}
	return strings.Join(found, " ")
}

func wantSwitches(t *testing.T, run, want string) {
	t.Helper()
	if got := switches(run); got != want {
		t.Fatalf("got %q, want %q:\n%s", got, want, run)
	}
}

const (
	switched   = "unit link restart history"
	rolledBack = "unit link restart fail unit link restart recover"
)

func TestSimulatedUpgradeRollsBack(t *testing.T) {
	afterResult := func(edit func(*Service)) recipe {
		return func(p *recipes.Play) error {
			var step recipes.Step
			p.AddError(p.On("a", recipes.RoleFunc(func(h *recipes.Host) error {
				step = h.Task(command.Read{Name: "version", Script: "true"})
				return nil
			})))
			if _, known := p.Result(step); !known {
				return nil
			}
			return shipping(edit)(p)
		}
	}
	rotated := func(s *Service) { s.SecretEnvironment["KEY"] = sh.NewSecret("sea urchin") }
	for name, plays := range map[string][2]recipe{
		"file":           {shipping(asItIs), shipping(upgraded)},
		"secret":         {shipping(asItIs), shipping(rotated)},
		"after a result": {afterResult(asItIs), afterResult(upgraded)},
	} {
		t.Run(name, func(t *testing.T) {
			world := recipestest.SimulateAfter(t, built(t, plays[0]), built(t, plays[1]))
			world.Check()
			world.Fail("a", healthWait)
			wantSwitches(t, world.Apply(), "a: "+rolledBack+" b: stopped")
			world.Fail("b", healthWait)
			wantSwitches(t, world.Apply(), "a: "+switched+" b: "+rolledBack)
			wantSwitches(t, world.Apply(), "b: "+switched)
			wantSwitches(t, world.Apply(), "")
		})
	}
}

func TestSimulatedHostKeepsItsRelease(t *testing.T) {
	play := built(t, shipping(asItIs))
	applied := recipestest.Simulate(t, play)
	applied.Apply()
	for _, world := range []*recipestest.World{recipestest.SimulateAfter(t, play, play), applied} {
		if left := world.Check(); left != "" {
			t.Errorf("the same recipe would change:\n%s", left)
		}
		world.Fail("a", healthWait)
		run := world.Apply()
		if strings.Count(run, "\n    ")-strings.Count(run, "\n      ") != 1 {
			t.Errorf("want only the failure, and no rollback:\n%s", run)
		}
		wantSwitches(t, world.Apply(), "a:")
	}
}

func TestSimulatedFirstReleaseCanBeRepeated(t *testing.T) {
	world := recipestest.Simulate(t, built(t, shipping(asItIs)))
	world.Fail("a", healthWait)
	world.Apply()
	run := world.Apply()
	if strings.Count(switches(run), "history") != 2 {
		t.Errorf("want a healthy release on both hosts:\n%s", run)
	}
	wantSwitches(t, world.Apply(), "")
}

// refusal is a test that records why it has ended.
type refusal struct {
	testing.TB
	why string
}

func (r *refusal) Fatal(args ...any) {
	r.why = fmt.Sprint(args...)
	runtime.Goexit()
}

func (r *refusal) Fatalf(format string, args ...any) { r.Fatal(fmt.Sprintf(format, args...)) }

func refused(t *testing.T, f func(testing.TB)) string {
	r, done := &refusal{TB: t}, make(chan struct{})
	go func() {
		defer close(done)
		f(r)
	}()
	<-done
	return r.why
}

func TestRunAfterAnUnknownStateIsRefused(t *testing.T) {
	twice := func(p *recipes.Play) error { return errors.Join(p.On("a", app(upgraded)), shipping(upgraded)(p)) }
	withDatabase := func(p *recipes.Play) error { return errors.Join(p.On("web", configured("db")), shipping(upgraded)(p)) }
	for name, c := range map[string]struct {
		before, after recipe
		fails         []string
		refused       bool
	}{
		"failed rollback":  {shipping(asItIs), shipping(upgraded), []string{healthWait, healthWait + " again"}, true},
		"repeated service": {shipping(asItIs), twice, []string{healthWait}, true},
		"earlier stage":    {shipping(asItIs), withDatabase, []string{"handler restart db"}, false},
	} {
		before, after := built(t, c.before), built(t, c.after)
		why := refused(t, func(t testing.TB) {
			world := recipestest.SimulateAfter(t, before, after)
			for _, task := range c.fails {
				world.Fail("a", task)
			}
			world.Apply()
			world.Check()
			world.Fail("b", healthWait)
			if run := world.Apply(); !strings.Contains(run, healthWait+" again") {
				t.Fatal("b has not rolled back")
			}
		})
		if c.refused && !strings.Contains(why, "host a: cannot simulate another run") || !c.refused && why != "" {
			t.Errorf("%s: the test ends with %q", name, why)
		}
	}
}

func TestSimulatedHostLacksAnotherRelease(t *testing.T) {
	before, after := built(t, shipping(asItIs)), built(t, shipping(func(s *Service) { s.Release = "aaaaaaaaaaaa" }))
	why := refused(t, func(t testing.TB) { recipestest.SimulateAfter(t, before, after) })
	if !strings.Contains(why, "the host has no healthy release aaaaaaaaaaaa") {
		t.Errorf("the test ends with %q", why)
	}
}
