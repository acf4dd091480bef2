package interp

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/spelling"
	"github.com/hrun-dev/hrun/internal/warning"
)

// The walker knows which handlers are notified. The host also has a marker for each, written
// before the change, so that the next run finds it if this one fails.

// maxPasses is how often handlers may notify earlier ones in one flush.
const maxPasses = 100

// handler is a handler of the play on one host.
type handler struct {
	task   *project.Task
	scope  *scope
	group  int    // of two with one name, the first of the last group counts
	marker string // its name on the host

	notified bool
	fresh    bool  // a change in this run has notified it, and not only an earlier run
	maybe    error // check mode: why it may be notified
}

// carryover is a handler that only an earlier run has notified. It may need a variable that
// is defined only along with the change, and would then fail every later run.
type carryover struct {
	task      *project.Task
	begun     bool  // an item of its loop has run
	undefined error // why it cannot run; nil if it can
}

// strands reports whether the call is a [carryover] that fails for an undefined variable before
// it has done anything, and does not ignore errors. If so, it records the error there.
func (c *call) strands(err error) bool {
	left := c.scope.carryover
	if left == nil || left.task != c.task || left.begun || c.steps > 0 || isUnknown(err) || !errors.As(err, new(jinja.Undefined)) {
		return false
	}
	if k := (keywords{view: c.view}); k.bool(c.scope.keywords.IgnoreErrors, false) {
		return false
	}
	if c.ahead == nil {
		left.undefined = c.locate(err)
	}
	return true
}

// endsCarryover records the outcome of an item of a [carryover], and reports whether the handler
// stays pending. Then no other item may run, because every later run would repeat it.
func (c *call) endsCarryover(o *outcome) bool {
	left := c.scope.carryover
	if left == nil || left.task != c.task || c.ahead != nil {
		return false
	}
	left.begun = left.begun || !o.skipped
	return left.undefined != nil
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
		own.handler, own.rescuable, own.keywords.Notify = true, false, nil
		own.unknown, own.unreported = nil, false
		if i := slices.IndexFunc(w.handlers, func(h handler) bool { return h.task == t }); i >= 0 {
			w.handlers[i].scope, w.handlers[i].group = &own, group
		} else {
			w.handlers = append(w.handlers, handler{task: t, scope: &own, group: group, marker: w.markerOf(t, sc)})
		}
	}
}

