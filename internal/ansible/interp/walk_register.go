package interp

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// register stores a result under the task's name for it, or what its expressions make of it.
// Locals is nil unless the result is that of an item.
func (w *walker) register(t *project.Task, sc *scope, locals *jinja.Dict, result jinja.Mapping) {
	for _, e := range w.registered(t, sc, locals, result) {
		w.changeVars(e)
	}
}

// registered returns the effects of [walker.register].
func (w *walker) registered(t *project.Task, sc *scope, locals *jinja.Dict, result jinja.Mapping) (changes []varChange) {
	set := func(name string, v any) {
		w.run.vars.Mark(name, vars.Output|vars.Result)
		changes = append(changes, func(s vars.State) vars.State { return s.WithSet(name, v) })
	}
	switch cause := sc.unreached(); {
	case t.Register == nil || result == nil:
		return nil
	case t.Register.Kind == value.Mapping:
	case cause != nil && locals == nil: // it may not even be defined
		set(t.Register.Text, *cause)
		return changes
	default:
		set(t.Register.Text, result)
		return changes
	}
	sc = sc.having(result)
	if t.Loop != nil && locals == nil {
		sc.progress, locals = ofWholeLoop(result)
	}
	p := &projections{expressions: *t.Register, values: map[string]any{}}
	sc.projections = p
	p.evaluate = func(expression value.Node) (any, error) { return w.variables(sc, locals).Expression(expression) }
	for _, e := range t.Register.Pairs {
		v, _ := p.get(e.Key)
		set(e.Key, v)
	}
	return changes
}

// projections are the values of a register that is a mapping. They may use each other.
type projections struct {
	expressions value.Node
	evaluate    func(expression value.Node) (any, error)
	values      map[string]any
}

// get reports false for other names. Within its own expression, a name has its earlier value.
func (p *projections) get(name string) (any, bool) {
	if p == nil {
		return nil, false
	}
	expression, ok := p.expressions.Get(name)
	if v, started := p.values[name]; started || !ok {
		return v, ok && v != p
	}
	p.values[name] = p // it is being evaluated
	v, err := p.evaluate(expression)
	if unknown, ok := errors.AsType[jinja.Unknown](err); ok {
		v = unknown
	} else if err != nil {
		v = jinja.Undefined{Reason: err.Error()}
	}
	p.values[name] = v
	return v, true
}

// progress is the variable _task: the current task's result so far.
type progress struct {
	loops   bool
	done    []any         // the results of the earlier items
	current jinja.Mapping // nil until the module has run
	whole   jinja.Mapping // nil until the loop has ended
}

// having returns a copy of the scope in which the module has run.
func (sc *scope) having(result jinja.Mapping) *scope {
	inner := *sc
	inner.progress.current = result
	return &inner
}

// ofWholeLoop returns the progress after a loop, and the variable of its last item.
func ofWholeLoop(result jinja.Mapping) (progress, *jinja.Dict) {
	results, _ := result.Get("results")
	p := progress{loops: true, whole: result}
	p.done, _ = results.([]any)
	if len(p.done) == 0 {
		p.current = result
		return p, nil
	}
	last := p.done[len(p.done)-1].(jinja.Mapping)
	name, _ := last.Get("ansible_loop_var")
	item, _ := last.Get(name)
	return p, jinja.DictOf(name, item)
}

func (p progress) Keys() ([]any, error) {
	switch {
	case !p.loops:
		return []any{"result", "polymorphic_result"}, nil
	case p.current == nil && len(p.done) == 0:
		return []any{"loop_result", "polymorphic_result"}, nil
	}
	return []any{"result", "loop_result", "polymorphic_result"}, nil
}

func (p progress) Get(key any) (any, error) {
	ofLoop := p.loops && (key == "loop_result" || key == "polymorphic_result")
	switch {
	case ofLoop && p.whole != nil:
		return p.whole, nil
	case ofLoop && p.current != nil:
		return jinja.DictOf("results", extend(p.done, any(p.current))), nil
	case ofLoop:
		return jinja.DictOf("results", p.done), nil
	case key != "result" && key != "polymorphic_result":
	case p.current != nil:
		return p.current, nil
	case len(p.done) > 0:
		return p.done[len(p.done)-1], nil
	}
	return jinja.Undefined{}, nil
}
