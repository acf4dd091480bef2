package oldformat

import (
	"slices"

	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// isAddedCheck reports whether a built-in recipe has gained the task since plans were first saved.
// Any other new task means that the user has edited the recipe.
func isAddedCheck(title string) bool {
	return slices.Contains([]string{
		"corosync can open its log",
		"corosync has loaded its key and transport",
		"corosync has loaded its node list",
		"corosync has loaded its other settings",
		"corosync has loaded its startup settings",
		"corosync-qdevice has loaded its arbiter and algorithm",
		"corosync-qdevice has loaded its other settings",
		"corosync-qnetd has loaded its options",
		"duplicate haproxy instances",
		"haproxy has loaded its files",
		"keepalived has loaded its configuration",
		"rsyslog can open its log",
	}, title)
}

// SplitAdded takes those checks out of the found tasks that a plan of any format is too old to have,
// unless they have work to do. It returns them as being in sync. If the run finds work for one,
// that goes beyond the plan.
func SplitAdded(planned, found []plan.Task) (rest, added []plan.Task) {
	for _, t := range found {
		idle := t.Result == report.OK || t.Result == report.Waiting
		sameTitle := func(then plan.Task) bool { return hasName(then, t) }
		if idle && isAddedCheck(t.Task) && !slices.ContainsFunc(planned, sameTitle) {
			added = append(added, plan.Task{Host: t.Host, Stage: t.Stage, Task: t.Task, ID: t.ID, Result: report.OK})
		} else {
			rest = append(rest, t)
		}
	}
	return rest, added
}
