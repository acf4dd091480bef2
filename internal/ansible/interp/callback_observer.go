package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// observation shows one call to the run's observer, which prints as Ansible's callbacks do.
type observation struct {
	call     *call
	observer observe.Observer // nil if the run has none, or the walker only looks ahead
}

func observationOf(c *call) observation {
	return observation{call: c, observer: c.others.observer(c.walker)}
}

// item shows the result of an item of a loop.
func (ob observation) item(o *outcome, result jinja.Mapping) {
	if ob.observer == nil {
		return
	}
	c := ob.call
	r := ob.options()
	r.Label = ob.label()
	if terse, ok := ob.observer.(observe.Terse); ok && terse.Terse() && c.task.Module == "set_fact" && !c.failed {
		result = withoutFacts(result)
	}
	ob.observer.Item(c.host, ob.withOutcome(r, o, result))
}

// retry shows that an attempt has failed, and how many are left.
func (ob observation) retry(left int) {
	if ob.observer != nil {
		ob.observer.Retry(ob.call.host, left)
	}
}

// include shows the name of an included role, or the path of an included file.
func (ob observation) include(name string) {
	if ob.observer == nil {
		return
	}
	i := observe.Include{Name: ob.call.driver.Shown(name)}
	if ob.call.item != nil {
		i.Label = new(ob.label())
	}
	ob.observer.Include(ob.call.host, i)
}

// options returns how the call's result is to be shown.
func (ob observation) options() observe.Result {
	c := ob.call
	k := keyword.Evaluator{View: c.view}
	r := observe.Result{
		Hidden: c.hasNoLog(), Diff: k.Bool(c.scope.keywords.Diff, c.run.options.Diff), Delegate: c.driver.Shown(c.scope.delegate),
		Speaks: c.run.actions[c.task.Module].showsResult,
	}
	for _, args := range c.task.Args {
		if quiet, ok := args.Get("quiet"); ok && c.task.Module == "assert" {
			r.Speaks = !k.Bool(&quiet, false)
		}
		for _, param := range []string{"path", "dest"} {
			if path, ok := args.Get(param); ok && r.Diff && !r.Hidden {
				r.Path = c.driver.Shown(k.Text(&path))
			}
		}
	}
	if r.Hidden && c.item != nil { // an item may name it
		r.Delegate = ""
	}
	return r
}

// withOutcome completes what options has returned.
func (ob observation) withOutcome(r observe.Result, o *outcome, result jinja.Mapping) observe.Result {
	c := ob.call
	r.Skipped = o.skipped
	r.Fails = o.err != nil || o.fatal != nil
	r.Hidden = r.Hidden || o.noLog
	known, _ := result.(*jinja.Dict)
	if p, ok := result.(*vars.Partial); ok {
		known = p.Dict
		r.Skipped = r.Skipped || !o.changed && c.run.modules[c.task.Module].Asks
	}
	if c.run.modules[c.task.Module].Waits && c.driver.Check() {
		r.Skipped = true
	}
	switch {
	case known == nil:
	case r.Hidden:
		r.Values = map[string]any{"changed": o.changed}
	default:
		if c.task.Loop != nil && c.item == nil { // each item has its own no_log
			known = withLocals(&jinja.Dict{}, known)
			known.Delete("results")
		}
		r.Values = observe.Values(known, c.driver.Shown)
		r.Printed = printedValues(c.driver, known, o.printedKey)
	}
	return r
}

// label returns how the call's item is shown.
func (ob observation) label() string {
	c := ob.call
	if c.hasNoLog() {
		return observe.HiddenLabel
	}
	item := *c.item
	k := keyword.Evaluator{View: c.view}
	if c.task.Loop.Label != nil {
		item = k.Value(c.task.Loop.Label)
	}
	label, err := jinja.String(item)
	if err != nil {
		label = err.Error()
	}
	return c.driver.Shown(label)
}

