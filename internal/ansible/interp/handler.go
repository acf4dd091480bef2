package interp

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/spelling"
	"github.com/hrun-dev/hrun/internal/warning"
)

// The walker knows which handlers are notified. The host also has a record of each, written
// before the change (notification.go), so that the next run finds it if this one fails (carryover.go).

// maxPasses is how often handlers may notify earlier ones in one flush.
const maxPasses = 100

// handler is a handler of the play on one host.
type handler struct {
	task   *project.Task
	scope  *scope
	group  int    // of two with one name, the first of the last group counts
	marker string // its name on the host; see [notification]
	usage  *usage // shared with lookaheads

	// For Go roles; see gohandlers.go.
	owner    *project.Task // the stand-in in whose place it runs; nil if it is written in a file
	declared bool          // of a stand-in: its handlers have been added

	script *program.Declared // nil unless it is a Go recipe's, and not in YAML

	notifications
}

// notifications say why a handler is due. Lookaheads share the lists, so they are copied to change them.
type notifications struct {
	notified  bool        // by a change in this run
	maybe     error       // check mode: why it may be notified
	inherited *jinja.Dict // the values of the carryovers that have notified it

	own         []notification // as they are on the host, one for each record
	earlier     []earlierRun
	keptPending []earlierRun // this run cannot do them
}

// addHandlers adds handlers. Those of a role that is used again get its new variables.
func (w *walker) addHandlers(tasks []*project.Task, sc *scope) {
	group := len(w.handlers)
	for _, t := range tasks {
		if t.Block != nil {
			w.addHandlers(slices.Concat(t.Block.Tasks, t.Block.Rescue, t.Block.Always), sc.enterBlock(t))
			group = len(w.handlers)
			continue
		}
		own := *sc
		own.handler = true
		own.rescuable = false
		own.keywords.Notify = nil
		own.reachUnknown = nil
		own.unreported = false
		own.carryover = nil
		own.steps = nil
		if i := slices.IndexFunc(w.handlers, func(h handler) bool { return h.task == t }); i >= 0 {
			w.handlers[i].scope = &own
			w.handlers[i].group = group
			w.handlers[i].usage = &usage{}
		} else {
			w.handlers = append(w.handlers, handler{task: t, scope: &own, group: group, marker: w.markerOf(t, sc), usage: &usage{}})
		}
	}
}

// markerOf names a handler in a way that later runs repeat, and that fits a file name.
func (p *Play) markerOf(t *project.Task, sc *scope) string {
	name := handlerName(t)
	if n := p.namesakes[name]; n > 0 && sc.role() == nil {
		name += fmt.Sprintf(" (%d)", n+1)
	}
	name = sc.qualified(name)
	if len(name) > 64 {
		sum := sha256.Sum256([]byte(name))
		name = fmt.Sprintf("%.16s %x", name, sum[:8])
	}
	return name
}

func handlerName(t *project.Task) string {
	if t.Name != "" {
		return t.Name
	}
	name := t.Action
	for _, topic := range t.Listen {
		name += " for " + topic.Text
	}
	return name
}

// countHandlers finds the play's own handlers whose names earlier plays have used.
func (p *Play) countHandlers(tasks []*project.Task) {
	for _, t := range tasks {
		name := handlerName(t)
		switch _, counted := p.namesakes[name]; {
		case t.Role != nil:
		case t.Block != nil:
			p.countHandlers(slices.Concat(t.Block.Tasks, t.Block.Rescue, t.Block.Always))
		case !counted:
			p.namesakes[name] = p.run.handlers[name]
			p.run.handlers[name]++
		}
	}
}

// handlersToNotify returns the handlers that the call notifies if it changes something, and an error
// for a name that none has.
func (c *call) handlersToNotify(k *keyword.Evaluator) (all []int, missing error) {
	for _, n := range c.scope.keywords.Notify {
		own := keyword.Evaluator{View: k.View}
		for _, name := range own.Strings(&n) {
			found, names := c.handlersFor(name)
			all = append(all, found...)
			if len(found) == 0 {
				missing = n.Place.Errorf("no handler has the name or the topic %q%s", name, spelling.Suggestion(spelling.Nearest(name, names)))
			}
		}
		k.Err = cmp.Or(k.Err, own.Err)
	}
	if missing != nil && c.run.options.Settings.MissingHandlersWarn {
		if !c.hasNoLog() {
			c.notice(warning.MissingHandler.Label(missing.Error()))
		}
		return all, nil
	}
	return all, missing
}

// handlersFor returns the handler of that name and those that listen to it, and all names.
func (w *walker) handlersFor(name string) (found []int, names []string) {
	named := -1
	listeners := map[string]int{}
	replaces := func(i, other int) bool { return other < 0 || w.handlers[i].group > w.handlers[other].group }
	for i, h := range w.handlers {
		own := h.task.Name
		if jinja.IsTemplate(own) {
			k := keyword.Evaluator{View: w.variables(h.scope.enter(&h.task.Keywords), nil)}
			own = k.Title(own, h.task.Place)
		}
		names = append(names, own)
		if own != "" && h.answers(name, own) && replaces(i, named) {
			named = i
		}
		for _, topic := range h.task.Listen { // never a template
			key := cmp.Or(own, h.task.Place.String())
			if other, ok := listeners[key]; h.answers(name, topic.Text) && (!ok || replaces(i, other)) {
				listeners[key] = i
			}
		}
	}
	for _, i := range listeners {
		found = append(found, i)
	}
	if named >= 0 {
		found = append(found, named)
	}
	slices.Sort(found)
	return slices.Compact(found), names
}

