package runner_test

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
)

// colourful is a play that makes machines, gives each a colour, and paints
// each in the colour that it says to have.
func (m *machines) colourful(p *recipes.Play) error {
	m.making(p, "")
	p.Stage("first boot", m.host[1:], recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(cell{Path: m.path(h.Name, "colour"), Want: "red"})
		return nil
	}))
	p.Stage("paint", m.host[1:], recipes.RoleFunc(func(h *recipes.Host) error {
		if colour, known := lineOf("colour", m.path(h.Name, "colour")).Of(h); known {
			h.Do(cell{Path: m.path(h.Name, "paint"), Want: colour})
		}
		return nil
	}))
	return nil
}

func (m *machines) runRecipe(check bool, build recipe) (*record, report.Summary, error) {
	rec := &record{}
	opts := runner.Options{Dialers: via(m), Reporter: rec}
	opts.Hurry(time.Millisecond)
	sum, err := m.play(m.t.Context(), check, opts, build)
	return rec, sum, err
}

// A machine's facts are gathered once it is created, and the work that depends on them is done in the
// same run.
func TestFactsOfMachinesAreAskedOnceTheyAreMade(t *testing.T) {
	t.Parallel()
	m := newMachines(t, "a", "b")
	before := m.tree()
	rec, sum, err := m.runRecipe(true, m.colourful)
	if err != nil || m.tree() != before || sum.Hosts["a"].Waiting != 2 || sum.Hosts["maker"].Planned != 2 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
	if e := rec.find("fact colour"); e.Result != report.Waiting || e.Err == nil || !strings.HasSuffix(e.Err.Error(), "stage machines will create it") {
		t.Errorf("%+v", e)
	}
	for want := 6; want >= 0; want -= 6 {
		_, sum, err := m.runRecipe(false, m.colourful)
		if err != nil || changes(sum) != want || m.read("b", "paint") != "red\n" {
			t.Errorf("%v %+v: %s", err, sum.Hosts, m.read("b", "paint"))
		}
	}
	if _, sum, err := m.runRecipe(true, m.colourful); err != nil || sum.Hosts["a"].OK != 2 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
}

// A machine that is there when it is asked is asked at once, though another
// one is to be made.
func TestFactsOfMachinesThatAreThere(t *testing.T) {
	t.Parallel()
	m := newMachines(t, "a", "b")
	m.write("maker", "a", "made")
	m.write("a", "colour", "blue")
	_, sum, err := m.runRecipe(true, m.colourful)
	if err != nil || sum.Hosts["a"].Planned != 2 || sum.Hosts["b"].Waiting != 2 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
}

func TestFactsOfMachinesThatCannotBeMade(t *testing.T) {
	t.Parallel()
	m := newMachines(t, "a", "b")
	whole := recipe(func(p *recipes.Play) error {
		m.making(p, "b")
		if colour, known := lineOf("colour", m.path("a", "colour")).On(p, m.host[1]); known {
			p.Stage("paint", m.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
				h.Do(cell{Path: m.path("maker", "paint"), Want: colour})
				return nil
			}))
		}
		return nil
	})
	_, sum, err := m.runRecipe(false, whole)
	var task *runner.TaskError
	var unmade *runner.NotCreatedError
	var needs *recipes.NeedsError
	if !errors.As(err, &task) || !errors.As(err, &unmade) || !errors.As(err, &needs) || m.dials.Load() != 1 {
		t.Errorf("%v, %d attempts, %+v", err, m.dials.Load(), sum.Hosts)
	}
}

// A machine that no stage creates is unreachable as usual, once that is known.
func TestFactsOfMachinesThatNobodyWouldMake(t *testing.T) {
	t.Parallel()
	m := newMachines(t, "a")
	m.write("maker", "a", "made")
	for _, check := range []bool{true, false} {
		sum, err := m.play(t.Context(), check, runner.Options{Dialers: via(holes{"a": true})}, m.colourful)
		var he *runner.HostError
		if !errors.As(err, &he) || !sum.Hosts["a"].Unreachable {
			t.Errorf("%v %+v", err, sum.Hosts)
		}
	}
}

