package binding

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
)

// Audit finds the parameters that a recipe lacks because a program has not bound it. It spans the
// recipe's build, since a recipe may decode its parameters itself.
type Audit struct {
	inv    *inventory.Inventory
	ledger *decode.Ledger
	before map[reflect.Type]int
}

// StartAudit is called before the recipe is built.
func StartAudit(ctx context.Context, inv *inventory.Inventory) *Audit {
	ledger := ledgerOfBuild(ctx, inv)
	return &Audit{inv: inv, ledger: ledger, before: ledger.Types()}
}

// Finish returns an error for each required parameter that is missing, and warnings of variables
// that the recipe has not got and of zeros that may be unintended. Name is as in the recipe's errors.
func (a *Audit) Finish(name string, recipe any) (warnings []string, err error) {
	given := decode.Parameters(reflect.ValueOf(recipe), a.decoded())
	if len(given) == 0 {
		return nil, nil
	}
	t := copyOf(recipe).Type()
	names := variableNames(name, recipe, t)
	unbound := a.unbound(names, recipe, given)
	advice := bindAdvice(slices.Concat(unbound, names)[0])
	for _, variable := range unbound {
		warnings = append(warnings, unboundWarning(variable, name, advice))
	}
	missing, doubtful := a.missing(given)
	if len(unbound) > 0 { // that is where they were to come from
		missing, doubtful = append(missing, doubtful...), nil
	}
	warn := func(text string) { warnings = append(warnings, text) }
	warnOfZeros(name, lackingDefaults(recipe, given, a.ledger), remedy(t, advice), warn)
	warnOfZeros(name, doubtful, "which is required; unless you mean 0, set the field, or "+advice, warn)
	for _, parameter := range missing {
		err = errors.Join(err, fmt.Errorf("parameter %s: %w; set the field, or %s", parameter, inventory.ErrRequired, advice))
	}
	return warnings, err
}

func bindAdvice(variable string) string {
	return fmt.Sprintf("pass the recipe through recipes.Bind(%q, ...)", variable)
}

func unboundWarning(variable, recipe, advice string) string {
	return warning.UnboundParameters.Labelf("the inventory sets %s, but the recipe %s has not got those parameters; %s", variable, recipe, advice)
}

// FinishBound is like [Audit.Finish] for a recipe as it was passed to [Bind]. It checks the lists, maps and
// pointers that the program has set, since those are not decoded.
func (a *Audit) FinishBound(variable string, recipe any) (warnings []string, err error) {
	given := copyOf(recipe)
	skipped := a.decoded()
	delete(skipped, given.Type()) // a concurrent run may have decoded it
	missing, doubtful := a.missing(withinReferences(decode.Parameters(given, skipped)))
	warn := func(text string) { warnings = append(warnings, text) }
	warnOfZeros(variable, doubtful, "which is required; unless you mean 0, set the field", warn)
	cause := fmt.Errorf("%w; set the field, since a list, a map or a pointer of the program is taken whole", inventory.ErrRequired)
	for _, name := range missing {
		err = errors.Join(err, &inventory.ParameterError{Variable: variable, Name: name, Cause: cause})
	}
	return warnings, err
}

// decoded reports for each type whether it has been decoded since the audit began.
func (a *Audit) decoded() map[reflect.Type]bool {
	decoded := map[reflect.Type]bool{}
	for t, n := range a.ledger.Types() {
		decoded[t] = n > a.before[t]
	}
	return decoded
}

// withinReferences returns the parameters that are part of a list, a map or a pointer.
func withinReferences(all []decode.Parameter) (within []decode.Parameter) {
	var outer string // its parts follow it
	for _, p := range all {
		switch {
		case outer != "" && isPart(p.Name, outer):
			within = append(within, p)
		case isReference(p.Value):
			outer = p.Name
		}
	}
	return within
}

// variableNames returns the variables that may be meant for a recipe, the most likely first.
func variableNames(name string, recipe any, t reflect.Type) []string {
	if r, ok := recipe.(Cluster); ok {
		return []string{r.Variable()}
	}
	if !strings.Contains(name, ".") {
		return []string{name, path.Base(t.PkgPath())}
	}
	return usualNames(t)
}

// usualNames returns the variables that are named after a type and after its package.
func usualNames(t reflect.Type) []string {
	ofType, _ := decode.FieldName(reflect.StructField{Name: t.Name()})
	return []string{ofType, path.Base(t.PkgPath())}
}

// unbound returns the variables that nothing has read for a recipe, and that have one of
// the names or else consist of its parameters.
func (a *Audit) unbound(names []string, recipe any, parameters []decode.Parameter) (found []string) {
	if slices.ContainsFunc(names, a.ledger.Has) {
		return nil
	}
	unused, seen := a.inv.Unused(), map[string]bool{}
	for _, h := range a.inv.Hosts() {
		for name, v := range h.Vars {
			isFirst := !seen[name]
			seen[name] = true
			// Unused leaves out what a program has set.
			if (v.Source == "" || isFirst && a.onlySeemsUsed(name, names, recipe)) && !a.ledger.Has(name) {
				unused[name] = v
			}
		}
	}
	if i := slices.IndexFunc(names, func(name string) bool { _, is := unused[name]; return is }); i >= 0 {
		return names[i : i+1]
	}
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		if a.fills(unused[name], parameters) {
			found = append(found, name)
		}
	}
	return found
}

// onlySeemsUsed reports whether hrun has read a variable without giving it to the recipe: for another run, or for
// a cluster's search for conflicts.
func (a *Audit) onlySeemsUsed(variable string, names []string, recipe any) bool {
	t := copyOf(recipe).Type()
	isCluster := isBuiltIn(t) && t.Implements(reflect.TypeFor[Cluster]())
	if isCluster && slices.Contains(names, variable) {
		return lacksParameters(a.inv, variable, recipe)
	}
	return slices.Contains(a.ledger.Bound(variable), t)
}

// WarnOfMisspelled reports a variable that looks like a misspelling of the recipe's type or package name. It only
// does so if the inventory sets that name, and not the variable.
func WarnOfMisspelled(inv *inventory.Inventory, variable string, recipe any, warn func(string)) {
	usual := inventory.Nearest(variable, usualNames(copyOf(recipe).Type()))
	isInstance := strings.HasPrefix(variable, usual)
	if usual != "" && !isInstance && !isSet(inv, variable) && isSet(inv, usual) {
		warn(warning.UnboundParameters.Labelf("the inventory sets %s, but the recipe is bound to %s, which is not set", usual, variable))
	}
}

// fills reports whether a value is a mapping of nothing but parameters, of which one was not set.
func (a *Audit) fills(v inventory.Value, parameters []decode.Parameter) (fills bool) {
	var mapping map[string]any
	text, _ := json.Marshal(v)
	_ = json.Unmarshal(text, &mapping) // any other value has no keys
	for key := range mapping {
		i := slices.IndexFunc(parameters, func(p decode.Parameter) bool { return p.Name == key })
		if i < 0 {
			return false
		}
		fills = fills || parameters[i].Value.IsZero()
	}
	return fills
}
