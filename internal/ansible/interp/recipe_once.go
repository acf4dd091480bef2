package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/lockstep"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/value"
)

// Hosts meet at the nth use of a line of Go code. If that is in a loop over a map, each has another item there.
// The leader still runs every item once, so only the use of its result is an error.

// turns is the steps that one line of Go code has given a host.
type turns struct {
	data    []any
	swapped map[*turns][]int // by a leader's
}

// turn is one of them. It is zero for other tasks.
type turn struct {
	of    *turns
	index int
}

// addTurn takes what tells a step from the others of its line.
func addTurn[K comparable](all map[K]*turns, line K, data any) turn {
	if all[line] == nil {
		all[line] = &turns{swapped: map[*turns][]int{}}
	}
	all[line].data = append(all[line].data, data)
	return turn{all[line], len(all[line].data) - 1}
}

func callData(s *program.Step) any {
	if s.Flow == nil || s.Flow.Call == nil {
		return nil
	}
	return s.Flow.Call.Data
}

func (sc *scope) turn() turn {
	switch {
	case len(sc.steps) > 0:
		return sc.steps[len(sc.steps)-1].turn
	case sc.single != nil:
		return sc.single.turn
	}
	return turn{}
}

func (t *turns) contents() (all []stepid.Content) {
	for _, data := range t.data {
		all = append(all, stepid.Of(data))
	}
	return all
}

// hasOtherItem reports whether the leader's turn is one that this host has earlier or later.
func (t turn) hasOtherItem(leader turn) bool {
	if t.of == nil || leader.of == nil || t.of == leader.of {
		return false
	}
	if _, known := t.of.swapped[leader.of]; !known {
		t.of.swapped[leader.of] = stepid.Swapped(leader.of.contents(), t.of.contents())
	}
	return slices.Contains(t.of.swapped[leader.of], t.index)
}

// roleLine is a line of a Go role at one position of its play.
type roleLine struct {
	position string
	place    value.Place
}

// warnOfTaskOrder compares the tasks in YAML of a Go role with those of the other hosts.
func (c *call) warnOfTaskOrder(t *translator) {
	if c.free || c.ahead != nil || !c.hasOtherHosts() {
		return
	}
	var list []lockstep.Task[roleLine]
	for s := range program.Walk(t.work.Steps...) {
		if s.Kind == program.Stream && !t.work.YAML(s).Output { // in a recipe, hosts do not wait for a Call either
			list = append(list, lockstep.Task[roleLine]{Line: roleLine{t.at, t.work.Place(s)}, Data: callData(s)})
		}
	}
	if conflict, found := c.batch.orders.Add(c.host, list); found {
		place := conflict.Line.place
		place.File = c.run.Loader.Shown(place.File)
		c.notice(conflict.Warning(place.String()))
	}
}

// withholdItem makes the result of a task, and the variables that it has set, fail when they are read.
func (w *walker) withholdItem(t *project.Task, o *outcome) {
	mixed := otherItem{t.Place.Errorf("the task runs once, but its host had another item of the loop at that point; give all hosts the same items in the same order, and sort the keys of a map")}
	facts, _ := o.result.Get("ansible_facts")
	if set, ok := facts.(*jinja.Dict); ok {
		for key := range set.All {
			if name, ok := key.(string); ok {
				w.changeVars(func(s vars.State) vars.State { return s.WithSet(name, mixed) })
			}
		}
	}
	o.result = mixed
}

// otherItem is a [jinja.Mapping] that cannot be read.
type otherItem struct{ err error }

func (o otherItem) Keys() ([]any, error) { return nil, o.err }
func (o otherItem) Get(any) (any, error) { return nil, o.err }
