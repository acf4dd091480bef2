package interp

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/stable"
)

// handlerRun is one turn of a handler that is due.
type handlerRun struct {
	walker  *walker
	index   int
	handler handler // as it was when its turn came; what notifies it from then on is for the next turn
	at      *scope  // of the flush, with the handler's position
}

// runHandler runs the i-th handler if it is due.
func (w *walker) runHandler(i int, at *scope) error {
	r := handlerRun{walker: w, index: i, handler: w.handlers[i], at: at}
	if !r.handler.due() {
		return nil
	}
	if at.flushing == nil { // a recipe gives each handler its turn
		at.flushing = &flushing{}
	}
	at.flushing.running = i
	w.handlers[i].notifications = notifications{keptPending: r.handler.keptPending}
	if r.handler.script != nil {
		return r.runScript()
	}
	defer warnOfInheritance(w, &r.handler)
	before := w.executed - w.uncounted
	err := r.runTask()
	if role := r.handler.scope.role(); role != nil && r.handler.notified && w.executed-w.uncounted > before {
		w.roles.handled = extend(w.roles.handled, role.Key)
	}
	return err
}

// runTask runs a handler in YAML: for each earlier run whose values differ, and then for this one.
func (r *handlerRun) runTask() error {
	w := r.walker
	h := &r.handler
	carried, covered := h.carryovers(w)
	forThisRun := h.notified || h.maybe != nil && !slices.ContainsFunc(carried, (*carryover).isPlain)
	for n, carry := range carried {
		at := r.at
		if forThisRun || n < len(carried)-1 { // the last of all has the handler's own position
			at = r.at.below(0, n+1)
		}
		if err := r.forEarlierRun(carry, at); err != nil {
			return err
		}
	}
	before := w.executed
	if forThisRun {
		if err := r.forThisRun(); err != nil {
			return err
		}
	}
	for _, carry := range covered {
		carry.worked = true // as far as this run's values ask for
		carry.settle(w, r.index, r.at, w.executed > before)
	}
	return w.handlers.clearRecords(w, r.index, h.notifications)
}

func (r *handlerRun) forEarlierRun(carry *carryover, at *scope) error {
	w := r.walker
	before := w.executed
	if carry.missing == nil {
		t := r.handler.task
		sc := carry.scope.runningAt(at, carry.values)
		sc.carryover = carry
		if carry.conditionWaived {
			t = new(*t)
			t.When = nil
			sc.keywords.When = nil
			carry.task = t
		}
		if err := w.task(t, sc); err != nil {
			return err
		}
	}
	carry.settle(w, r.index, at, w.executed > before)
	return nil
}

func (r *handlerRun) forThisRun() error {
	h := &r.handler
	sc := h.scope.runningAt(r.at, h.inherited)
	if !h.notified {
		sc.notifyUnknown = &program.Waiting{Why: h.maybe}
	}
	_, remove := r.walker.handlers.recordsAfter(r.walker, r.index, h.notifications)
	sc.lastRun = &lastRun{h.task, remove}
	return r.walker.task(h.task, sc)
}

// runningAt returns a copy of a handler's scope for a flush, with some values that may be nil. The handler
// keeps the variables and keywords of its definition, but fails as a task would in the place of the flush.
func (sc *scope) runningAt(flush *scope, values *jinja.Dict) *scope {
	inner := *sc
	inner.position = flush.position
	inner.aligned = flush.aligned
	inner.alignedDepth = flush.alignedDepth
	inner.inFlush = flush.inFlush
	inner.flushing = flush.flushing
	inner.cleansUp = flush.cleansUp
	inner.rescuable = flush.rescuable
	inner.inBlock = flush.inBlock
	inner.carryover = nil
	inner.locals = withLocals(sc.locals, values)
	return &inner
}

// lastRun is the run of a handler after which its records are removed.
type lastRun struct {
	task    *project.Task
	records []program.Record
}

// settledBy implements [program.Ordering.Settles]. The run may be nil.
func (run *lastRun) settledBy(c *call) []program.Record {
	if run == nil || run.task != c.task {
		return nil
	}
	return run.records
}

