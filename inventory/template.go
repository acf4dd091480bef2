package inventory

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
)

var errSecretTemplate = errors.New("its template cannot be evaluated (not shown because it may be secret); if the braces are literal, tag it !unsafe")

// Evaluate returns a variable with its templates evaluated for this host, or the zero
// Value if it is not set. Errors start with a file and line.
func (h Host) Evaluate(variable string) (Value, error) {
	v := h.Vars[variable]
	v.use()
	n, err := h.expand(variable, v.node)
	if err != nil {
		return Value{}, n.place.faultf("%s: %w", variable, err)
	}
	v.node = n
	return v, nil
}

func (n node) isTemplate() bool { return n.kind == text && jinja.IsTemplate(n.text) }

func (n node) hasTemplate() bool {
	return n.isTemplate() || slices.ContainsFunc(n.items, node.hasTemplate) ||
		slices.ContainsFunc(n.pairs, func(e entry) bool { return e.value.hasTemplate() })
}

// expand evaluates all templates in a node. The name decides whether it is secret. With an
// error, it returns the template that failed.
func (h Host) expand(name string, n node) (node, error) {
	if !n.hasTemplate() {
		return n, nil
	}
	e := evaluation{keeper: h.keeper(), host: new(h), known: map[reference]outcome{}}
	e.budget.Context = e.keeper.lifetime()
	return e.expand(e.host, name, n)
}

// evaluation is the evaluation of one value and of the variables that it refers to.
type evaluation struct {
	keeper *keeper
	host   *Host // for which the value is used; hostvars has other copies
	budget jinja.Budget
	known  map[reference]outcome
	active []reference // outermost first
}

// reference names a variable of a host.
type reference struct {
	host *Host
	name string
}

type outcome struct {
	node node
	err  error
}

// variable returns a host's variable with its templates evaluated.
func (e *evaluation) variable(h *Host, name string, n node) (node, error) {
	ref := reference{h, name}
	if o, ok := e.known[ref]; ok {
		return o.node, o.err
	}
	if slices.Contains(e.active, ref) {
		return n, fmt.Errorf("%s refers to itself", name)
	}
	if len(e.active) == maxDepth {
		return n, fmt.Errorf("more than %d variables refer to each other", maxDepth)
	}
	e.active = append(e.active, ref)
	n, err := e.expand(h, name, n)
	e.active = e.active[:len(e.active)-1]
	if err != nil {
		err = n.place.faultf("%s: %w", name, err)
	}
	e.known[ref] = outcome{n, err}
	return n, err
}

func (e *evaluation) expand(h *Host, name string, n node) (_ node, err error) {
	if !n.hasTemplate() {
		return n, nil
	}
	if n = n.typed(); n.kind == text {
		return e.render(h, name, n)
	}
	n.items, n.pairs = slices.Clone(n.items), slices.Clone(n.pairs)
	for i, item := range n.items {
		if n.items[i], err = e.expand(h, name, item); err != nil {
			return n.items[i], err
		}
	}
	for i, p := range n.pairs {
		if n.pairs[i].value, err = e.expand(h, secretIn(name, p.key), p.value); err != nil {
			return n.pairs[i].value, err
		}
	}
	return n, nil
}

var stringLiteral = regexp.MustCompile(`'[^']*'|"[^"]*"`)

// render evaluates one template.
func (e *evaluation) render(h *Host, name string, template node) (node, error) {
	if template.place.file == "" { // a program may have the string from anyone
		return template, errTemplate
	}
	r := &rendering{evaluation: e, name: name, at: template.place, secret: template.isSealed(name)}
	r.public = map[string]bool{"key": true, "value": true} // from dict2items
	if !r.secret && !isSecret(name) {
		for _, quoted := range stringLiteral.FindAllString(template.text, -1) {
			r.public[quoted[1:len(quoted)-1]] = true
		}
	}
	other := jinja.Reference(template.text)
	if v, ok := h.Vars[other]; ok && v.node.typed().kind < text {
		v.use()
		r.observe(other, v.node.typed())
		return r.scalar(v.node.typed()), nil
	}
	env := jinja.Environment{Variables: hostScope{r, h}, Lookup: r.lookup, Budget: &e.budget, Native: e.keeper.from.Config.native}
	value, err := env.Evaluate(template.text)
	var result node
	if err == nil {
		result, err = r.node(value)
	}
	switch whole := strings.HasPrefix(template.text, "{{") && strings.HasSuffix(strings.TrimSpace(template.text), "}}"); {
	case err == nil:
		return result, nil
	case !whole && (isSecret(name) || template.place.sealed): // it may be a password with braces
		return template, errSecretTemplate
	}
	return template, err
}
