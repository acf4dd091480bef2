package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// rollbackOutcome judges the rollbacks that the first of the failed items has caused.
func rollbackOutcome(items, failed []*item) report.Rollback {
	steps := rollbackSteps(items, failed[0])
	if slices.ContainsFunc(failed, func(it *item) bool { return slices.Contains(steps, it) }) {
		return report.RollbackFailed
	}
	var changed, healthy, doubtful bool
	pending := map[string]bool{} // the handlers that the rollback has notified, and not run
	for _, it := range steps {
		if m := it.marker(); m != nil && it.reported && it.result.Err == nil {
			delete(pending, m.File())
		}
		switch r := it.outcome(); {
		case r.Skipped, it.silent():
		case r.Err != nil: // the recipe has handled it, but it may have been essential
			doubtful = true
		case it.waited:
			healthy = true
		case r.Changed:
			changed, healthy = true, false
			for _, m := range it.step.Notify {
				if !m.IsCondition() && !m.IsUpdate() {
					pending[m.File()] = true
				}
			}
		}
	}
	switch {
	case !changed || doubtful || len(pending) > 0:
		return ""
	case healthy && len(failed) == 1: // no Always has failed since
		return report.RollbackHealthy
	}
	return report.RollbackDone
}

// rollbackSteps returns the steps of the rollbacks around an item, in the order in which they run.
func rollbackSteps(items []*item, failed *item) (steps []*item) {
	for _, it := range slices.Backward(descendants(items)) {
		if it.step.Kind == program.Try && !it.step.Block.Recovers && slices.Contains(descendants(it.body), failed) {
			steps = append(steps, descendants(it.rescue)...)
		}
	}
	return steps
}
