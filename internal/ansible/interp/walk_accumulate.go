package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
)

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
