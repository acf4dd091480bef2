package interp

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/program"
)

// A check says that a host is in sync only if it has looked at every task that can report a change.
// It reports the others as not checked, with the reason: check_mode.go finds most of them, and
// check_harmless.go those that do not count.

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
