package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// withoutSecondRun takes the change of a step with [program.Step.Repeat], and drops the work that must not be done twice.
func (it *item) withoutSecondRun(c tasks.Change) tasks.Change {
	none := tasks.Change{Found: c.Found}
	switch {
	case c.Always:
		return none
	case c.Empty() || it.mayRerun():
		return c
	case !it.host.fleet.cfg.Check: // in a check, the first step has not done its work
		none.Warning = warning.DroppedScript.Labelf("%s is due again after the tasks that follow it, but does not run again; to let it, use Task instead of Do", it.task)
	}
	return none
}

func (it *item) mayRerun() bool {
	if it.step.Rerun != program.RerunIfFirst {
		return it.step.Rerun == program.RerunAlways
	}
	for _, earlier := range slices.Backward(it.host.items[:it.id]) {
		switch {
		case earlier.owner != it.owner || earlier.step.Title != it.step.Title:
		case !earlier.wasIdle():
			return false
		case !earlier.step.Repeat:
			return true
		}
	}
	return false
}

// wasIdle reports whether the item has ended without any work, even such as does not count as a change.
func (it *item) wasIdle() bool {
	return it.reported && !it.differs && !it.result.Changed && it.result.Err == nil && it.applied == 0
}
