package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// code is a template, or an expression without delimiters.
type code struct {
	value.Node
	bare bool
}

func (c code) parse() (*syntax.Tree, error) {
	if c.bare {
		return syntax.ParseExpression(c.Text)
	}
	return syntax.Parse(c.Text, syntax.Options{LiteralBackslashes: true})
}

func (c code) evaluate(view *vars.View) (any, error) {
	if c.bare {
		return view.Expression(c.Node)
	}
	return view.Value(c.Node)
}

// templatesIn returns the templates in a value.
func templatesIn(n value.Node) (all []code) {
	n = n.Typed()
	if n.IsTemplate() {
		return []code{{Node: n}}
	}
	for _, item := range n.Items {
		all = append(all, templatesIn(item)...)
	}
	for _, e := range n.Pairs {
		all = append(all, templatesIn(e.Value)...)
	}
	return all
}

// reference is a variable, or a part of one.
type reference struct {
	name string
	path []any // each is a string or an int64
}

var word = lazyregexp.New(`^[A-Za-z_]\w*$`)

// String returns the reference as an expression. Brackets keep a key from being taken for a method.
func (r reference) String() string {
	text := r.name
	for _, key := range r.path {
		switch name, ok := key.(string); {
		case !ok:
			text += fmt.Sprintf("[%d]", key)
		case word().MatchString(name) && !slices.Contains([]string{"items", "keys", "values", "get", "update", "copy", "pop", "clear"}, name):
			text += "." + name
		default:
			text += "['" + strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(name) + "']"
		}
	}
	return text
}

// isOpaque reports whether the variable only leads to others, which an evaluation has to show.
func (r reference) isOpaque() bool { return r.name == vars.HostVars || r.name == "vars" }

// within returns the part of a value that the path leads to, as far as that is written out. It also
// returns the line of that part's key, and whether it is the end of the path.
func (r reference) within(n value.Node, at value.Place) (_ value.Node, _ value.Place, whole bool) {
	for _, key := range r.path {
		n = n.Typed()
		if i := slices.IndexFunc(n.Pairs, func(e value.Entry) bool { return e.PythonKey() == key }); i >= 0 {
			n, at = n.Pairs[i].Value, n.Pairs[i].Place
		} else if i, ok := key.(int64); ok && i >= 0 && i < int64(len(n.Items)) {
			n, at = n.Items[i], n.Items[i].Place
		} else {
			return n, at, false
		}
	}
	return n, at, true
}

// onlyReference returns the reference that a template consists of, if it does.
func onlyReference(tree *syntax.Tree) (reference, bool) {
	if len(tree.Body) == 1 {
		if output, ok := tree.Body[0].(*syntax.Output); ok {
			r, ok := jinja.MentionOf(output.Value)
			return reference{r.Name, r.Path}, ok
		}
	}
	return reference{}, false
}

// referencesIn returns what a template refers to; see [jinja.UsesOf].
func referencesIn(tree *syntax.Tree, included func(name string) *syntax.Tree) (all []reference) {
	for _, r := range jinja.UsesOf(tree, included).Mentions {
		all = append(all, reference{r.Name, r.Path})
	}
	return all
}
