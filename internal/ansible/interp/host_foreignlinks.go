package interp

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// refusesForeignLinks reports whether the call must not follow the symbolic links of other users.
func (h *host) refusesForeignLinks(k *keyword.Evaluator) bool {
	setting, err := h.call.view.Setting("hrun_refuse_foreign_links")
	k.Err = cmp.Or(k.Err, err)
	on, valid := module.Bool(setting)
	return on || !valid && setting != nil // a misspelled value must not turn a protection off
}

// warnOfForeignLinks warns of those that a task's probe has followed. Ansible does not, so the
// warning is not part of the result.
func (c *call) warnOfForeignLinks(o module.Outcome) {
	for _, l := range hostfile.ForeignLinks(o.Before) {
		name := l.Path
		if c.hasNoLog() {
			name = "a path of the task"
		}
		c.run.warn(warning.ForeignLink.Labelf(
			"%s: %s is a link that %s owns, who can point it at any file; set hrun_refuse_foreign_links to refuse such links",
			c.task.Place, name, l.Owner))
	}
}
