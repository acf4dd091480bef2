package binding

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
)

// This file finds the defaults that a recipe declares, but does not get. hrun cannot apply them unasked: a zero may
// be meant, and Build may call WithDefaults itself, to derive one parameter from another.

// warnOfLacking takes a recipe before and after the variable was decoded into it.
func warnOfLacking(inv *inventory.Inventory, variable string, recipe any, made reflect.Value, warn func(string)) {
	ledger := cmp.Or(decode.LedgerOf(inv), &decode.Ledger{})
	names := lackingDefaults(recipe, decode.Parameters(made, nil), ledger)
	warnOfZeros(variable, names, remedy(made.Type(), "pass the result of WithDefaults to cli.Of"), warn)
}

func warnOfZeros(recipe string, parameters []string, outcome string, warn func(string)) {
	if len(parameters) > 0 {
		warn(warning.UnboundParameters.Labelf("the recipe %s has a zero in %s, %s", recipe, strings.Join(parameters, ", "), outcome))
	}
}

// remedy says how a recipe gets its defaults. The advice is for one whose method has the usual signature.
func remedy(t reflect.Type, advice string) string {
	if !hasDefaults(t) {
		advice = fmt.Sprintf("add the method func (%s) WithDefaults() %[1]s", t.Name())
	}
	return "which hrun keeps; unless Build or On applies the default, " + advice
}

// lackingDefaults returns the zero parameters that have a default, unless the inventory has set them to zero.
func lackingDefaults(recipe any, given []decode.Parameter, ledger *decode.Ledger) (names []string) {
	hasDefault := map[string]bool{}
	for _, p := range declaredDefaults(recipe) {
		hasDefault[p.Name] = !p.Value.IsZero()
	}
	var whole []string // a list, a map or a pointer replaces its default
	for _, p := range given {
		switch {
		case slices.ContainsFunc(whole, func(outer string) bool { return isPart(p.Name, outer) }):
		case p.Value.IsZero() && hasDefault[p.Name] && !ledger.SetToZero(p.Of, p.Key):
			names = append(names, p.Name)
		case isReference(p.Value):
			whole = append(whole, p.Name)
		}
	}
	return names
}

func isPart(name, outer string) bool {
	return strings.HasPrefix(name, outer+".") || strings.HasPrefix(name, outer+"[")
}

// declaredDefaults returns the parameters that a recipe's method WithDefaults leads to, whether it returns the recipe,
// a pointer, an embedded struct or nothing. Those of a built-in recipe do not count, since its Build applies them.
func declaredDefaults(recipe any) []decode.Parameter {
	defer func() { _ = recover() }() // the program itself may never call the method with such values

	made := copyOf(recipe)
	method := made.Addr().MethodByName("WithDefaults")
	if !method.IsValid() || method.Type().NumIn() > 0 || !decode.IsGroup(made.Type()) || isBuiltIn(made.Type()) {
		return nil
	}
	detach(made, map[uintptr]bool{}) // the method could write to what the run uses
	results := method.Call(nil)
	if len(results) > 0 && reflect.Indirect(results[0]).Kind() == reflect.Struct {
		made = reflect.Indirect(results[0])
	}
	if isBuiltIn(made.Type()) {
		return nil
	}
	return slices.DeleteFunc(decode.Parameters(made, nil), func(p decode.Parameter) bool { return p.Derived })
}
