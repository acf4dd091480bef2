package vars

import "github.com/hrun-dev/hrun/internal/jinja"

// variant has other values for some variables of a [State]. Each lasts until its variable is set again.
// It is immutable, and nil is empty. Other processes do not learn of it.
type variant struct {
	set, facts        *tree[*any] // nil for a value that has ended
	unknown, replaced string      // as in [State]
}

// with returns the variant with what a change does to the variables.
func (v *variant) with(change func(State) State) *variant {
	var next variant
	if v != nil {
		next = *v
	}
	for _, e := range Record(nil, change) {
		switch e.Kind {
		case EditSet:
			next.set = next.set.with(e.Name, &e.Value)
		case EditFacts:
			for name, fact := range e.Value.(*jinja.Dict).All {
				next.facts = next.facts.with(name.(string), &fact)
			}
		case EditUnknownNames:
			next.unknown = e.Name
		case EditUnknownFile:
			next.unknown, next.replaced = e.Name, e.Name
		}
	}
	return &next
}

func (v *variant) withoutSet(name string) *variant {
	if v == nil {
		return nil
	}
	if other, _ := v.set.get(name); other == nil {
		return v
	}
	next := *v
	next.set = next.set.with(name, nil)
	return &next
}

// withoutFacts ends the values of the facts that match.
func (v *variant) withoutFacts(match func(name string) bool) *variant {
	if v == nil {
		return nil
	}
	next := *v
	for _, name := range v.facts.names(nil) {
		if match(name) {
			next.facts = next.facts.with(name, nil)
		}
	}
	return &next
}

// over returns a state with the variant's values, or with a stand-in for each of them unless that is nil.
func (v *variant) over(s State, standIn any) State {
	if v == nil {
		return s
	}
	valueOf := func(other *any) any {
		if standIn != nil {
			return standIn
		}
		return *other
	}
	for _, name := range v.set.names(nil) {
		if other, _ := v.set.get(name); other != nil {
			s.set = s.set.with(name, valueOf(other))
		}
	}
	for _, name := range v.facts.names(nil) {
		if other, _ := v.facts.get(name); other != nil {
			s.facts = s.facts.with(name, valueOf(other))
		}
	}
	if v.replaced != "" {
		s = s.WithUnknownFile(v.replaced)
	}
	if v.unknown != "" {
		s = s.WithUnknownNames(v.unknown)
	}
	return s
}

// variants are those that a state has.
type variants struct {
	present *variant // see [State.WithPresent]
	inRun   *variant // see [State.WithInRun]
}

func (vs variants) withoutSet(name string) variants {
	return variants{present: vs.present.withoutSet(name), inRun: vs.inRun.withoutSet(name)}
}

func (vs variants) withoutFacts(match func(name string) bool) variants {
	return variants{present: vs.present.withoutFacts(match), inRun: vs.inRun.withoutFacts(match)}
}

// varied returns a fresh view in which a function replaces the state of each host.
func (v *View) varied(vary func(State) State) *View {
	other := v.fresh()
	other.state = vary(other.state)
	other.scope.vary = vary
	if earlier := v.scope.vary; earlier != nil {
		other.scope.vary = func(s State) State { return vary(earlier(s)) }
	}
	return other
}
