package jinja

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// Need says how much a template depends on something that it uses.
type Need int

// The needs, the weakest first.
const (
	Optional  Need = iota // it has a default, or is only tested
	Sometimes             // a branch or a loop may skip it
	Always
)

// Use is a variable that a template reads, or another template that it loads.
type Use struct {
	Name string
	Key  string // the constant attribute or item that is read of the variable; may be empty
	Line int
	Need Need
}

// Uses is what can be told about a template without evaluating it.
type Uses struct {
	Variables []Use    // may include the Locals
	Templates []Use    // that it includes, imports, extends or looks up by a constant name
	Locals    []string // the names that it binds anywhere
	Texts     []string // its constant strings and attributes
	Dynamic   bool     // it loads a template by a computed name

	// Mentions are the variables that it reads where it has not bound them, in the order of its text.
	Mentions []Mention
}

// Mention is a variable, or a part of one.
type Mention struct {
	Name string
	Path []any // each is a string or an int64
}

// MentionOf returns the mention that an expression is, if it is one.
func MentionOf(x syntax.Expr) (r Mention, ok bool) {
	switch x := x.(type) {
	case *syntax.Name:
		return Mention{Name: x.Name}, true
	case *syntax.Attribute:
		r, ok = MentionOf(x.Of)
		r.Path = append(r.Path, x.Name)
	case *syntax.Item:
		if key, constant := x.Key.(*syntax.Constant); constant && (is[string](key.Value) || is[int64](key.Value)) {
			r, ok = MentionOf(x.Of)
			r.Path = append(r.Path, key.Value)
		}
	}
	return r, ok
}

// Uses returns what the template reads and binds.
func (t *Template) Uses() Uses { return UsesOf(t.tree, nil) }

// UsesOf is like [Template.Uses]. If included is not nil, it adds the uses of the templates that
// share this one's variables. Included returns such a template, or nil to leave it out.
func UsesOf(tree *syntax.Tree, included func(name string) *syntax.Tree) Uses {
	u := finder{included: included}
	u.statements(tree.Body, Always)
	return u.Uses
}

// finder walks all branches of a template.
type finder struct {
	Uses
	bound    []string // the locals that are in scope
	included func(name string) *syntax.Tree
}

// scope starts a body whose locals end with it, and returns the function that ends it.
func (u *finder) scope(names ...string) (end func()) {
	before := len(u.bound)
	u.define(names...)
	return func() { u.bound = u.bound[:before] }
}

func (u *finder) scoped(body []syntax.Statement, need Need, names ...string) {
	defer u.scope(names...)()
	u.statements(body, need)
}

func (u *finder) define(names ...string) {
	u.Locals, u.bound = append(u.Locals, names...), append(u.bound, names...)
}

func (u *finder) statements(body []syntax.Statement, need Need) {
	for _, statement := range body {
		maybe := min(need, Sometimes)
		switch n := statement.(type) {
		case *syntax.Output:
			u.read(need, n.Value)
		case *syntax.Do:
			u.read(need, n.Value)
		case *syntax.If:
			u.read(need, n.Condition)
			u.statements(slices.Concat(n.Then, n.Else), maybe)
		case *syntax.For:
			u.read(need, n.Items)
			end := u.scope(append([]string{"loop"}, targets(n.Target)...)...)
			u.read(maybe, n.Condition)
			u.statements(n.Body, maybe)
			end()
			u.scoped(n.Else, maybe)
		case *syntax.Set: // an undefined value can be assigned
			u.read(maybe, n.Value)
			u.define(targets(n.Target)...)
		case *syntax.With:
			var names []string
			for _, set := range n.Sets {
				u.read(maybe, set.Value)
				names = append(names, targets(set.Target)...)
			}
			u.scoped(n.Body, need, names...)
		case *syntax.Macro:
			u.bound = append(u.bound, n.Name)
			u.read(need, n)
		case *syntax.Block:
			u.scoped(n.Body, maybe, "self", "super")
		case *syntax.Extends:
			u.include(need, n.Template)
			need = maybe
		case *syntax.Include:
			if n.IgnoreMissing {
				u.include(Optional, n.Template)
			} else {
				u.include(need, n.Template)
			}
		case *syntax.Import:
			if n.Context {
				u.include(need, n.Template)
			} else {
				u.load(need, n.Template)
			}
			u.define(append([]string{n.Module}, n.Aliases...)...)
		}
	}
}

// targets returns the names that an assignment sets.
func targets(x syntax.Expr) (names []string) {
	switch n := x.(type) {
	case *syntax.Name:
		return []string{n.Name}
	case *syntax.Tuple:
		for _, item := range n.Items {
			names = append(names, targets(item)...)
		}
	}
	return names
}

// include is like load, for a template that sees this one's variables.
func (u *finder) include(need Need, x syntax.Expr) {
	u.load(need, x)
	if name, ok := constantText([]syntax.Expr{x}, 0); ok && u.included != nil {
		if tree := u.included(name); tree != nil {
			u.scoped(tree.Body, need)
		}
	}
}

