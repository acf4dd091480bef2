package recipestest

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/runner/simulation"
	"github.com/hrun-dev/hrun/tasks"
)

// failure is one call of [World.Fail] or [World.FailHalfway].
type failure struct {
	left *string // what the probe prints afterwards, if that is known
	id   string  // of the step that has failed; empty until one has
}

// failures are those of the tasks with one name, in order.
type failures []*failure

// of returns the failure that a step has had, or else the next one, or nil.
func (all failures) of(id string) *failure {
	for _, f := range all {
		if f.id == id || f.id == "" {
			return f
		}
	}
	return nil
}

func (w *World) addFailure(host, task string, f *failure) {
	w.t.Helper()
	key := [2]string{host, task}
	found := w.find(host, task)
	if len(found) == 1 && !w.dynamic[host] && w.rebuild == nil { // a second call can only mean the same task
		delete(w.fails, key)
	}
	w.fails[key] = append(w.fails[key], f)
	w.t.Cleanup(func() {
		w.t.Helper()
		if slices.Contains(w.fails[key], f) && !w.t.Failed() && !w.t.Skipped() {
			w.t.Errorf("host %s: %s was to fail, but no Apply has followed", host, task)
		}
	})
}

// endFailures ends the test unless all failures have happened in a run.
func (w *World) endFailures(run string) {
	w.t.Helper()
	defer clear(w.fails)
	for key, all := range w.fails {
		switch happened := slices.IndexFunc(all, func(f *failure) bool { return f.id == "" }); {
		case happened == 0:
			w.t.Fatalf("host %s: %s was to fail, but it is in sync or was not reached; the run was:\n%s", key[0], key[1], run)
		case happened > 0:
			w.t.Fatalf("host %s: %s was to fail %d times, but only %d of that name could; the run was:\n%s", key[0], key[1], len(all), happened, run)
		}
	}
}

// failureOf returns how a task is to fail, or nil.
func (h *hosts) failureOf(t simulation.Task) *failure {
	if h.check {
		return nil
	}
	return h.world.fails[[2]string{t.Owner, t.Name}].of(t.ID)
}

// probeError is how a task fails that only reads.
type probeError struct{ task simulation.Task }

func (probeError) Error() string { return "the probe failed" }

// failProbe takes the output of a task that is to fail. If the task is in sync, but can fail
// without making a change, it returns a result that has this effect.
func (h *hosts) failProbe(t simulation.Task, output string) (string, error) {
	sampler, samples := t.Task.(tasks.Sampler)
	c, err := t.Task.Plan(output)
	if err != nil || !c.Empty() {
		return output, nil
	}
	namesakes := h.world.work()[[2]string{t.Owner, t.Name}]
	isCheck := onlyLooks(t.Task) && !slices.ContainsFunc(namesakes, func(p place) bool { return p.task != nil && !onlyLooks(p.task) })
	if samples && (c.Waits || isCheck) {
		before, _ := sampler.Sample()
		if c.Waits { // until it is applied
			h.memory.set(probeAt(t.Host, t.Task.Probe()), before)
		}
		if unmet, err := t.Task.Plan(before); err != nil || !unmet.Empty() {
			return before, nil
		}
	}
	if isCheck {
		return "", probeError{t}
	}
	return output, nil
}

// onlyLooks reports whether a task never makes a change.
func onlyLooks(t tasks.Task) bool {
	e, complete := effect.Of(t, "")
	return len(e.Alters) == 0 || !complete && effect.Has(e, effect.Confined)
}