// removedBy implements [program.Ordering.RemovesRecords]. The call must be all that the handler does, and only
// its exit status may decide whether that has succeeded. The run may be nil.
func (run *lastRun) removedBy(c *call) []program.Record {
	if run == nil || c.run.worker {
		return nil
	}
	isWholeHandler := run.task == c.task && c.task.Loop == nil && len(c.scope.keywords.Notify) == 0
	statusDecides := c.run.modules[c.task.Module].Chains && c.chainCanContinue(true) && !c.readsResult()
	if !isWholeHandler || !statusDecides {
		return nil
	}
	return run.records
}

// handlerTurn identifies a handler in a flush. Its position cannot, since hosts may have included different roles.
type handlerTurn struct {
	pass  []int  // the shared position of the flush, and the number of its pass
	name  string // its marker and its [handler.useKey]
	use   int    // counts the handlers with that name
	depth int    // the length of its shared position
}

// id returns what the hosts have in common of a position within the handler.
func (t *handlerTurn) id(position []int) string {
	return fmt.Sprintf("%v %s #%d %v", t.pass, stable.Quote(t.name), t.use, position[t.depth:])
}

// align puts the turn of the i-th handler in order with those of other hosts: first the play's, then the included ones.
func (h handler) align(at *scope, i int, turn handlerTurn) {
	if h.rank == nil {
		at.alignAt(extend(turn.pass, 0, i))
	} else {
		at.alignAt(slices.Concat(turn.pass, []int{1}, h.rank))
	}
	mayBeReplaced := h.scope.role() != nil && h.task.Name != "" && !jinja.IsTemplate(h.task.Name)
	if h.scope.includes > 0 || mayBeReplaced {
		turn.depth = len(at.aligned)
		at.inFlush = &turn
	}
}

// flushing is the state of one flush. It has handlers by their indexes.
type flushing struct {
	running    int
	unreadable []int // see [call.mayNotifyAny]
}

// maxPasses is how often handlers may notify earlier ones in one flush.
const maxPasses = 100

// flush runs the notified handlers in the order of their definition. The last flush of a
// whole play also runs those that an earlier run has left pending.
func (w *walker) flush(sc *scope, last bool) error {
	w.endChain() // only the real walk knows what earlier runs have left pending
	if last && len(w.filter.Tags)+len(w.filter.SkipTags) == 0 && w.run.options.StartAt == "" {
		w.addGoHandlerNames()
		for i := range w.handlers {
			if h := w.handlers[i]; !h.isStandIn() && !h.isCondition() {
				w.handlers.claim(w, i)
			}
		}
	}
	w.handlers.handOver(w)
	defer w.pushContinuation(func(a *walker) error { return a.flush(sc, false) })()
	var ran handlerSet
	state := &flushing{}
	for pass := 1; slices.ContainsFunc(w.handlers, handler.due); pass++ {
		if pass > maxPasses {
			return errors.New("the handlers keep notifying each other")
		}
		uses := map[string]int{}
		for n, i := range w.handlers.inOrder() {
			h := w.handlers[i]
			name := h.marker + h.useKey(w)
			uses[name]++
			at := sc.below(pass, n+1)
			at.flushing = state
			if w.inRecipe == nil && (h.due() || h.isStandIn()) {
				h.align(at, i, handlerTurn{pass: extend(sc.sharedPosition(), pass), name: name, use: uses[name]})
			}
			if h.due() && h.use != nil {
				ran = append(ran, h)
			}
			if err := w.runInPlace(i, at); err != nil {
				return err
			}
		}
		if pass >= min(len(w.handlers), maxPasses) { // a longer chain is a circle, which real results may well end
			w.handlers.dropDoubts()
		}
	}
	warnOfOtherChoices(w, ran)
	warnOfRivals(w, sc, ran)
	if last {
		return w.handlers.dropWithdrawn(w)
	}
	return nil
}

// dropDoubts takes back the notifications that a check is not sure of. A flush does not run conditions, so they keep theirs.
func (hs handlerSet) dropDoubts() {
	for i, h := range hs {
		if h.due() {
			hs[i].maybe = nil
		}
	}
}
