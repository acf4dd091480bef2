package inventory

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/sshargs"
	"github.com/hrun-dev/hrun/internal/value"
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

// Value is a variable's value and its source. Encrypted values and those with
// password-like names print as "(secret)". Templates are kept as they are written; see
// [Host.Evaluate].
type Value struct {
	Source string // file:line; "-e" for an extra variable; "" if it was set by a program

	name       string
	node       value.Node
	owner      *owner // nil if a program set it
	overridden *Value // the next weaker value, if any

	unmerged *value.Node `definition:"-"` // what the node was before hash_behaviour = merge, or nil
}

// NewValue converts a Go value, so that a program can set variables. Its strings may come
// from anyone, so templates in them are never evaluated, and fail when they are used.
func NewValue(v any) (Value, error) {
	n, err := value.FromGo(v)
	if err != nil {
		return Value{}, fmt.Errorf("value of type %T: %w", v, err)
	}
	return Value{node: n}, nil
}

func newValue(name string, n value.Node) Value {
	return Value{Source: n.Place.String(), name: name, node: n}
}

// origin describes the source, including a dotted -e that has changed a part.
func (v Value) origin() string {
	source := cmp.Or(v.Source, "the program")
	if i := slices.IndexFunc(v.node.Pairs, func(e value.Entry) bool { return e.Place.Extra }); i >= 0 && !v.node.Place.Extra {
		return source + " and " + v.node.Pairs[i].Place.String()
	}
	return source
}

// YAML returns the value as YAML: a scalar or an empty collection is one line
// without a newline at its end, anything else a block.
func (v Value) YAML() string {
	v.use()
	return v.node.YAML(v.name)
}

// variable names the value for errors in ssh arguments.
func (v Value) variable() sshargs.Variable {
	return sshargs.Variable{Name: v.name, Place: v.node.Place}
}

// String is the same as YAML.
func (v Value) String() string { return v.YAML() }

// GoString is the same as YAML.
func (v Value) GoString() string { return v.YAML() }

// MarshalJSON returns the value as JSON, with sorted keys.
func (v Value) MarshalJSON() ([]byte, error) {
	v.use()
	return json.Marshal(v.node.Plain(v.name, true))
}
