package vars

import (
	"iter"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Up to 2.18, the result of a template went through text, and other values did not. Only such a
// result may be taken for what it was then, so views remember them; see [jinja.Rereadable].

// printout is the result of a template in a variable, or else in an argument.
type printout struct {
	variable string
	value    any
}

// borrowed is the value of a printout for a collection, whose parts may be those of any variable.
type borrowed struct{}

// keeper names a final value, which outlives the view that has computed it.
type keeper struct {
	host, variable string // the variable is empty for the items of loops
	ahead          bool   // a walk ahead must not change what the real one sees
}

// notePrinted remembers the result of a template.
func (v *View) notePrinted(variable, template string, got any) {
	_, isList := jinja.List(got)
	_, isMapping := got.(jinja.Mapping)
	_, isText := got.(string)
	switch {
	case isList || isMapping:
		got = borrowed{}
	case !jinja.Rereadable(got):
		return
	case !isText:
		if name := jinja.Reference(template); name != "" && !v.isPrinted(name, got) { // {{ name }} kept its type
			return
		}
	}
	if v.printed == nil {
		v.printed = map[printout]bool{}
	}
	v.printed[printout{variable, got}], v.printed[printout{anyVariable, got}] = true, true
}

// anyVariable is the variable of a printout that is looked up by its value alone.
const anyVariable = "*"

// keepPrinted remembers which parts of a final value, that of a node, are results of templates. The
// value may become that of a fact, or the items of a loop.
func (v *View) keepPrinted(variable string, n value.Node, final any) {
	key := keeper{v.host.Name, variable, v.ahead}
	earlier, _ := v.run.printed.get(key)
	if len(earlier) == 0 && len(v.printed) == 0 {
		return
	}
	kept, templated := map[any]bool{}, n.HasTemplate()
	if variable == "" { // the item of an outer loop is still in use
		maps.Copy(kept, earlier)
	}
	if len(kept) == 0 && !v.hasPrintedScalars() { // a long list need not be searched
		final = []any{}
	}
	for part := range rereadable(final) {
		if templated && v.printed[printout{anyVariable, part}] {
			kept[part] = true
		} else {
			delete(kept, part)
		}
	}
	v.run.printed.set(key, kept)
}

func (v *View) hasPrintedScalars() bool {
	for p := range v.printed {
		if p.value != (borrowed{}) {
			return true
		}
	}
	return false
}

// rereadable yields the scalars in a final value for which [jinja.Rereadable] holds.
func rereadable(final any) iter.Seq[any] {
	return func(yield func(any) bool) {
		for pending := []any{final}; len(pending) > 0; {
			next := pending[len(pending)-1]
			items, _ := jinja.List(next)
			pending = append(pending[:len(pending)-1], items...)
			d, _ := next.(*jinja.Dict)
			for _, item := range d.All {
				pending = append(pending, item)
			}
			if jinja.Rereadable(next) && !yield(next) {
				return
			}
		}
	}
}

// isPrinted is [jinja.Environment.Printed].
func (v *View) isPrinted(variable string, got any) bool {
	if slices.Contains([]string{"", "vars", HostVars}, variable) || v.printed[printout{variable, borrowed{}}] {
		return v.printed[printout{anyVariable, got}] || v.hasReadPrinted(got)
	}
	return v.printed[printout{variable, got}] || v.isKeptIn(variable, got)
}

// PrintedNothing reports whether an argument that has just been evaluated to null was empty text in
// older releases.
func (v *View) PrintedNothing(argument string) bool { return v.isKept(argument, nil) }

// isKeptIn reports whether a variable is a fact or an item in which a template has printed a value.
func (v *View) isKeptIn(variable string, got any) bool {
	if _, isLocal := v.scope.Locals.Lookup(variable); isLocal {
		return v.isKept("", got)
	}
	d, ok := v.declared(variable)
	switch {
	case d.isFinal:
		return v.isKept(variable, got)
	case ok && !d.listed && d.node.Place.File == "": // the item of a loop around an include
		return v.isKept("", got)
	}
	return false
}

func (v *View) isKept(variable string, got any) bool {
	kept, _ := v.run.printed.get(keeper{v.host.Name, variable, false})
	foreseen, _ := v.run.printed.get(keeper{v.host.Name, variable, v.ahead})
	return kept[got] || foreseen[got]
}

// hasReadPrinted is like isKeptIn, for all variables that the evaluation has read.
func (v *View) hasReadPrinted(got any) bool {
	if v.read.locals && v.root.isKept("", got) {
		return true
	}
	for _, view := range slices.AppendSeq([]*View{v.root}, maps.Values(v.others)) {
		for name := range view.memo.outcomes {
			if view.isKeptIn(name.(string), got) {
				return true
			}
		}
	}
	return false
}