// markerOf names a handler in a way that later runs repeat, and that fits a file name.
func (p *Play) markerOf(t *project.Task, sc *scope) string {
	name := handlerName(t)
	if n := p.namesakes[name]; n > 0 && sc.role() == nil {
		name += fmt.Sprintf(" (%d)", n+1)
	}
	if name = sc.qualified(name); len(name) > 64 {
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

// notified returns the handlers that the call notifies if it changes something, and an error
// for a name that none has.
func (c *call) notified(k *keywords) (all []int, missing error) {
	for _, n := range c.scope.keywords.Notify {
		own := keywords{view: k.view}
		for _, name := range own.strings(&n) {
			found, names := c.handlersFor(name)
			if all = append(all, found...); len(found) == 0 {
				missing = n.Place.Errorf("no handler has the name or the topic %q%s", name, spelling.Suggestion(spelling.Nearest(name, names)))
			}
		}
		k.err = cmp.Or(k.err, own.err)
	}
	if missing != nil && c.run.options.Settings.MissingHandlersWarn {
		if c.ahead == nil && !c.hidden() {
			c.run.warn(warning.MissingHandler.Label(missing.Error()))
		}
		return all, nil
	}
	return all, missing
}

// handlersFor returns the handler of that name and those that listen to it, and all names.
func (w *walker) handlersFor(name string) (found []int, names []string) {
	named, listeners := -1, map[string]int{}
	replaces := func(i, other int) bool { return other < 0 || w.handlers[i].group > w.handlers[other].group }
	for i, h := range w.handlers {
		own := h.task.Name
		if jinja.IsTemplate(own) {
			k := keywords{view: w.variables(h.scope.enter(&h.task.Keywords), nil)}
			own = k.title(own, h.task.Place)
		}
		if names = append(names, own); own != "" && h.answers(name, own) && replaces(i, named) {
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

// record notifies the handlers of a call that has changed something, and brings the markers
// on the host in line with that. A handler that an earlier run has left pending is due from
// the task that notifies it. A call that has failed notifies none, but leaves them pending
// if the host stops there.
func (c *call) record(o *outcome) error {
	var mark, unmark []string
	var first []int
	changed, goesOn, waits := o.changed && !c.failed, o.err == nil || c.scope.rescuable, o.waits
	if changed && c.fallible && c.mayFail() && !isFalse(c.task.FailedWhen) { // a failure would notify nothing
		changed, waits = false, jinja.Unknown{Cause: c.title()}
	}
	for _, i := range c.notify {
		h := &c.handlers[i]
		if c.ahead == nil && o.err == nil && c.driver.Claim(h.marker) {
			h.notified = true
		}
		switch {
		case waits != nil && isFalse(c.task.ChangedWhen):
		case waits != nil:
			h.maybe = cmp.Or(h.maybe, waits)
		case changed && !h.notified && (!c.marked || c.failedStep):
			mark = append(mark, h.marker)
		case !changed && !h.notified && c.marked && goesOn:
			unmark = append(unmark, h.marker)
		}
		if changed && !h.notified {
			first = append(first, i)
		}
		h.notified, h.fresh = h.notified || changed, h.fresh || changed
	}
	if c.ahead != nil {
		return nil
	}
	c.leaveTrace(o, first)
	return cmp.Or(c.driver.Mark(true, mark...), c.driver.Mark(false, unmark...))
}

// flush runs the notified handlers in the order of their definition. The last flush of a
// whole play also runs those that an earlier run has left pending.
func (w *walker) flush(sc *scope, last bool) error {
	w.unsure() // only the real walk knows what earlier runs have left pending
	if last && w.ahead == nil && len(w.filter.Tags)+len(w.filter.SkipTags) == 0 && w.run.options.StartAt == "" {
		for i, h := range w.handlers {
			w.handlers[i].notified = w.driver.Claim(h.marker) || h.notified
		}
	}
	defer w.expect(func(a *walker) error { return a.flush(sc, false) })()
	for pass := 1; slices.ContainsFunc(w.handlers, handler.due); pass++ {
		if pass > maxPasses {
			return errors.New("the handlers keep notifying each other")
		}
		for i := 0; i < len(w.handlers); i++ {
			if err := w.runHandler(i, sc.below(pass, i+1)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (h handler) due() bool { return h.notified || h.maybe != nil }

func (w *walker) runHandler(i int, at *scope) error {
	h := w.handlers[i]
	if !h.due() {
		return nil
	}
	sc := *h.scope
	sc.position, sc.cleansUp, sc.rescuable = at.position, at.cleansUp, at.rescuable
	sc.inBlock = at.inBlock
	if !h.notified {
		sc.doubt = &program.Waiting{Why: h.maybe}
	} else if !h.fresh && h.maybe == nil {
		sc.carryover = &carryover{task: h.task}
	}
	w.handlers[i].notified, w.handlers[i].maybe = false, nil
	if err := w.task(h.task, &sc); err != nil || w.ahead != nil {
		return err
	}
	if left := sc.carryover; left != nil && left.undefined != nil {
		w.driver.Warn(warning.LeftoverHandler.Labelf("an earlier run left the handler %q pending, but this run lacks a value for it, so it stays pending; pass the value with -e (%v)",
			sc.qualified(handlerName(h.task)), left.undefined))
		return nil
	}
	if slices.ContainsFunc(w.handlers, func(other handler) bool { return other.notified && other.marker == h.marker }) {
		return nil
	}
	return w.driver.Mark(false, h.marker)
}