func (u *finder) load(need Need, x syntax.Expr) {
	if name, ok := constantText([]syntax.Expr{x}, 0); ok {
		u.Templates = append(u.Templates, Use{Name: name, Line: x.Position().Line, Need: need})
	} else {
		u.Dynamic = true
		u.read(min(need, Sometimes), x)
	}
}

// read notes the variables of expressions, which may be nil.
func (u *finder) read(need Need, all ...syntax.Expr) {
	maybe := min(need, Sometimes)
	for _, x := range all {
		before := len(u.Mentions)
		switch n := x.(type) {
		case *syntax.Constant:
			if text, ok := n.Value.(string); ok {
				u.Texts = append(u.Texts, text)
			}
		case *syntax.Name:
			u.member(need, n, "")
		case *syntax.Attribute:
			u.Texts = append(u.Texts, n.Name)
			u.member(need, n.Of, n.Name)
		case *syntax.Item:
			key, _ := constantText([]syntax.Expr{n.Key}, 0)
			u.member(need, n.Of, key)
			u.read(need, n.Key)
		case *syntax.Slice:
			u.read(need, n.Of, n.Bounds[0], n.Bounds[1], n.Bounds[2])
		case *syntax.List: // a collection can hold an undefined value
			u.read(maybe, n.Items...)
		case *syntax.Tuple:
			u.read(maybe, n.Items...)
		case *syntax.Dict:
			u.read(maybe, n.Pairs...)
		case *syntax.Unary:
			u.read(need, n.Operand)
		case *syntax.Binary:
			u.read(need, n.Left)
			if n.Operator == "and" || n.Operator == "or" {
				u.read(maybe, n.Right)
			} else {
				u.read(need, n.Right)
			}
		case *syntax.Comparison:
			u.read(need, n.Operands[:2]...)
			u.read(maybe, n.Operands[2:]...)
		case *syntax.Conditional:
			u.read(maybe, n.Then)
			u.read(need, n.Condition)
			u.read(maybe, n.Else)
		case *syntax.Capture:
			u.scoped(n.Body, need)
		case *syntax.Macro:
			u.Locals = append(u.Locals, n.Name)
			u.read(maybe, n.Defaults...)
			u.scoped(n.Body, maybe, append([]string{"varargs", "kwargs", "caller"}, n.Parameters...)...)
		case *syntax.Call:
			u.call(need, n)
		case *syntax.Filter:
			u.read(min(need, subjectNeed(n)), n.Subject)
			u.arguments(maybe, n.Arguments)
		}
		if r, ok := MentionOf(x); ok && len(u.Mentions) > before {
			u.Mentions[before] = r // the outermost expression has the whole path
		}
	}
}

func (u *finder) member(need Need, of syntax.Expr, key string) {
	if n, ok := of.(*syntax.Name); !ok {
		u.read(need, of)
	} else if !isGlobal(n.Name) && n.Name != "omit" {
		u.Variables = append(u.Variables, Use{Name: n.Name, Key: key, Line: n.Line, Need: need})
		if !slices.Contains(u.bound, n.Name) {
			u.Mentions = append(u.Mentions, Mention{Name: n.Name})
		}
	}
}

func (u *finder) arguments(need Need, a syntax.Arguments) {
	u.read(need, slices.Concat(a.Positional, a.Named, []syntax.Expr{a.Star, a.StarStar})...)
}

func (u *finder) call(need Need, n *syntax.Call) {
	before := len(u.Mentions)
	u.read(need, n.Function)
	if _, ok := MentionOf(n.Function); ok && len(u.Mentions) > before { // a function is not data
		if method, ok := n.Function.(*syntax.Attribute); ok {
			u.Mentions[before], _ = MentionOf(method.Of)
		} else {
			u.Mentions = u.Mentions[:before]
		}
	}
	if !n.Lookup() {
		u.arguments(min(need, Sometimes), n.Arguments)
		return
	}
	switch plugin, _ := constantText(n.Positional, 0); {
	case plugin == "first_found" || plugin == "ansible.builtin.first_found" || slices.Contains(n.Names, "errors"):
		need = Optional
	case (plugin == "template" || plugin == "ansible.builtin.template") && len(n.Positional) == 2 && len(n.Names) == 0:
		u.load(need, n.Positional[1])
	}
	u.arguments(need, n.Arguments)
}

// subjectNeed returns how much a filter or a test needs its subject to be defined.
func subjectNeed(f *syntax.Filter) Need {
	name := f.Name
	if applied, _, ok := appliedBy(f); ok && is[*syntax.List](f.Subject) {
		name = applied
	}
	switch {
	case slices.Contains([]string{"default", "d", "defined", "undefined"}, name):
		return Optional
	case name == "type_debug" || f.Test && slices.Contains([]string{"none", "string", "mapping", "number", "boolean", "integer", "float", "true", "false", "sameas"}, name):
		return Sometimes // these accepted an undefined value up to Ansible 2.18
	}
	return Always
}
