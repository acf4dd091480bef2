package interp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
)

// loop is the loop of a task on one host.
type loop struct {
	template call // each item's call starts as a copy of it
	items    []any

	// From loop_control:
	name     string // of the item's variable
	index    string // the name of the index's variable, or ""
	extended bool   // ansible_loop is defined
	full     bool   // ansible_loop has the key allitems

	marks map[string]vars.Marks // see [scope.localMarks]
}

// loop calls the task's module once, or once for each item. Invalid is the error of a keyword.
func (w *walker) loop(t *project.Task, outer, sc *scope, invalid error) *outcome {
	c := call{walker: w, task: t, outer: outer, scope: sc, id: sc.id(), keywordErr: invalid}
	c.newView()
	c.warnOfRecordSetting()
	if t.Loop == nil && invalid == nil {
		c.chooseDelegate()
		return c.execute()
	} else if t.Loop == nil {
		return c.executeInvalid()
	}
	c.view = c.view.WithoutLoginKeywords()
	k := keyword.Evaluator{View: c.view}
	l := &loop{
		template: c, name: cmp.Or(k.Text(t.Loop.Var), "item"), index: k.Text(t.Loop.IndexVar),
		extended: k.Bool(t.Loop.Extended, false), full: k.Bool(t.Loop.ExtendedAllItems, true),
	}
	if c.keywordErr == nil {
		l.items, c.keywordErr = itemsOf(t, c.view)
	}
	c.keywordErr = cmp.Or(c.keywordErr, k.Err)
	if c.keywordErr != nil {
		return c.executeInvalid(l.name, l.index, "ansible_loop")
	}
	l.template.itemMarks = c.view.Marks() | w.run.vars.InferBelow(l.name, l.items, secret.NoEvidence, secret.Guessed, vars.Whole)
	l.marks = withMarks(sc.localMarks, l.template.itemMarks, l.name, "ansible_loop")
	if len(l.items) == 0 {
		w.mode().reportSkip(&c, "the loop has no items")
	}
	o := l.run(w, 0, nil)
	describerOf(w).loop(l, o)
	return o
}

// executeInvalid settles a call that has an early error, and whose loop would define some names. In
// check mode, the error does not count yet if it is unknown whether the task is skipped.
func (c *call) executeInvalid(names ...string) *outcome {
	if isUnknown(c.keywordErr) {
		c.endChain()
	}
	if c.check != nil && !isUnknown(c.keywordErr) {
		k := keyword.Evaluator{View: c.view}
		k.Conditions(c.scope.keywords.When)
		if isUnknown(k.Err) {
			c.keywordErr = k.Err
		}
	}
	if unknown, ok := errors.AsType[jinja.Unknown](c.keywordErr); ok && len(names) > 0 {
		c.locals = &jinja.Dict{}
		for _, name := range names {
			c.locals.Set(name, unknown)
		}
		c.name = c.title()
		c.view = c.variables(c.scope, c.locals)
	}
	return c.execute()
}

func itemsOf(t *project.Task, view *vars.View) ([]any, error) {
	l := t.Loop
	if l.Lookup == "" {
		return view.List(l.Items)
	}
	terms, err := view.Terms(l.Items)
	if err != nil {
		return nil, err
	}
	items, err := view.Lookup(t.Module, l.Lookup, terms)
	if err != nil {
		return nil, l.Items.Place.Errorf("with_%s: %w", l.Lookup, err)
	}
	return items, nil
}

// checkLabel adds a warning to an item's result if its label cannot be evaluated.
func (c *call) checkLabel(result jinja.Mapping) {
	d, complete := result.(*jinja.Dict)
	if c.task.Loop.Label == nil || c.ahead != nil || !complete {
		return
	}
	k := keyword.Evaluator{View: c.variables(c.scope, c.locals)}
	k.Value(c.task.Loop.Label)
	if k.Err != nil && !isUnknown(k.Err) {
		c.warn("the label cannot be shown: " + k.Err.Error())
		d.Set("warnings", c.warnings)
	}
}

