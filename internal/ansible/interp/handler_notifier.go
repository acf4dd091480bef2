package interp

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// notifier is what the keyword notify means for one call. The zero value notifies nothing.
type notifier struct {
	handlers []int    // those that a change notifies, as indexes into the walker's [handlerSet]
	names    []string // the name or the topic by which it notifies each of them
	missing  error    // for a name that no handler has; it fails the call only if that changes something

	// recorded has the notification of each handler once it is known. The record that is written
	// before a change and any correction after it must have the same name.
	recorded map[int]notification
}

// newNotifier evaluates the call's keyword. K gets the errors of its templates.
func newNotifier(c *call, k *keyword.Evaluator) (nf notifier) {
	nf.recorded = c.notifier.recorded // a lookahead may repeat a call that has begun
	for _, n := range c.scope.keywords.Notify {
		own := keyword.Evaluator{View: k.View}
		for _, name := range own.Strings(&n) {
			found, names := c.handlers.find(c.walker, name)
			found = c.handlers.withoutEarlierItems(found, c.scope)
			nf.handlers = append(nf.handlers, found...)
			nf.names = append(nf.names, slices.Repeat([]string{name}, len(found))...)
			if len(found) == 0 {
				nf.missing = n.Place.Errorf("no handler has the name or the topic %q%s", name, spelling.Suggestion(spelling.Nearest(name, names)))
			}
		}
		k.Err = cmp.Or(k.Err, own.Err)
	}
	if nf.missing != nil && c.run.options.Settings.MissingHandlersWarn {
		if !c.hasNoLog() {
			c.notice(warning.MissingHandler.Label(nf.missing.Error()))
		}
		nf.missing = nil
	}
	return nf
}

// hasNew reports whether one of the handlers is not notified yet.
func (nf *notifier) hasNew(hs handlerSet) bool {
	return slices.ContainsFunc(nf.handlers, func(i int) bool { return !hs[i].notified })
}

// notify notifies the handlers if the call has changed something, and brings the records on the host
// in line with that. A handler that an earlier run has left pending is due from the task that notifies
// it, changed or not. A call that has failed notifies none, but leaves them pending if the host stops there.
func (nf *notifier) notify(c *call, o *outcome) error {
	changed := o.changed && !c.failed
	waits := o.waits
	mayFailUnnoticed := c.mayFailInRun && c.ignoresErrors() && !keyword.IsFalse(c.task.FailedWhen)
	if changed && mayFailUnnoticed { // a failure would notify nothing
		changed = false
		waits = jinja.Unknown{Cause: c.mention()}
	}
	goesOn := o.err == nil || c.scope.rescuable
	isRecorded := c.handlersRecorded && !c.failedStep

	var write, remove []program.Record
	var first []int // the handlers that no earlier call has notified
	for at, i := range nf.handlers {
		h := &c.handlers[i]
		if o.err == nil {
			c.handlers.claim(c.walker, i)
			h.carryRequest(c, nf.names[at])
		}
		if changed && !h.notified {
			first = append(first, i)
		}
		switch {
		case waits != nil && keyword.IsFalse(c.task.ChangedWhen):
		case waits != nil:
			h.maybe = cmp.Or(h.maybe, waits)
		case c.ahead != nil: // it writes no records
		case changed:
			n := nf.notification(c, i)
			isNew := h.add(n)
			if isNew && !isRecorded {
				write = append(write, nf.record(c, i, n))
			}
		case c.handlersRecorded && goesOn: // a step has written a record, but the call is no change after all
			r, needed := h.current(c.walker, nf.notification(c, i).name)
			if !needed {
				r.Withdrawn = true
				remove = append(remove, r)
			} else if len(r.Notes) > 0 {
				write = append(write, r)
			}
		}
		if carry := c.scope.carryover; changed && carry != nil {
			h.inherited = withLocals(h.inherited, carry.values)
		}
		h.notified = h.notified || changed
		if changed {
			h.addRequest(request{name: nf.names[at], origin: originOf(c)})
		} else if waits != nil && !keyword.IsFalse(c.task.ChangedWhen) {
			h.addRequest(request{name: nf.names[at], maybe: waits})
		}
	}
	c.mode().remember(c, o, first)
	observationOf(c).notified(first)
	writeErr := c.driver.Mark(true, write...)
	removeErr := c.driver.Mark(false, remove...)
	return cmp.Or(writeErr, removeErr)
}

// notification returns what the call records of the i-th handler. The record is written before the
// change, so it has the result that the call will register if it changes something.
func (nf *notifier) notification(c *call, i int) notification {
	if n, ok := nf.recorded[i]; ok {
		return n
	}
	h := &c.handlers[i]
	if !c.isCertain() || len(h.reads(c.walker).names) == 0 {
		return h.plainNotification()
	}
	var registered *jinja.Dict
	if r := c.task.Register; r != nil && r.Kind != value.Mapping {
		result := jinja.DictOf("changed", true)
		if c.item != nil {
			result = jinja.DictOf("changed", true, "results", extend(c.scope.progress.done, any(withLocals(result, c.locals))))
		}
		registered = jinja.DictOf(r.Text, result)
		if c.hasNoLog() {
			c.hide(r.Text)
		}
	}
	n := h.notification(c.walker, registered)
	if nf.recorded == nil {
		nf.recorded = map[int]notification{}
	}
	nf.recorded[i] = n
	return n
}

// record returns the record of a notification.
func (*notifier) record(c *call, i int, n notification) program.Record {
	r := c.handlers[i].record(c.walker, n.name, n.line())
	r.Origin = originOf(c)
	return r
}

// originOf names a call's task as it is written, since its values may be secret.
func originOf(c *call) program.Origin {
	return program.Origin{Task: c.scope.qualified(cmp.Or(c.task.Name, c.task.Action)), Source: c.task.Place.String()}
}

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