// observedLoop is [walker.loop], between the observer's Start and Result.
func (w *walker) observedLoop(t *project.Task, outer, sc *scope, invalid error) *outcome {
	observer := w.others.observer(w)
	if observer == nil || sc.unreported {
		return w.loop(t, outer, sc, invalid)
	}
	c := &call{walker: w, task: t, scope: sc, view: w.variables(sc, nil)}
	ob := observation{call: c, observer: observer}
	if w.isGoInclude(t) { // the playbook has no such task, so it shows only if it is skipped; a failure has its event
		o := w.loop(t, outer, sc, invalid)
		if o.skipped {
			observer.Start(observe.Task{Host: w.host, ID: sc.below(0).id(), Title: w.driver.Shown(titleOf(t, sc, c.view)), Place: t.Place, Handler: sc.handler})
			observer.Result(w.host, ob.withOutcome(ob.options(), o, o.result))
		}
		return o
	}
	title := titleOf(t, sc, c.view)
	if t.Module == "include_role" && t.Name == "" { // it is named after the role that it includes
		k := keyword.Evaluator{View: c.view}
		title = t.Action + " : " + k.Title(t.Target().Text, t.Place)
	}
	observer.Start(observe.Task{
		Host: w.host, ID: sc.id(), Title: shownTitle(w, t, sc, title), Action: t.Action, Module: t.Module, Place: t.Place, Handler: sc.handler,
		Flushes: t.Module == "meta" && metaAction(t) == "flush_handlers", Define: w.taskDefinition(t, sc),
	})
	if t.Loop == nil && invalid == nil {
		c.chooseDelegate() // only once, because its template may be random
	}
	r := ob.options() // before the task changes the variables
	o := w.loop(t, outer, c.scope, invalid)
	observer.Result(w.host, ob.withOutcome(r, o, o.result))
	return o
}

func (p *Play) observed() observe.Play {
	return observe.Play{
		Number: p.number, Name: p.Name, Tree: p.tree, Tags: p.listedTags, Patterns: p.listedPatterns, GoTasks: p.GoTasks,
		Define: p.definition, Surroundings: p.run.surroundings, Free: p.free,
	}
}

func (p *Play) listedPatterns() (patterns []string) {
	written := p.tree.Hosts
	if written == nil {
		return nil
	}
	k := keyword.Evaluator{View: p.view()}
	for _, n := range append([]value.Node{*written}, written.Items...) {
		switch evaluated, err := k.View.Value(n); {
		case n.Kind == value.List:
		case err != nil:
			patterns = append(patterns, n.Text)
		default:
			items, isList := jinja.List(evaluated)
			if !isList {
				items = []any{evaluated}
			}
			for _, item := range items {
				patterns = append(patterns, k.Print(item))
			}
		}
	}
	return patterns
}

func (p *Play) listedTags(tag value.Node) []string {
	tags := []value.Node{tag}
	written, known := project.TagNames(tags, nil)
	if known {
		return written
	}
	k := keyword.Evaluator{View: p.view()}
	evaluated := k.Tags(tags)
	if k.Err != nil { // it may need a host
		return written
	}
	return evaluated
}

func (r *Run) observeLoad() {
	if o := observe.From(r.options.Context); o != nil {
		o.Load()
	}
}

func (p *Play) observeRead() {
	if o := observe.From(p.run.options.Context); o != nil {
		o.Read(p.observed())
	}
}

// hostsAtStart returns the hosts when the play starts.
func (p *Play) hostsAtStart() ([]inventory.Host, error) {
	hosts, err := p.Hosts()
	if o := observe.From(p.run.options.Context); o != nil && err == nil {
		selected := program.BuildOf(p.run.options.Context).Selects
		o.Play(p.observed(), slices.ContainsFunc(hosts, func(h inventory.Host) bool { return selected(h.Name) }))
	}
	return hosts, err
}

// observeBatch is called before a new batch is added.
func (p *Play) observeBatch() {
	if o := observe.From(p.run.options.Context); o != nil && len(p.batches) > 0 && p.tree.Hosts != nil {
		o.Play(p.observed(), true)
	}
}
