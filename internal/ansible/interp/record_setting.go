package interp

import (
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord"
)

// warnOfRecordSetting warns if the playbook tries to turn the host record on or off. That is decided
// before the first play starts.
func (c *call) warnOfRecordSetting() {
	at, isSet := c.view.SetByPlaybook(hostrecord.Variable)
	if !isSet {
		return
	}
	text := hostrecord.Variable + " has no effect in a play, a role or a task: set it in the inventory, or with -e"
	if at.File != "" {
		text = at.String() + ": " + text
	}
	c.notice(warning.IgnoredSetting.Label(text))
}
