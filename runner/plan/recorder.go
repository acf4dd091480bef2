package plan

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/runner/report"
)

// Recorder is a [report.Reporter] that records the task events of a check.
type Recorder struct {
	tasks  []Task
	stages []string // that have had a task so far
}

var _ report.Reporter = (*Recorder)(nil)

// Report keeps the event of a task.
func (r *Recorder) Report(e report.Event) {
	if e.Kind != report.Task || e.Unchecked && e.Result == report.Skipped { // a plan has no task whose condition is false
		return
	}
	t := of(e)
	switch {
	case e.Type == report.TypeFact:
		t.After = slices.Clone(r.stages)
	case !slices.Contains(r.stages, e.Stage):
		r.stages = append(r.stages, e.Stage)
	}
	r.tasks = append(r.tasks, t)
}

// Tasks returns the recorded tasks, sorted by host and otherwise in their original
// order.
func (r *Recorder) Tasks() []Task {
	sorted := slices.Clone(r.tasks)
	slices.SortStableFunc(sorted, func(a, b Task) int { return cmp.Compare(a.Host, b.Host) })
	return sorted
}
