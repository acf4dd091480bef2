package plan

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// Reviewer returns a function that tells whether the plan shows a change. That is stricter than
// [Plan.Approver], which also approves whatever a waiting or provisional task turns out to need.
//
// The difference has the change, and the plan's entry for its task if there is one. The function is
// safe for concurrent use.
func (p Plan) Reviewer() func(planned report.Event) (d Difference, shown bool) {
	all := indexed(p.Tasks)
	names := namesOf(p.Tasks)
	updates := slices.DeleteFunc(slices.Clone(p.Tasks), func(t Task) bool { return !t.isRollingUpdate() })
	return func(planned report.Event) (Difference, bool) {
		now := of(planned)
		now.Task = names.of(now)
		entries := all[now.key()]
		if exact := withID(entries, now.ID); len(exact) > 0 {
			entries = exact
		}
		for _, then := range entries {
			if then.shows(now) {
				return Difference{then, &now}, true
			}
		}
		for i, update := range updates { // its digest covers the steps around it
			if update.Host == now.Host && update.Stage == now.Stage && strings.HasPrefix(now.ID, update.ID+".") {
				return Difference{&updates[i], &now}, true
			}
		}
		if len(entries) == 0 {
			return Difference{Now: &now}, false
		}
		return Difference{entries[0], &now}, false
	}
}

func (t Task) isRollingUpdate() bool {
	return t.Result == report.Planned && t.ID != "" && strings.HasPrefix(t.Task, "turn at ")
}

func withID(tasks []*Task, id string) []*Task {
	return slices.DeleteFunc(slices.Clone(tasks), func(t *Task) bool { return t.ID != id })
}

// shows reports whether a task of a plan has the change that is needed now.
func (t Task) shows(now Task) bool {
	// The plan may have the change under another result: the task has changed_when, or its failure was rescued.
	uncounted := (t.Result == report.OK || t.Result == report.Rescued) && t.Digest != ""
	undecided := t.Result == report.Waiting && len(t.Steps) > 0
	if uncounted || undecided {
		now.Result = t.Result
	}
	return t.Ran || t.same(now) || t.moved(t.alike(now))
}