// answers reports whether a notification means a name or a topic, which may follow its role.
func (h handler) answers(notification, name string) bool {
	r := h.scope.role()
	return notification == name || r != nil && (notification == r.Name+" : "+name || notification == h.scope.qualified(name))
}

// notifyHandlers notifies the handlers of a call that has changed something, and brings the records
// on the host in line with that. A handler that an earlier run has left pending is due from
// the task that notifies it. A call that has failed notifies none, but leaves them pending
// if the host stops there.
func (c *call) notifyHandlers(o *outcome) error {
	var mark, unmark []program.Record
	var first []int
	changed := o.changed && !c.failed
	goesOn := o.err == nil || c.scope.rescuable
	waits := o.waits
	if changed && c.mayFailInRun && c.ignoresErrors() && !keyword.IsFalse(c.task.FailedWhen) { // a failure would notify nothing
		changed = false
		waits = jinja.Unknown{Cause: c.mention()}
	}
	for _, i := range c.notify {
		h := &c.handlers[i]
		if o.err == nil {
			c.claim(i)
		}
		if changed && !h.notified {
			first = append(first, i)
		}
		switch {
		case waits != nil && keyword.IsFalse(c.task.ChangedWhen):
		case waits != nil:
			h.maybe = cmp.Or(h.maybe, waits)
		case c.ahead != nil:
		case changed:
			n := c.notification(i)
			if isNew := h.add(n); isNew && (!c.handlersRecorded || c.failedStep) {
				mark = append(mark, c.recordOf(h, n))
			}
		case c.handlersRecorded && goesOn: // a step has written a record that is not needed
			if r, needed := h.current(c.notification(i).name); !needed {
				unmark = append(unmark, r)
			} else if len(r.Notes) > 0 {
				mark = append(mark, r)
			}
		}
		if carry := c.scope.carryover; changed && carry != nil {
			h.inherited = withLocals(h.inherited, carry.values)
		}
		h.notified = h.notified || changed
	}
	c.mode().remember(c, o, first)
	return cmp.Or(c.driver.Mark(true, mark...), c.driver.Mark(false, unmark...))
}

// flush runs the notified handlers in the order of their definition. The last flush of a
// whole play also runs those that an earlier run has left pending.
func (w *walker) flush(sc *scope, last bool) error {
	w.endChain() // only the real walk knows what earlier runs have left pending
	if last && len(w.filter.Tags)+len(w.filter.SkipTags) == 0 && w.run.options.StartAt == "" {
		w.addGoHandlerNames()
		for i := range w.handlers {
			if h := w.handlers[i]; !h.isStandIn() && !h.isCondition() {
				w.claim(i)
			}
		}
	}
	defer w.pushContinuation(func(a *walker) error { return a.flush(sc, false) })()
	for pass := 1; slices.ContainsFunc(w.handlers, handler.due); pass++ {
		if pass > maxPasses {
			return errors.New("the handlers keep notifying each other")
		}
		for i := 0; i < len(w.handlers); i++ {
			if err := w.runInPlace(i, sc.below(pass, i+1)); err != nil {
				return err
			}
		}
	}
	if last {
		return w.dropWithdrawn()
	}
	return nil
}

func (h handler) due() bool {
	return h.pending() && !h.isCondition() && (h.script == nil || !h.script.Rolling)
}

func (h handler) pending() bool { return h.notified || h.maybe != nil || len(h.earlier) > 0 }

// runHandler runs a handler that is due: for each earlier run whose values differ, and then for this one.
func (w *walker) runHandler(i int, at *scope) error {
	h := w.handlers[i]
	if !h.due() {
		return nil
	}
	w.handlers[i].notifications = (notifications{keptPending: h.keptPending})
	if h.script != nil {
		return w.runScript(h, at)
	}
	run := func(in, at *scope, carry *carryover, values *jinja.Dict) error {
		sc := *in
		sc.position = at.position
		sc.cleansUp = at.cleansUp
		sc.rescuable = at.rescuable
		sc.inBlock = at.inBlock
		sc.carryover = carry
		sc.locals = withLocals(sc.locals, values)
		if carry == nil && !h.notified {
			sc.notifyUnknown = &program.Waiting{Why: h.maybe}
		}
		t := h.task
		if carry == nil {
			_, remove := w.recordsAfter(i, h.notifications)
			sc.lastRun = &lastRun{t, remove}
		}
		if carry != nil && carry.conditionWaived {
			t = new(*t)
			t.When = nil
			sc.keywords.When = nil
			carry.task = t
		}
		return w.task(t, &sc)
	}
	carried, covered := w.carryovers(h)
	today := h.notified || h.maybe != nil && !slices.ContainsFunc(carried, (*carryover).isPlain)
	for n, carry := range carried {
		place := at
		executed := w.executed
		if today || n < len(carried)-1 {
			place = at.below(0, n+1)
		}
		if carry.missing == nil {
			if err := run(carry.scope, place, carry, carry.values); err != nil {
				return err
			}
		}
		w.settleCarryover(i, carry, place, w.executed > executed)
	}
	executed := w.executed
	if today {
		if err := run(h.scope, at, nil, h.inherited); err != nil {
			return err
		}
	}
	for _, carry := range covered {
		carry.worked = true // as far as this run's values ask for
		w.settleCarryover(i, carry, at, w.executed > executed)
	}
	return w.clearRecords(i, h.notifications)
}
