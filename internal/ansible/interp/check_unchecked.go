package interp

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// A check says that a host is in sync only if it has looked at every task that can report a change.
// It reports the others as not checked, with the reason: check_mode.go finds most of them, and
// [call.isHarmless] those that do not count.

// reportLeftOut reports a call whose conditions are false, if they may hold in a run. Only a check that
// is not for a plan skips such a task, as Ansible does.
func (c *call) reportLeftOut() (reported bool) {
	why := compareModes(c).whenDiffers(false)
	if why == nil {
		return false
	}
	c.check.markUnknownInRun(c, c.withIncluded())
	if c.onlyPrints() {
		return false
	}
	c.reportUnchecked(why.Error(), c.isHarmless())
	return true
}

func (c *call) onlyPrints() bool {
	return c.task.Module == "debug" && len(c.task.ChangedWhen)+len(c.task.FailedWhen) == 0
}

// reportUnchecked reports work that the check leaves out.
func (c *call) reportUnchecked(why string, harmless bool) {
	_ = c.driver.Report(program.Verdict{ // which returns only the verdict's own error
		ID: c.id, Title: c.title(), Site: c.site(), Handler: c.scope.handler, Hidden: c.hasNoLog(), Leftover: c.scope.leftover(),
		Unchecked: why, Skipped: true, Harmless: harmless,
	})
}

// unchecked returns why a check cannot vouch for the call, or "". It matters if the call does not count as a change.
func (c *call) unchecked() (why string, harmless bool) {
	m := c.run.modules[c.task.Module]
	differs := cmp.Or(c.runDifference, compareModes(c).verdictDiffers(c.failed))
	switch {
	case c.check != nil && c.scope.carryover != nil:
		return "an earlier run has left it pending", false
	case differs != "" && (!c.run.neverChanges(c.task) || c.failed && c.scope.rescuable):
		return differs, false
	case c.planned && (m.Command || m.Asks):
		return "only a run tells whether it succeeds", true
	}
	return "", false
}

// A task that a check has not looked at may hide drift, and so keeps the host from being in sync. That
// would be a false alarm for a harmless task, which can never report a change:
//
//	- wait_for: {port: 443}
//	  when: not ansible_check_mode
//
// Invariant: in doubt, a task is not harmless. One example is an include whose file cannot be read yet.

// neverChanges reports whether a task can never report a change. Tasks that it includes do not count.
func (r *Run) neverChanges(t *project.Task) bool {
	if len(t.ChangedWhen) > 0 {
		return keyword.IsFalse(t.ChangedWhen)
	}
	m := r.modules[t.Module]
	a := r.actions[t.Module]
	switch {
	case t.Code != nil: // a step of a Go role
		return false
	case a.run != nil: // it works on the play, not on a host
		return !a.addsHosts
	case m.Run == nil: // it is bridged; Ansible's guidelines reserve these names for modules that only read
		return strings.HasSuffix(t.Module, "_info") || strings.HasSuffix(t.Module, "_facts")
	case t.Module == "uri":
		mayHideDest := slices.ContainsFunc(t.Args, func(args value.Node) bool { return args.Kind == value.Text }) // a template, not a mapping
		return !mayHideDest && !hasKey(t.Args, "dest")
	}
	return m.Reports || m.Waits || t.Module == "ping"
}

// isHarmless reports whether no change can come of the call, or of the tasks that it includes. That is never
// so where its failure would start a rescue, or in a handler that an earlier run has left pending.
func (c *call) isHarmless() bool {
	if c.scope.rescuable || c.scope.carryover != nil {
		return false
	}
	return c.run.areHarmless(c.withIncluded())
}

func (r *Run) areHarmless(tasks []foundTask) bool {
	return !slices.ContainsFunc(tasks, func(found foundTask) bool {
		return found.opaque || found.task.Block == nil && !r.neverChanges(found.task)
	})
}

// withIncluded returns the call's task, and those that it includes as far as they can be read. Handlers are
// left out, since only a change runs them.
func (c *call) withIncluded() (all []foundTask) {
	c.forEachWithin(c.task, c.outer, func(found foundTask) {
		if found.scope.handler == c.scope.handler {
			all = append(all, found)
		}
	})
	return all
}
