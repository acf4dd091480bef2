// Package template evaluates the Jinja2 templates in values, and tracks which results are
// derived from secrets. A [Scope] supplies the variables.
package template

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// errSecretTemplate replaces an error that would quote a password with braces.
var errSecretTemplate = errors.New("its template cannot be evaluated (not shown because it may be secret); if the braces are literal, tag it !unsafe")

// Scope supplies the variables of templates. It must be comparable, so that a
// variable that refers to itself is found.
type Scope interface {
	// Declared returns a variable as it is written, and whether it is set.
	Declared(name string) (value.Node, bool)

	// Variables returns all that a template can refer to. The mapping passes each variable
	// through [Rendering.Expand] and [Rendering.Convert].
	Variables(r *Rendering) jinja.Mapping
}

// Options configure an evaluation.
type Options struct {
	Resolver *source.Resolver // reads sources and lookups, and learns the secrets in results
	Native   bool             // Ansible's setting jinja2_native
}

// Expand evaluates all templates in a node. The name of its variable decides
// whether it is secret. With an error, it returns the template that failed.
func Expand(scope Scope, name string, n value.Node, o Options) (value.Node, error) {
	if !n.HasTemplate() {
		return n, nil
	}
	e := evaluation{resolver: o.Resolver, native: o.Native, known: map[reference]outcome{}}
	e.budget.Context = e.resolver.Lifetime()
	return e.expand(scope, name, n)
}

// evaluation is the evaluation of one value and of the variables that it refers to.
type evaluation struct {
	resolver *source.Resolver
	native   bool
	budget   jinja.Budget
	known    map[reference]outcome
	active   []reference // outermost first
}

// reference names a variable in a scope.
type reference struct {
	scope Scope
	name  string
}

type outcome struct {
	node value.Node
	err  error
}

// variable returns a variable with its templates evaluated.
func (e *evaluation) variable(scope Scope, name string, n value.Node) (value.Node, error) {
	ref := reference{scope, name}
	if o, ok := e.known[ref]; ok {
		return o.node, o.err
	}
	if slices.Contains(e.active, ref) {
		return n, fmt.Errorf("%s refers to itself", name)
	}
	if len(e.active) == value.MaxDepth {
		return n, fmt.Errorf("more than %d variables refer to each other", value.MaxDepth)
	}
	e.active = append(e.active, ref)
	n, err := e.expand(scope, name, n)
	e.active = e.active[:len(e.active)-1]
	if err != nil {
		err = n.Place.Errorf("%s: %w", name, err)
	}
	e.known[ref] = outcome{n, err}
	return n, err
}

func (e *evaluation) expand(scope Scope, name string, n value.Node) (_ value.Node, err error) {
	if !n.HasTemplate() {
		return n, nil
	}
	n = n.Typed()
	if n.Kind == value.Text {
		return e.render(scope, name, n)
	}
	n.Items, n.Pairs = slices.Clone(n.Items), slices.Clone(n.Pairs)
	for i, item := range n.Items {
		n.Items[i], err = e.expand(scope, name, item)
		if err != nil {
			return n.Items[i], err
		}
	}
	for i, p := range n.Pairs {
		n.Pairs[i].Value, err = e.expand(scope, secret.InnerName(name, p.Key), p.Value)
		if err != nil {
			return n.Pairs[i].Value, err
		}
	}
	return n, nil
}

var stringLiteral = lazyregexp.New(`'[^']*'|"[^"]*"`)

// render evaluates one template.
func (e *evaluation) render(scope Scope, name string, template value.Node) (value.Node, error) {
	if template.Place.File == "" { // a program may have the string from anyone
		return template, value.ErrTemplate
	}
	r := &Rendering{evaluation: e, name: name, at: template.Place, secret: template.IsSealed(name)}
	r.public = map[string]bool{"key": true, "value": true} // from dict2items
	if !r.secret && !secret.IsCoreName(name) {
		for _, quoted := range stringLiteral().FindAllString(template.Text, -1) {
			r.public[quoted[1:len(quoted)-1]] = true
		}
	}
	other := jinja.Reference(template.Text)
	if n, ok := scope.Declared(other); ok && n.Typed().Kind < value.Text {
		r.observe(other, n.Typed())
		return r.scalar(n.Typed()), nil
	}
	env := jinja.Environment{Variables: scope.Variables(r), Lookup: r.lookup, Budget: &e.budget, Native: e.native}
	val, err := env.Evaluate(template.Text)
	var result value.Node
	if err == nil {
		result, err = r.node(val)
	}
	switch whole := strings.HasPrefix(template.Text, "{{") && strings.HasSuffix(strings.TrimSpace(template.Text), "}}"); {
	case err == nil:
		return result, nil
	case !whole && (secret.IsCoreName(name) || template.Place.Sealed): // it may be a password with braces
		return template, errSecretTemplate
	}
	return template, err
}
