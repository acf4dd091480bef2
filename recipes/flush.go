package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// flush returns the flush that the work is part of, if its host has a frame, or else nil.
func (w Work) flush() program.Flush {
	if w.options == nil {
		return nil
	}
	return w.options.flush
}

// endsFlush reports whether the work is a [program.Flush.Rest].
func (w Work) endsFlush() bool {
	_, isFlow := w.Task.(program.Flow)
	return isFlow && w.flush() != nil
}

// Flush runs pending handlers at this point in the host's tasks, so that later
// tasks can rely on, say, a restart. It covers the handlers declared so far,
// except those in a rolling update. A handler that is notified again runs
// again, at the next flush or at the end of the stage. An early run is reported
// separately, as "handler NAME (flushed early)". If an earlier run has left a handler
// pending for a task after the flush, it may wait for that task; see docs/operate/handlers.md.
//
// If a handler fails, the remaining tasks are skipped, as after any failed
// task.
func (h *Host) Flush() {
	if h.isClosed() {
		h.noteLost("Flush")
	}
	h.addFlush(flushCall{caller: program.CallSite(), section: h.section})
}

// flushCall is a call of [Host.Flush]. It adds no work unless the host has a handler or a frame by then.
type flushCall struct {
	caller  program.Caller
	section section
}

func (h *Host) addFlush(f flushCall) {
	h.flushes = append(h.flushes, f)
	var at *options
	if h.frame != nil {
		at = &options{flush: h.frame.Flush(f.caller)}
	}
	for _, hd := range h.Handlers {
		h.Work = append(h.Work, Work{Task: handlerTask{Handler: hd, Flush: len(h.flushes)}, section: f.section, options: at})
	}
	if at != nil {
		h.Work = append(h.Work, Work{Task: at.flush.Rest(), section: f.section, options: at})
	}
}

// dropRolling removes the handlers of rolling updates from the flushes. It must
// run after all roles, because any of them may set Handler.Rolling.
func (h *Host) dropRolling() {
	h.Work = slices.DeleteFunc(h.Work, func(w Work) bool {
		hd := flushed(w)
		return hd != nil && hd.Rolling != nil
	})
}
