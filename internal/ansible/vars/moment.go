package vars

import (
	"sync"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Moment is the state of a run before a task. As in Ansible, all hosts and all items of a loop judge the
// task by that, whichever is first. It keeps only what the task changes. The zero value has kept nothing,
// and nil stands for the present. It is safe for concurrent use.
type Moment struct {
	mu        sync.Mutex
	states    map[string]State
	inventory roster.Roster[inventory.Host]
}

// KeepState has to precede each change of a host's variables.
func (r *Run) KeepState(m *Moment, host string) {
	if m == nil {
		return
	}
	s := r.State(host)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.states == nil {
		m.states = map[string]State{}
	}
	if _, kept := m.states[host]; !kept {
		m.states[host] = s
	}
}

// KeepInventory has to precede a task that adds hosts or groups.
func (r *Run) KeepInventory(m *Moment) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.inventory == nil {
		m.inventory = r.roster.Snapshot()
	}
}

// StateAt is like [Run.State], at a moment.
func (r *Run) StateAt(m *Moment, host string) State {
	s := r.State(host) // first, since a change that it includes is then sure to be kept
	if m == nil {
		return s
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if before, kept := m.states[host]; kept {
		return before
	}
	return s
}

func (r *Run) rosterAt(m *Moment) roster.Roster[inventory.Host] {
	if m == nil {
		return r.roster
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.inventory == nil {
		return r.roster
	}
	return m.inventory
}

// ViewAt is like [Run.View], with the groups and variables that the host has at a moment.
func (r *Run) ViewAt(m *Moment, host string, st State, sc Scope) *View {
	v := r.View(host, st, sc)
	if then := r.rosterAt(m); then != r.roster {
		v.host, _ = then.Host(host)
	}
	return v
}

// moment returns when the task sees the inventory and other hosts.
func (e *evaluation) moment() *Moment {
	if t, ok := e.root.scope.Magic.(Task); ok {
		return t.Moment()
	}
	return nil
}

func (e *evaluation) roster() roster.Roster[inventory.Host] {
	return e.root.scope.Frozen.roster(e.run.rosterAt(e.moment()))
}

// Reverted returns the state with the variables that the edits define as they are in an earlier one.
func (s State) Reverted(earlier State, edits []Edit) State {
	for _, e := range edits {
		switch e.Kind {
		case EditSet:
			s.set = s.set.reverted(earlier.set, e.Name)
		case EditFacts:
			for key := range e.Value.(*jinja.Dict).All {
				name, _ := key.(string)
				s.facts = s.facts.reverted(earlier.facts, name)
			}
		case EditIncluded:
			for _, pair := range e.Value.(value.Node).Pairs {
				s.included = s.included.reverted(earlier.included, pair.Key)
			}
		}
	}
	return s
}
