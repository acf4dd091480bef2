package vars

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// A final value has lost its origin. So the run remembers the texts that an author has written
// in loops and arguments, and only those may become an expression later.

var errInjected = errors.New("untrusted template or expression: text that may come from a host, or is tagged !unsafe, is not evaluated; " +
	"remove the {{ }}, or use lookup('vars', NAME) for a variable whose name is computed")

// vouching returns a fresh view, which sees what one evaluation alone reads, and records the
// author's texts in that.
func (v *View) vouching() *View {
	own := v.fresh()
	own.vouches = true
	return own
}

// vouchLiteral records a scalar that is not a template.
func (v *View) vouchLiteral(n value.Node) {
	switch {
	case n.Place.File == "" || n.Place.Generated:
	case n.Kind == value.Text:
		v.run.authored.add(n.Text, true)
	case n.Kind == value.Verbatim:
		v.unsafe = append(v.unsafe, n.Text)
	}
}

// vouch records the texts in a loop's items as the author's, if they can be nothing else.
func (v *View) vouch(items ...any) {
	if v.read != (provenance{}) {
		return
	}
	for _, item := range items {
		if text, ok := asText(item); ok {
			v.run.authored.add(text, true)
		} else if list, ok := jinja.List(item); ok {
			v.vouch(list...)
		} else if d, ok := item.(*jinja.Dict); ok {
			for key, inner := range d.All {
				v.vouch(key, inner)
			}
		}
	}
}

// Arguments is like [View.Value] for a template of arguments, of which some may be expressions.
func (v *View) Arguments(n value.Node) (any, error) {
	v = v.vouching()
	got, err := v.Value(n)
	v.vouch(got)
	return got, err
}

// Conditions returns the list of conditions that a template stands for.
func (v *View) Conditions(n value.Node) ([]value.Node, error) {
	v = v.vouching()
	list, err := v.list(n)
	conditions := Written(list).Items
	for i, c := range conditions {
		if slices.Contains(v.unsafe, c.Text) {
			conditions[i].Place = n.Place // as if it were written there
		}
	}
	return conditions, err
}
