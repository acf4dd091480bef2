package vars

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

// ledger is what a [State] has only in an [Analysis]. It is immutable.
type ledger struct {
	setter  *Setter  // of the next change
	assumed []*Guard // of the current task, which hold wherever it runs

	loops map[string]*Setter // of the variables in [Scope.Locals]

	set, included *tree[*assignment]
	assignments   int                  // how many there have been
	wildcards     [AsSet + 1]*wildcard // the latest of each rank
	facts         string               // what the facts depend on; empty if none have been gathered
	joins         []regrouping         // the groups that the host may have joined
	groups        []prospect           // the variables of those that have any
}

// assignment is a value from a task, before the earlier ones.
type assignment struct {
	declaration
	earlier *assignment
	number  int // among all assignments
}

// prospect is a group that the host may have joined.
type prospect struct {
	variables value.Layer
	setter    *Setter
}

func (s State) ledger() ledger {
	if s.analyzed == nil {
		return ledger{}
	}
	return *s.analyzed
}

func (s State) withLedger(change func(*ledger)) State {
	l := s.ledger()
	change(&l)
	s.analyzed = &l
	return s
}

// By names the setter of the changes that follow.
func (s State) By(o *Setter) State { return s.withLedger(func(l *ledger) { l.setter = o }) }

// Assuming returns the state for a task that only runs if the guards hold. What earlier tasks
// have set under the same guards is certain there. Loops says what sets the variables in [Scope.Locals].
func (s State) Assuming(guards []*Guard, loops map[string]*Setter) State {
	return s.withLedger(func(l *ledger) { l.assumed, l.loops = guards, loops })
}

// WithUnknownFacts stands for gathering facts.
func (s State) WithUnknownFacts(cause string) State {
	return s.withLedger(func(l *ledger) { l.facts = cause })
}

// WithUnknownGroups says that the host may have joined groups whose names match a pattern of [path.Match].
func (s State) WithUnknownGroups(pattern, cause string) State {
	return s.withLedger(func(l *ledger) { l.joins = append(slices.Clip(l.joins), regrouping{pattern, cause}) })
}

// WithGroup adds the variables of a group that the host may have joined.
func (s State) WithGroup(variables value.Layer) State {
	return s.withLedger(func(l *ledger) { l.groups = append(slices.Clip(l.groups), prospect{variables, l.setter}) })
}

func (l ledger) withSet(name string, v any) *ledger {
	earlier, _ := l.set.get(name)
	l.assignments++
	l.set = l.set.with(name, &assignment{declaration{final: v, isFinal: true, setter: l.setter, last: &lastListed{}}, earlier, l.assignments})
	return &l
}

func (l ledger) withIncluded(mapping value.Node) *ledger {
	l.assignments++
	for i, e := range mapping.Pairs {
		earlier, _ := l.included.get(e.Key)
		l.included = l.included.with(e.Key, &assignment{declaration{node: e.Value, entry: &mapping.Pairs[i], setter: l.setter, last: &lastListed{}}, earlier, l.assignments})
	}
	return &l
}

// mayMerge reports whether an earlier value of the same rank can still count.
func (d declaration) mayMerge() bool { return !d.isFinal && d.node.Kind == value.Mapping }

// listings yields the values from -e, or else those of the inventory. A group that the host may
// have joined is taken to be stronger than its others.
func (v *View) listings(name string, extra bool, yield func(declaration) bool) bool {
	var own, ofGroups []declaration
	for _, d := range v.run.roster.Definitions(v.host, name) {
		next := declaration{node: d.Node, listed: true, setter: &Setter{Level: "host vars"}}
		switch {
		case d.Node.Place.Extra != extra:
		case d.Node.Place.File == "" && v.run.analysis.added[v.host.Name] != nil:
			next.setter = v.run.analysis.added[v.host.Name]
			own = append(own, next)
		case d.Group != "" && !extra:
			next.setter.Level = "group vars"
			ofGroups = append(ofGroups, next)
		default:
			own = append(own, next)
		}
	}
	for _, g := range slices.Backward(v.state.ledger().groups) {
		if n, ok := g.variables.Get(name); ok && !extra {
			own = append(own, declaration{node: n, listed: true, setter: g.setter})
		}
	}
	for _, d := range append(own, ofGroups...) {
		if !yield(d) {
			return false
		}
	}
	return true
}

// setterOf returns the setter of a declaration, or nil.
func (v *View) setterOf(d declaration) *Setter {
	if d.layer != nil {
		return v.run.analysis.layers[d.layer].setter
	}
	return d.setter
}

// doubts returns why a declaration may not exist where the view's task runs.
func (v *View) doubts(d declaration) []Doubt { return v.openDoubts(v.setterOf(d)) }

// openDoubts returns the doubts of a setter that the view's task does not settle. The setter may be nil.
func (v *View) openDoubts(o *Setter) []Doubt {
	if o == nil {
		return nil
	}
	l := v.state.analyzed
	isSettled := func(d Doubt) bool { return d.Holds || l != nil && slices.Contains(l.assumed, d.Guard) }
	if !slices.ContainsFunc(o.Doubts, isSettled) {
		return slices.Clip(o.Doubts)
	}
	var open []Doubt
	for _, d := range o.Doubts {
		if !isSettled(d) {
			open = append(open, d)
		}
	}
	return open
}
