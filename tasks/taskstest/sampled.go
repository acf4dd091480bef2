package taskstest

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks"
)

// sampled checks a [tasks.Sampler]: after must need no change, other than one that
// always runs, and before must cause a change or an error unless it equals after.
func sampled(t testing.TB, task tasks.Task) {
	t.Helper()
	sampler, ok := task.(tasks.Sampler)
	if !ok {
		return
	}
	before, after := sampler.Sample()
	if change, err := task.Plan(after); err != nil || !change.Empty() && !change.Always {
		t.Errorf("the after sample %q should need no change, but the plan is %d steps, error %v", after, len(change.Steps), err)
	}
	if before == after {
		return
	}
	if change, err := task.Plan(before); err == nil && change.Empty() {
		t.Errorf("the before sample %q should need a change, but there is nothing to do", before)
	}
}
