package recipes

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// checkReuse reports a map or a slice of an earlier task that was overwritten for this one. Another line may mean to
// replace the value for both, but a loop does not.
func (h *Host) checkReuse(t tasks.Task, caller program.Caller) {
	if !h.building || h.play.fields == nil {
		return
	}
	runs := program.BuildOf(h.play.Context()).Selects(h.Name)
	for _, o := range h.play.fields.Add(undelegated(t), caller, runs) {
		text := fmt.Sprintf("%s shares its %s with the task from %s, which gets the new values too; give each task its own copy", t, o.Field, o.Earlier.Short())
		if o.Earlier == caller {
			h.addErrorAt(caller, errors.New(text))
		} else {
			h.play.Warn("%s", warning.OverwrittenField.Label(caller.Short()+": "+text))
		}
	}
}
