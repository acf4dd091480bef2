package interp

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// loopNotifier makes a loop notify as a whole, as in Ansible: if any item has changed, for each
// item that has run, and for none if any has failed. An item that changes still writes its
// records first, so that they survive the end of the run.
type loopNotifier struct {
	before    handlerSet // the handlers before the first item; nil if the task notifies nothing
	unchanged []*call    // the items without a change, which notify only if another has one
	missing   bool       // an item names a handler that does not exist
	mayFail   error      // check mode: an item may fail with ignore_errors, and the loop would then notify nothing
}

func (w *walker) notifierOf(sc *scope) *loopNotifier {
	if len(sc.keywords.Notify) == 0 {
		return &loopNotifier{}
	}
	return &loopNotifier{before: slices.Clone(w.handlers)}
}

// add notes an item that is done.
func (n *loopNotifier) add(c *call, o *outcome) {
	if len(c.scope.keywords.Notify) == 0 {
		return
	}
	if c.notifier.missing != nil { // the loop fails if any item changes
		n.missing = true
		c.endChain()
	}
	if (c.mayFailInRun || o.waits != nil) && c.ignoresErrors() && !keyword.IsFalse(c.task.FailedWhen) {
		n.mayFail = cmp.Or[error](n.mayFail, jinja.Unknown{Cause: c.mention()})
	}
	if !o.changed && o.waits == nil && (c.notifier.missing != nil || c.notifier.hasNew(c.handlers)) {
		n.unchanged = append(n.unchanged, c)
	}
}

// finish follows the last item, and adds any error to the loop's outcome.
func (n *loopNotifier) finish(w *walker, all *outcome, failed bool) {
	for _, c := range n.unchanged {
		hasError := failed || all.err != nil || all.fatal != nil
		mayHaveChanged := all.changed || all.waits != nil
		switch {
		case hasError || !mayHaveChanged:
		case c.notifier.missing != nil && all.changed:
			all.err = w.driver.Report(program.Verdict{
				ID: c.scope.id(), Title: c.title(), Site: c.site(), Handler: c.scope.handler, Hidden: c.hasNoLog(), Rescued: c.scope.rescuable,
				Place: c.task.Place.String(), Err: c.notifier.missing,
			})
		case !c.notifier.hasNew(c.handlers):
		case all.changed:
			c.handlersRecorded = false
			all.fatal = c.notifier.notify(c, &outcome{changed: true, result: all.result})
		default:
			all.fatal = c.notifier.notify(c, &outcome{waits: all.waits, result: all.result})
		}
	}
	for i, before := range n.before {
		switch h := &w.handlers[i]; {
		case failed: // see [handlerSet.dropWithdrawn]
			h.notified = before.notified
			h.maybe = before.maybe
			h.requests = before.requests
			h.inherited = before.inherited
		case n.mayFail != nil && h.notified && !before.notified:
			h.notified = false
			h.maybe = cmp.Or(h.maybe, n.mayFail)
		}
	}
}
