package binding

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
)

// trials is how often a default must depend on the inventory. By chance, a random one does so in at
// most one trial of four.
const trials = 16

// warnOfDerived reports the defaults in a bound recipe that would differ if WithDefaults had seen the
// variable. It names no value, since that may be secret.
func warnOfDerived(inv *inventory.Inventory, variable string, recipe any, bound reflect.Value, warn func(string)) {
	t := bound.Type()
	if isBuiltIn(t) || !decode.IsGroup(t) {
		return
	}
	without, with := copyOf(recipe), reflect.New(t).Elem()
	_ = inv.Parameters(variable, with.Addr().Interface()) // [Bind] has the errors
	if with.IsZero() {
		return
	}
	overlay(with, without)
	for _, name := range derivedFields(bound, without, with, decode.LedgerOf(inv)) {
		warn(warning.DerivedDefault.Labelf("the default of %s in the recipe %s depends on a parameter from the inventory, which WithDefaults does not see; derive it in Build or On", name, variable))
	}
}

// derivedFields compares the defaults of a recipe without and with the inventory's values. The ledger may be nil.
func derivedFields(bound, without, with reflect.Value, ledger *decode.Ledger) (names []string) {
	defer func() { _ = recover() }() // the method gets values that a run never gives it

	fields, own, used := fieldsOf(with, ""), fieldsOf(without, ""), fieldsOf(bound, "")
	var suspects []int
	for i, f := range fields {
		if f.value.IsZero() && (ledger == nil || !ledger.SetToZero(f.of, f.key)) {
			suspects = append(suspects, i)
		}
		if !own[i].value.IsZero() && isReference(f.value) { // the method could write to what the run uses
			own[i].value.SetZero()
			f.value.SetZero()
		}
	}
	defaults := func(recipe reflect.Value) []field { return fieldsOf(copyOf(Defaults(recipe.Addr().Interface())), "") }
	for trial := 0; trial < trials && len(suspects) > 0; trial++ {
		informed := defaults(with)
		again := defaults(without) // last, so that a default from the clock has changed here too
		suspects = slices.DeleteFunc(suspects, func(i int) bool { return used[i].equals(informed[i]) || !used[i].equals(again[i]) })
	}
	for _, i := range suspects {
		names = append(names, fields[i].name)
	}
	return names
}

func isReference(v reflect.Value) bool {
	return slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface}, v.Kind())
}

// field is a part of a recipe that [overlay] takes whole.
type field struct {
	name  string // in Go, such as "DB.Host"
	value reflect.Value

	of  reflect.Type // its struct
	key string       // its name in the inventory
}

func (f field) equals(other field) bool { return equal(f.value, other.value) }

// fieldsOf lists the fields of a struct, unexported ones too. Values of one type have them in the same order.
func fieldsOf(group reflect.Value, prefix string) (all []field) {
	for f, v := range group.Fields() {
		key, _ := decode.FieldName(f)
		switch {
		case !decode.IsGroup(f.Type):
			all = append(all, field{prefix + f.Name, settable(v), group.Type(), key})
		case !isBuiltIn(f.Type) || !hasDefaults(f.Type):
			all = append(all, fieldsOf(settable(v), prefix+f.Name+".")...)
		}
	}
	return all
}
