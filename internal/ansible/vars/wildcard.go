package vars

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// Rank is the precedence of the variables that a task defines.
type Rank int

// The ranks, the weakest first.
const (
	AsFact     Rank = iota // from a module's ansible_facts
	AsIncluded             // from include_vars
	AsSet                  // from set_fact and register
)

// wildcard is a task of an [Analysis] that may have defined any variable.
type wildcard struct {
	declaration
	after int // the number of the last assignment before it
}

// WithAnyName says that the state's setter may define any variable. Cause is what that depends on.
func (s State) WithAnyName(rank Rank, cause string) State {
	return s.withLedger(func(l *ledger) {
		doubt := Doubt{Guard: &Guard{Text: "it sets this variable", Place: l.setter.Place}, Cause: cause}
		setter := &Setter{Level: l.setter.Level, Place: l.setter.Place, Doubts: append(slices.Clip(l.setter.Doubts), doubt), AnyName: true}
		l.wildcards[rank] = &wildcard{declaration{final: jinja.Unknown{Cause: cause}, isFinal: true, setter: setter}, l.assignments}
	})
}

// wildcardFor returns the latest task that may have defined a variable at a rank, or nil.
func (v *View) wildcardFor(name string, rank Rank) *wildcard {
	w := v.state.ledger().wildcards[rank]
	if w == nil || jinja.IsFunction(name) || name == "ansible_managed" {
		return nil
	}
	if rank == AsFact && (v.run.config.Playbook.NoInjectedFacts || v.run.isSetting(name)) {
		return nil
	}
	return w
}

// assignments yields what tasks have assigned to a variable in an [Analysis], the latest first.
func (v *View) assignments(name string, rank Rank, yield func(declaration) bool) bool {
	var next *assignment
	switch l := v.state.ledger(); rank {
	case AsSet:
		next, _ = l.set.get(name)
	case AsIncluded:
		next, _ = l.included.get(name)
	}
	w := v.wildcardFor(name, rank)
	replaced := false
	for next != nil || w != nil {
		var d declaration
		if w != nil && (next == nil || next.number <= w.after) {
			d = w.declaration
			w = nil
		} else {
			d = next.declaration
			next = next.earlier
		}
		d.replaced = replaced
		if !yield(d) {
			return false
		}
		replaced = replaced || !d.mayMerge()
	}
	return true
}
