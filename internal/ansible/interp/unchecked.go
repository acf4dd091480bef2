package interp

import "github.com/hrun-dev/hrun/internal/program"

// A check says that a host is in sync only if it has looked at every task.

// reportLeftOut reports a call whose conditions are false, if they may hold in a run. Only a check that
// is not for a plan skips such a task, as Ansible does.
func (c *call) reportLeftOut() (reported bool) {
	onlyPrints := c.task.Module == "debug" && len(c.task.ChangedWhen)+len(c.task.FailedWhen) == 0
	if onlyPrints {
		return false
	}
	why := c.differsInRun(false)
	if why != nil {
		_ = c.driver.Report(program.Verdict{ // which returns only the verdict's own error
			ID: c.id, Title: c.title(), Site: c.site(), Handler: c.scope.handler, Hidden: c.hidden(), Unchecked: why.Error(), Skipped: true,
		})
	}
	return why != nil
}

// unchecked returns why the check cannot tell whether the call would succeed, or "". It matters if the
// call does not count as a change.
func (c *call) unchecked() string {
	if m := c.run.modules[c.task.Module]; c.planned && (m.Command || m.Asks) {
		return "only a run tells whether it succeeds"
	}
	return ""
}