// A machine's creation cannot depend on its own facts.
func TestFactThatIsNeededTooEarly(t *testing.T) {
	t.Parallel()
	m := newMachines(t, "a")
	early := recipe(func(p *recipes.Play) error {
		_, _ = lineOf("colour", m.path("a", "colour")).On(p, m.host[1])
		return m.colourful(p)
	})
	for _, check := range []bool{true, false} {
		_, sum, err := m.runRecipe(check, early)
		var tooEarly *runner.TooEarlyError
		if !errors.As(err, &tooEarly) || tooEarly.Stage != "machines" || changes(sum) > 0 {
			t.Errorf("%v %+v", err, sum.Hosts)
		}
	}
	m.write("maker", "a", "made")
	m.write("a", "colour", "red")
	if _, sum, err := m.runRecipe(false, early); err != nil || changes(sum) != 1 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
}

// A failure counts in the stage that it belongs to, and in no later one.
func TestFailuresBeforeFactsAreNotCountedAgain(t *testing.T) {
	t.Parallel()
	m := newMachines(t, "a", "b")
	build := recipe(func(p *recipes.Play) error {
		err := m.colourful(p)
		for _, h := range p.Stages[1].Hosts {
			if h.Name == "b" {
				h.Work[0].Task = cell{Path: m.path("b", "colour"), Want: "red", Do: "false"}
			}
		}
		p.Stages[1].MaxFail, p.Stages[2].MaxFail = recipes.Hosts(1), recipes.Hosts(0)
		return err
	})
	_, sum, err := m.runRecipe(false, build)
	var stopped *runner.StoppedError
	if err == nil || errors.As(err, &stopped) || m.read("a", "paint") != "red\n" || sum.Hosts["b"].Failed != 1 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
}

func TestTaskForAStageThatHasRunStopsTheRun(t *testing.T) {
	t.Parallel()
	for _, waits := range []bool{true, false} {
		m := newMachines(t, "a")
		_, _, err := m.runRecipe(false, func(p *recipes.Play) error {
			var read recipes.Step
			first := p.Stage("read", m.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
				read = h.Task(command.Read{Name: "token", Script: "true"})
				return nil
			}))
			names := []string{"early"}
			if _, known := p.Result(read); known || !waits {
				names = append(names, "late")
			}
			for _, name := range names {
				first.Hosts[0].Do(recipes.Message{Name: name})
			}
			return nil
		})
		if (err != nil) != waits || waits && !strings.Contains(err.Error(), "late comes too late for stage read, which has run") {
			t.Errorf("waits: %t: %v", waits, err)
		}
	}
}

func TestOptionForAStageThatHasRunStopsTheRun(t *testing.T) {
	t.Parallel()
	type work struct {
		first, second recipes.Step
		call          recipes.Step
		ring          *recipes.Handler
	}
	for name, c := range map[string]struct {
		set    func(work)
		isLost bool
	}{
		"Notify":           {func(w work) { w.second.Notify(w.ring) }, true},
		"Notify on a call": {func(w work) { w.call.Notify(w.ring) }, true},
		"IfChanged":        {func(w work) { w.second.IfChanged(w.first) }, true},
		"Retry":            {func(w work) { w.second.Retry(2, 0) }, false}, // a failure would have been reported
	} {
		for _, waits := range []bool{true, false} {
			m := newMachines(t, "a")
			_, _, err := m.runRecipe(false, func(p *recipes.Play) error {
				var w work
				p.Stage("read", m.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
					w.ring = h.Handler("ring", command.Action{Script: "true"})
					w.first = h.Task(command.Read{Name: "token", Script: "true"})
					w.second = h.Task(command.Run{Name: "use", Script: "true"})
					w.call = playbook.Call(h, "command", "uname")
					playbook.Call(h, "command", "echo").Notify(w.ring)
					return nil
				}))
				if _, known := p.Result(w.first); known || !waits {
					c.set(w)
				}
				return nil
			})
			stops := waits && c.isLost
			if (err != nil) != stops || stops && !strings.Contains(err.Error(), "comes too late for stage read, which has run") {
				t.Errorf("%s, waits: %t: %v", name, waits, err)
			}
		}
	}
}

// Stages that have already run must still be part of the play.
func TestPlayThatIsAnotherOneOnceFactsAreKnown(t *testing.T) {
	t.Parallel()
	m := newMachines(t, "a")
	_, sum, err := m.runRecipe(false, func(p *recipes.Play) error {
		if err := m.colourful(p); err != nil {
			return err
		}
		if _, unmade := os.Stat(m.path("maker", "a")); unmade == nil {
			p.Stages = slices.Delete(p.Stages, 1, 2)
		}
		return nil
	})
	if err == nil || !strings.Contains(err.Error(), "stage first boot has run, but a later Build has dropped or moved it") || changes(sum) != 2 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
}
