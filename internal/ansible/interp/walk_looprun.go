package interp

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// loopRun is one pass through the items of a loop. The real walk makes one from the first item; a
// lookahead that starts within the loop makes its own, from the item after the current one.
type loopRun struct {
	*loop
	walker   *walker
	notifier *loopNotifier

	current int   // the index of the item that is running
	results []any // of the items before it
	all     *outcome
	failed  bool // an item has failed, even if that is ignored

	pauseErr error // of the current item's pause
	breakErr error // of break_when, or of the pause before it; it fails the next item

	// The latest item of a set_fact. Only its result is searched for secrets in full; see [searchedParts].
	lastSet    *call
	lastResult *jinja.Dict
}

// run does the items from the i-th on, after those that have the results.
func (l *loop) run(w *walker, i int, results []any) *outcome {
	r := &loopRun{
		loop: l, walker: w, notifier: w.notifierOf(l.template.scope),
		current: i, results: results, all: &outcome{skipped: true},
	}
	defer w.pushContinuation(r.speculateRest)()
	for ; r.current < len(l.items); r.current++ {
		c := r.newCall()
		o := r.runItem(c)
		if o.fatal != nil {
			return o
		}
		result := r.add(c, o)
		if unmet.Is(o.err) || c.scope.carryover.endsLoop(c, o) || r.breaks(c, result) {
			break
		}
	}
	if r.lastSet != nil && w.ahead == nil {
		inferResult(r.lastSet, r.lastResult, r.lastSet.hasNoLog(), vars.Whole)
	}
	r.all.result = r.all.summary(slices.Clip(r.results), r.failed)
	r.notifier.finish(w, r.all, r.failed)
	return r.all
}

// speculateRest takes a lookahead through the items after the current one, and to the end of the task.
func (r *loopRun) speculateRest(a *walker) error {
	t := r.template.task
	current := &vars.Partial{Dict: jinja.DictOf("changed", false), Cause: t.Name}
	if a.ahead.certain { // then nothing may be guessed
		current.Delete("changed")
	}
	o := r.loop.run(a, r.current+1, extend(r.results, any(r.label(current, r.current))))
	if r.failed || r.notifier.missing || o.fatal != nil {
		a.endChain()
	} else if a.ahead.certain { // the outcome lacks the earlier items
		o.result = unknownResult(t)
	}
	return a.conclude(t, r.template.scope, o)
}

// newCall returns the call of the current item.
func (r *loopRun) newCall() *call {
	c := r.template
	c.walker = r.walker
	c.index = r.current
	c.id = fmt.Sprintf("%s[%d]", c.id, r.current)
	c.item = &r.items[r.current]
	c.locals = r.locals(r.current)
	c.scope = new(*c.scope)
	c.scope.progress = progress{loops: true, done: slices.Clip(r.results)}
	c.scope.localMarks = r.marks
	c.newView()
	c.chooseDelegate()
	return &c
}

// runItem executes the call of the current item, after the pause of loop_control.
func (r *loopRun) runItem(c *call) *outcome {
	if c.hasChainLimit(betweenItems) {
		c.endChain()
	}
	k := keyword.Evaluator{View: c.view}
	if pause := k.Seconds(c.task.Loop.Pause, 0); pause > 0 && r.current > 0 {
		if _, err := c.sleep(pause, "pausing between items"); err != nil {
			return &outcome{fatal: err}
		}
	}
	c.keywordErr = cmp.Or(k.Err, r.breakErr)
	r.pauseErr = k.Err
	return c.execute()
}

// add adds the outcome of the current item to that of the loop, and returns the item's result. Later
// items see that under the name of register.
func (r *loopRun) add(c *call, o *outcome) jinja.Mapping {
	t := r.template.task
	if d, complete := o.result.(*jinja.Dict); complete && t.Module == "set_fact" && !o.skipped {
		r.lastSet = c
		r.lastResult = d
	}
	result := r.label(o.result, r.current)
	observationOf(c).item(o, result)
	r.walker.register(t, c.scope, c.locals, result)
	c.checkLabel(result)
	r.notifier.add(c, o)
	r.results = append(r.results, result)
	r.failed = r.failed || c.failed
	r.dropOldFacts(r.results)

	all := r.all
	all.changed = all.changed || o.changed
	all.skipped = all.skipped && o.skipped
	all.err = gravest(all.err, o.err)
	all.waits = cmp.Or(all.waits, o.waits)
	all.varChanges = appendChanges(all.varChanges, o.varChanges)
	all.inclusions = append(all.inclusions, o.inclusions...)
	all.followUps = append(all.followUps, o.followUps...)
	return result
}

// breaks reports whether break_when ends the loop after an item.
func (r *loopRun) breaks(c *call, result jinja.Mapping) bool {
	conditions := r.template.task.Loop.BreakWhen
	if len(conditions) == 0 {
		return false
	}
	k := keyword.Evaluator{View: r.walker.variables(c.scope.having(result), c.locals), Err: r.pauseErr}
	holds, _ := k.Conditions(conditions)
	hasFailedItem := r.breakErr != nil && !isUnknown(r.breakErr)
	r.breakErr = cmp.Or(r.breakErr, k.Err)
	return holds || hasFailedItem
}
