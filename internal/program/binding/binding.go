// Package binding gives a recipe its parameters, by the same rules for the command, a program
// and a test. A recipe is a value or a pointer to one.
package binding

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
)

// Bind returns a copy of the recipe whose zero fields are taken from the variable, or else from
// its [Defaults]. The copy is valid even with an error. Warn gets labeled warnings.
func Bind[R any](inv *inventory.Inventory, variable string, recipe R, warn func(string)) (R, error) {
	made := copyOf(Defaults(recipe))
	err := inv.Parameters(variable, made.Addr().Interface())
	overlay(made, copyOf(recipe))
	if err == nil && hasDefaults(made.Type()) {
		warnOfDerived(inv, variable, recipe, made, warn)
	} else if err == nil {
		warnOfLacking(inv, variable, recipe, made, warn)
	}
	return like(recipe, made), err
}

// Override returns a copy of the defaults with the parameters that the variable sets. It does not apply
// WithDefaults, since a zero among the defaults may be meant. Warn gets labeled warnings.
func Override[R any](inv *inventory.Inventory, variable string, defaults R, warn func(string)) (R, error) {
	made := defaults
	var into any = &made
	if reflect.TypeFor[R]().Kind() == reflect.Pointer && isSet(inv, variable) { // otherwise the program keeps its own pointer
		made = like(defaults, copyOf(defaults))
		into = made
	}
	err := inv.Parameters(variable, into)
	if err == nil && any(made) != nil {
		warnOfLacking(inv, variable, defaults, copyOf(made), warn)
	}
	return made, err
}

func isSet(inv *inventory.Inventory, variable string) bool {
	return slices.ContainsFunc(inv.Hosts(), func(h inventory.Host) bool {
		_, set := h.Vars[variable]
		return set
	})
}

// Defaults returns a copy of the recipe whose zero fields are taken from the result of its method
// WithDefaults, if it has one.
func Defaults[R any](recipe R) R {
	made := copyOf(recipe)
	if hasDefaults(made.Type()) {
		made.Set(withDefaults(made))
		clearDerived(made, isBuiltIn(made.Type()))
		overlay(made, copyOf(recipe)) // the method may ignore its receiver
	}
	return like(recipe, made)
}

func withDefaults(v reflect.Value) reflect.Value {
	return v.Addr().MethodByName("WithDefaults").Call(nil)[0]
}

func hasDefaults(t reflect.Type) bool {
	method := reflect.New(t).MethodByName("WithDefaults")
	return method.IsValid() && method.Type() == reflect.FuncOf(nil, []reflect.Type{t}, false)
}

// copyOf returns a settable copy of the recipe, or of what it points to.
func copyOf(recipe any) reflect.Value {
	v, t := reflect.ValueOf(recipe), reflect.TypeOf(recipe)
	if t.Kind() == reflect.Pointer {
		v, t = v.Elem(), t.Elem()
	}
	made := reflect.New(t).Elem()
	if v.IsValid() {
		made.Set(v)
	}
	return made
}

// like is the inverse of [copyOf].
func like[R any](recipe R, made reflect.Value) R {
	if reflect.TypeOf(recipe).Kind() == reflect.Pointer {
		made = made.Addr()
	}
	return made.Interface().(R)
}

// overlay copies the fields that are not zero, unexported ones too. Lists, maps and pointers are
// taken whole, as they are from an inventory.
func overlay(to, from reflect.Value) {
	switch {
	case from.IsZero():
	case decode.IsGroup(from.Type()):
		for i := range from.NumField() {
			overlay(settable(to.Field(i)), settable(from.Field(i)))
		}
	default:
		to.Set(from)
	}
}

func settable(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}