// summary returns the result of a whole loop.
func (o *outcome) summary(results []any, failed bool) jinja.Mapping {
	if results == nil {
		return jinja.DictOf("changed", false, "skipped", true, "skipped_reason", "No items in the list", "results", []any{})
	}
	d := jinja.DictOf("results", results, "skipped", o.skipped, "changed", o.changed, "msg", "All items completed")
	if unknown, ok := errors.AsType[jinja.Unknown](o.waits); ok && !o.changed {
		d.Set("changed", unknown)
	}
	if unknown, ok := errors.AsType[jinja.Unknown](o.waits); ok && !slices.ContainsFunc(results, isReached) {
		d.Set("skipped", unknown)
	}
	switch {
	case failed:
		d.Set("failed", true)
		d.Set("msg", "One or more items failed")
	case o.skipped:
		d.Set("msg", "All items skipped")
	default: // check mode: an item may yet fail
		for _, result := range results {
			v, err := result.(jinja.Mapping).Get("failed")
			unknown, ok := v.(jinja.Unknown)
			if ok || errors.As(err, &unknown) {
				d.Set("failed", unknown)
				d.Set("msg", unknown)
			}
		}
	}
	return d
}

// isReached reports whether an item is known not to be skipped.
func isReached(result any) bool {
	skipped, err := result.(jinja.Mapping).Get("skipped")
	return err == nil && skipped != true
}

// locals returns the variables of the i-th item.
func (l *loop) locals(i int) *jinja.Dict {
	d := jinja.DictOf(l.name, l.items[i], "ansible_loop_var", l.name)
	if l.index != "" {
		d.Set(l.index, int64(i))
		d.Set("ansible_index_var", l.index)
	}
	if !l.extended {
		return d
	}
	at := int64(i)
	n := int64(len(l.items))
	more := jinja.DictOf("index", at+1, "index0", at, "revindex", n-at, "revindex0", n-at-1, "first", at == 0, "last", at == n-1, "length", n)
	if l.full {
		more.Set("allitems", l.items)
	}
	if at > 0 {
		more.Set("previtem", l.items[i-1])
	}
	if at < n-1 {
		more.Set("nextitem", l.items[i+1])
	}
	d.Set("ansible_loop", more)
	return d
}

// label adds the variables of the i-th item to its result.
func (l *loop) label(result jinja.Mapping, i int) jinja.Mapping {
	if p, ok := result.(*vars.Partial); ok {
		return &vars.Partial{Dict: withLocals(p.Dict, l.locals(i)), Cause: p.Cause}
	}
	return withLocals(result.(*jinja.Dict), l.locals(i))
}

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

// Playbooks build a list or a mapping with a loop over set_fact:
//
//	set_fact: {names: "{{ names + [item['name']] }}"}
//	loop: "{{ users }}"
//
// Each item has a longer copy, so keeping them all would take memory in proportion to the square of
// the items. A loop therefore drops the copies that no later task can read.

// keptFacts is how many of the latest items keep their facts, for the variable _task.
const keptFacts = 32

var droppedFacts = jinja.Undefined{Reason: "a long loop over set_fact keeps the facts of its earlier items only if it has register"}

// dropOldFacts follows each item. The result of the whole loop is seen only by register and by a rescue.
func (l *loop) dropOldFacts(results []any) {
	c := &l.template
	at := len(results) - 1 - keptFacts
	if at < 0 || c.task.Module != "set_fact" || c.task.Register != nil || c.scope.rescuable {
		return
	}
	old, _ := results[at].(*jinja.Dict)
	if _, has := old.Lookup("ansible_facts"); has {
		results[at] = withLocals(old, jinja.DictOf("ansible_facts", droppedFacts))
	}
}

// appendChanges appends the changes of an item. One replaces the last of the list if it sets the same variables.
func appendChanges(changes, more []varChange) []varChange {
	if n := len(changes); n > 0 && len(more) == 1 {
		overwrites := func(a, b vars.Edit) bool { return a.Kind == vars.EditSet && b.Kind == vars.EditSet && a.Name == b.Name }
		if slices.EqualFunc(vars.Record(nil, changes[n-1]), vars.Record(nil, more[0]), overwrites) {
			changes = changes[:n-1]
		}
	}
	return append(changes, more...)
}

func withoutFacts(result jinja.Mapping) jinja.Mapping {
	d, _ := result.(*jinja.Dict)
	if _, has := d.Lookup("ansible_facts"); !has {
		return result
	}
	d = withLocals(&jinja.Dict{}, d)
	d.Delete("ansible_facts")
	return d
}
