package deviation

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// Reviewed returns those of the tasks that a run is held to which its reviewer has seen. The others
// come from a check that can judge more than the one that made the plan.
func Reviewed(held, saved []plan.Task) []plan.Task {
	type entry struct {
		place
		result report.Result
	}
	seen := map[entry]bool{}
	for _, t := range saved {
		if t.ID == "" { // the plan is too old to tell
			return held
		}
		seen[entry{place{t.Host, t.Stage, t.ID}, t.Result}] = true
	}
	return slices.DeleteFunc(slices.Clone(held), func(t plan.Task) bool {
		return !seen[entry{place{t.Host, t.Stage, t.ID}, t.Result}]
	})
}

// place identifies a step of a run.
type place struct{ host, stage, id string }

func placeOf(e report.Event) place { return place{e.Host, e.Stage, e.ID} }

// approval is how the last approved change of a step compares with the review.
type approval struct {
	plan.Difference
	shown     bool
	consented bool // it was a surprise, and is listed as one
}

// Report notes a change that was made although the review did not show it. An approval is not enough to
// tell: its change may never start, and only a result says whether a command or a bridged module has
// changed anything.
func (g *Gate) Report(e report.Event) {
	uncounted := e.Result == report.OK && e.Type == report.TypeTask && slices.ContainsFunc(e.Steps, isEdit)
	if e.Kind != report.Task || e.Result != report.Changed && !uncounted {
		return
	}
	g.approvals.Lock()
	defer g.approvals.Unlock()
	a, approved := g.approvals.last[placeOf(e)]
	if !approved { // the task has no step of its own, or one that alters nothing
		a.Difference, _ = g.review(e)
		a.shown = true
	}
	announced := a.Then != nil && a.Then.Result == report.Planned
	if a.consented || a.shown && (announced || uncounted) {
		return
	}
	g.approvals.unreviewed = append(g.approvals.unreviewed, Surprise{*a.Now, a.why()})
}

func isEdit(s report.Step) bool { return s.Op != tasks.Run }

// why says what the review had for the task.
func (a approval) why() string {
	switch {
	case a.Then == nil:
		return "it depends on an earlier result"
	case a.Then.Result == report.Waiting:
		return "it was waiting"
	case !a.Then.Provisional:
		return "it was " + string(a.Then.Result)
	case a.shown:
		return "it was provisional"
	}
	return "it was provisional; " + linesOf(refusalOf(a.Difference))
}

// Unreviewed returns the changes that were made without consent although the review did not show them,
// in order.
func (g *Gate) Unreviewed() []Surprise {
	g.approvals.Lock()
	defer g.approvals.Unlock()
	return slices.Clone(g.approvals.unreviewed)
}

func refusalOf(d plan.Difference) *plan.StaleError {
	return &plan.StaleError{Differences: []plan.Difference{d}, Underway: true}
}

// linesOf returns the lines that differ, on one line.
func linesOf(stale *plan.StaleError) string {
	_, lines, _ := strings.Cut(stale.Error(), "\n")
	return strings.ReplaceAll(lines, "\n", "; ")
}
