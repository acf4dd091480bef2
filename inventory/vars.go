package inventory

import (
	"maps"
	"slices"
)

// Vars holds a host's variables by name.
type Vars map[string]Value

// named returns a copy in which each value carries its name, for masking.
func (v Vars) named() Vars {
	named := make(Vars, len(v))
	for name, value := range v {
		value.name = name
		named[name] = value
	}
	return named
}

// Names returns the names of the variables, in ASCII order.
func (v Vars) Names() []string {
	names := slices.AppendSeq(slices.Grow([]string(nil), len(v)), maps.Keys(v))
	slices.Sort(names)
	return names
}
