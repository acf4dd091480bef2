package vars

import (
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// declaration is one value of a variable.
type declaration struct {
	node    value.Node
	final   any // replaces the node if isFinal
	isFinal bool
	listed  bool          // in the inventory, or on the command line
	weaker  []declaration // that it is merged with, the strongest first

	// For an [Analysis]:
	entry, layer *value.Entry // in a mapping of the scope, and the first of that mapping
	setter       *Setter      // of the others
	replaced     bool         // by a later task, so that it is not merged either
	last         *lastListed  // nil unless it is an assignment
}

// declared returns the strongest value of a variable.
func (v *View) declared(name string) (d declaration, ok bool) {
	for next := range v.declarations(name) {
		if next.replaced {
			continue
		} else if ok {
			d.weaker = append(d.weaker, next)
		} else {
			d, ok = next, true
			if !v.run.config.Merge {
				break
			}
		}
	}
	return d, ok
}

// declarations yields the values of a variable, the strongest first. This is Ansible's order
// of precedence.
func (v *View) declarations(name string) func(func(declaration) bool) {
	return func(yield func(declaration) bool) {
		layers := func(mappings []value.Node) bool {
			for i := len(mappings) - 1; i >= 0; i-- {
				pairs := mappings[i].Pairs
				for j := len(pairs) - 1; j >= 0; j-- {
					if pairs[j].Key == name && !yield(declaration{node: pairs[j].Value, entry: &pairs[j], layer: &pairs[0]}) {
						return false
					}
				}
			}
			return true
		}
		final := func(got any, ok bool) bool { return !ok || yield(declaration{final: got, isFinal: true}) }
		analyzed := v.run.analysis != nil // it also has the values that a run forgets
		set := func() bool {
			if analyzed {
				return v.assignments(name, AsSet, yield)
			}
			return final(v.state.set.get(name))
		}
		included := func() bool {
			if analyzed {
				return v.assignments(name, AsIncluded, yield)
			}
			in, _ := v.state.included.get(name)
			for ; in != nil; in = in.earlier {
				if !yield(declaration{node: in.node}) {
					return false
				}
			}
			return true
		}
		own, has := v.run.roster.Variable(v.host, name)
		listed := func(extra bool) bool {
			if analyzed {
				return v.listings(name, extra, yield)
			}
			return !has || own.Place.Extra != extra || yield(declaration{node: own, listed: true})
		}
		_ = listed(true) &&
			layers(v.scope.Params) &&
			set() &&
			final(jinja.Unknown{Cause: v.state.replaced}, v.state.replaced != "" && !value.IsConnectionVariable(name)) &&
			included() &&
			layers(v.scope.Play) &&
			(!analyzed || v.assignments(name, AsFact, yield)) &&
			final(v.run.injected(v.state, name)) &&
			listed(false) &&
			layers(v.scope.Defaults)
	}
}

// evaluate returns the value of a declaration.
func (v *View) evaluate(name string, d declaration) (got any, err error) {
	if v.run.analysis != nil {
		if doubts := v.doubts(d); len(doubts) > 0 {
			return nil, jinja.Unknown{Cause: doubts[0].Cause}
		}
	}
	if d.isFinal {
		v.read.data = true
		got, err = known(d.final)
	} else {
		// A program may have its strings from anyone.
		got, err = v.lazy(d.node, naming{name: name, final: d.listed && d.node.Place.File == "", evidence: v.run.evidenceOf(name)})
	}
	for _, weaker := range d.weaker {
		if _, ok := got.(jinja.Mapping); !ok || err != nil {
			break
		}
		var base any
		if base, err = v.evaluate(name, weaker); err == nil {
			got, err = merged(base, got)
		}
	}
	return got, err
}
