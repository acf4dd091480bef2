package converge

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// edits returns the paths of the plan's change that someone has edited on the host since hrun last
// changed them.
func (p plan) edits() (all []report.Edit) {
	record := p.item.host.record.current()
	if record == nil || !record.HasEdits() || p.change.Empty() {
		return nil
	}
	intent, _ := p.intent()
	for _, e := range record.Edits(intent) {
		all = append(all, report.Edit{Path: e.Path, Removed: e.Removed, Run: e.Run.ID, Time: e.Time})
	}
	return all
}

// refusalOfEdits returns an error if the run has to keep edits, and the plan's change may overwrite one.
func (p plan) refusalOfEdits() error {
	h := p.item.host
	o := h.fleet.cfg.HostRecord
	if o == nil || !o.RefuseEdited || p.change.Empty() {
		return nil
	}
	if !h.record.on {
		h.record.warn("is off, so --refuse-edited has no effect there; hrun_record turns it on")
	}
	edits := p.edits()
	if edits == nil {
		return nil
	}
	text := reporttext.Edits(edits)
	if p.item.step.Hidden {
		text = "a path of this task was edited on the host since run " + edits[0].Run
	}
	return &fault.RefusedError{Err: editedError{errors.New(text)}}
}

type editedError struct{ error }

func (editedError) Hint() string {
	return "--check --diff without --refuse-edited shows the edit; put it in the code, or overwrite it by leaving out the flag"
}
