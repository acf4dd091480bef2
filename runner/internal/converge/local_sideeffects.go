package converge

import (
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/command"
)

// SideEffects says what may have written files on the control node during a stage, without being a [LocalChange].
type SideEffects struct {
	ForOthers bool // a command.Read that was delegated, or is for ControlNode
	OnHost    bool // a command.Read of a managed host with a local connection
	Outside   bool // something other than a step, such as a pipe lookup
}

type sideEffects struct{ forOthers, onHost, outside atomic.Bool }

// TakeSideEffects returns those of the stage that has just ended.
func (f *Fleet) TakeSideEffects() SideEffects {
	e := &f.local.sideEffects
	return SideEffects{ForOthers: e.forOthers.Swap(false), OnHost: e.onHost.Swap(false), Outside: e.outside.Swap(false)}
}

// noteSideEffects is called when the item is reported.
func (it *item) noteSideEffects() {
	_, isRead := innermost(it.task).(command.Read)
	if !isRead || it.host.machine() != controlNode {
		return
	}
	e := &it.host.fleet.local.sideEffects
	if it.step.On != nil || program.IsAuxiliary(it.host.inventory) {
		e.forOthers.Store(true)
	} else {
		e.onHost.Store(true)
	}
}
