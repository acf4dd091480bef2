package recipes

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/reuse"
)

// tracker returns nil unless the play is being built, or a function of [Host.After] is running.
func (h *Host) tracker() reuse.Tracker {
	if h.expanding || h.play == nil {
		return h.fields
	}
	return h.play.fields
}

// checkReuse reports a value of an earlier task, action or rolling update that was overwritten for this one. Another line
// may mean to replace the value for both, but a loop does not.
func (h *Host) checkReuse(title fmt.Stringer, value any, caller program.Caller) {
	tracker := h.tracker()
	if tracker == nil {
		return
	}
	runs := program.BuildOf(h.play.Context()).Selects(h.Name)
	for _, o := range tracker.Add(value, caller, runs) {
		text := fmt.Sprintf("%s shares its %s with the one from %s, which gets the new values too; give each its own copy", title, o.Field, o.Earlier.Short())
		if o.Field == "" {
			text = fmt.Sprintf("%s is the same pointer as the one from %s, which gets the new values too; make a new one each time", title, o.Earlier.Short())
		}
		if o.Earlier == caller && o.Certain {
			h.addErrorAt(caller, errors.New(text))
		} else {
			h.play.Warn("%s", warning.OverwrittenField.Label(caller.Short()+": "+text))
		}
	}
}

// rollingTitle names a rolling update in a message.
type rollingTitle struct{ *Rolling }

func (r rollingTitle) String() string { return fmt.Sprintf("the rolling update %q", r.Name) }

// checkSharedRollings follows the roles, since those set the fields.
func (h *Host) checkSharedRollings() {
	if h.Rolling != nil {
		h.checkReuse(rollingTitle{h.Rolling}, h.Rolling, h.rollingAt)
	}
	for _, hd := range h.Handlers {
		if hd.Rolling != nil {
			h.checkReuse(rollingTitle{hd.Rolling}, hd.Rolling, h.callerOf(hd))
		}
	}
}
