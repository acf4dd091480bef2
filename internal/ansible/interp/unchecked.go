package interp

import "github.com/hrun-dev/hrun/internal/program"

// A check says that a host is in sync only if it has looked at every task that can report a change.

// reportLeftOut reports a call whose conditions are false, if they may hold in a run. Only a check that
// is not for a plan skips such a task, as Ansible does.
func (c *call) reportLeftOut() (reported bool) {
	onlyPrints := c.task.Module == "debug" && len(c.task.ChangedWhen)+len(c.task.FailedWhen) == 0
	if onlyPrints {
		return false
	}
	why := c.differsInRun(false)
	if why != nil {
		c.reportUnchecked(why.Error(), c.isHarmless())
	}
	return why != nil
}

// reportUnchecked reports work that the check leaves out.
func (c *call) reportUnchecked(why string, harmless bool) {
	_ = c.driver.Report(program.Verdict{ // which returns only the verdict's own error
		ID: c.id, Title: c.title(), Site: c.site(), Handler: c.scope.handler, Hidden: c.hidden(), Leftover: c.scope.leftover(),
		Unchecked: why, Skipped: true, Harmless: harmless,
	})
}

// unchecked returns why a check cannot vouch for the call, or "". It matters if the call does not count as a change.
func (c *call) unchecked() (why string, harmless bool) {
	switch m := c.run.modules[c.task.Module]; {
	case c.check != nil && c.scope.carryover != nil:
		return "an earlier run has left it pending", false
	case c.planned && (m.Command || m.Asks):
		return "only a run tells whether it succeeds", true
	}
	return "", false
}
