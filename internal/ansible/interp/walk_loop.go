package interp

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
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
