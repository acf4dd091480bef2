package decode

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"sync"
)

// Ledger records what has been decoded from an inventory, so that a run can tell whether a
// recipe has got its parameters. It is safe for concurrent use.
type Ledger struct {
	mu        sync.Mutex
	types     map[reflect.Type]int
	variables map[string]bool
	zeros     map[fieldID]bool
	bound     map[string][]reflect.Type // see [Ledger.Bound]

	outer *Ledger // see [Ledger.Inner]
}

// Inner returns a ledger that also answers for l, but keeps its own entries from l.
func (l *Ledger) Inner() *Ledger { return &Ledger{outer: l} }

type fieldID struct {
	of  reflect.Type
	key string
}

// NoteReported makes a variable count as decoded, once hrun has warned that it is not.
func (l *Ledger) NoteReported(variable string) { l.note(variable, reflect.TypeFor[any](), nil) }

func (l *Ledger) note(variable string, into reflect.Type, zeros []fieldID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.types == nil {
		l.types, l.variables, l.zeros = map[reflect.Type]int{}, map[string]bool{}, map[fieldID]bool{}
	}
	l.types[into]++
	l.variables[variable] = true
	for _, id := range zeros {
		l.zeros[id] = true
	}
}

// Types returns how often each type was decoded.
func (l *Ledger) Types() map[reflect.Type]int {
	all := map[reflect.Type]int{}
	if l.outer != nil {
		all = l.outer.Types()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for t, n := range l.types {
		all[t] += n
	}
	return all
}

// Has reports whether the variable was decoded.
func (l *Ledger) Has(variable string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.variables[variable] || l.outer != nil && l.outer.Has(variable)
}

// SetToZero reports whether a variable has set a field of a struct to 0, false or the like.
func (l *Ledger) SetToZero(of reflect.Type, key string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.zeros[fieldID{of, key}] || l.outer != nil && l.outer.SetToZero(of, key)
}

// NoteBound tells the outermost ledger that a variable is about to be read for a recipe of a type.
func (l *Ledger) NoteBound(variable string, to reflect.Type) {
	if l.outer != nil {
		l.outer.NoteBound(variable, to)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.bound == nil {
		l.bound = map[string][]reflect.Type{}
	}
	if !slices.Contains(l.bound[variable], to) {
		l.bound[variable] = append(l.bound[variable], to)
	}
}

// Bound returns the types of the recipes for which any build has read a variable.
func (l *Ledger) Bound(variable string) []reflect.Type {
	if l.outer != nil {
		return l.outer.Bound(variable)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.bound[variable])
}

// Hook gives hrun the ledger and the warnings of an exported type that embeds it, without adding to that type's API.
type Hook struct {
	ledger *Ledger
	warn   func(string)
}

// NewHook returns a hook for the ledger, and for a function that takes warnings or is nil.
func NewHook(l *Ledger, warn func(string)) Hook { return Hook{l, warn} }

func (h Hook) hookedWarn(labeled string) {
	if h.warn != nil {
		h.warn(labeled)
	}
}

// WarnOf returns the function that takes the warnings of a value that embeds a [Hook].
func WarnOf(v interface{ hookedWarn(string) }) func(string) { return v.hookedWarn }

func (h Hook) hookedLedger() *Ledger { return h.ledger }

// LedgerOf returns the ledger of a value that embeds a [Hook]. It may be nil.
func LedgerOf(v interface{ hookedLedger() *Ledger }) *Ledger { return v.hookedLedger() }

func (h *Hook) setLedger(l *Ledger) { h.ledger = l }

// SetLedger replaces the ledger of a value that embeds a [Hook].
func SetLedger(v interface{ setLedger(*Ledger) }, l *Ledger) { v.setLedger(l) }

// Parameter is a field that a variable can set.
type Parameter struct {
	Name     string // a path such as "servers[0].port"
	Value    reflect.Value
	Required bool
	Derived  bool // the recipe's Build fits its default to the inventory: it has the tag `hrun:"derived"` or `hrun:"follows"`

	Of  reflect.Type // its struct
	Key string       // its name there
}

// Parameters lists the fields of a value at any depth, except within the skipped types.
func Parameters(v reflect.Value, skipped map[reflect.Type]bool) (all []Parameter) {
	followed := map[uintptr]bool{}
	var visit func(v reflect.Value, name string)
	visit = func(v reflect.Value, name string) {
		switch kind := v.Kind(); {
		case !v.IsValid() || skipped[v.Type()]:
		case kind == reflect.Pointer && !followed[v.Pointer()]:
			followed[v.Pointer()] = true
			visit(v.Elem(), name)
		case kind == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
			for i := range v.Len() {
				visit(v.Index(i), fmt.Sprintf("%s[%d]", name, i))
			}
		case kind == reflect.Map:
			for key, item := range v.Seq2() {
				visit(item, join(name, fmt.Sprint(key)))
			}
		case IsGroup(v.Type()) && !embedsFlat(v.Type()):
			for f, inner := range v.Fields() {
				key, named := FieldName(f)
				if named && !skipped[f.Type] {
					all = append(all, Parameter{join(name, key), inner, IsRequired(f), HasOption(f, "derived") || HasOption(f, "follows"), v.Type(), key})
					visit(inner, join(name, key))
				} else if f.IsExported() && f.Anonymous && yamlName(f) == "" {
					visit(inner, name)
				}
			}
		}
	}
	visit(v, "")
	return all
}

// IsGroup reports whether a type is a struct that is decoded field by field.
func IsGroup(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && !reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}
