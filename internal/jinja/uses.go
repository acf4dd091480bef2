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
}

// Uses returns what the template reads and binds.
func (t *Template) Uses() Uses {
	var u Uses
	u.statements(t.tree.Body, Always)
	return u
}

func (u *Uses) statements(body []syntax.Statement, need Need) {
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
			u.Locals = append(u.Locals, "loop")
			u.bind(n.Target)
			u.read(need, n.Items)
			u.read(maybe, n.Condition)
			u.statements(slices.Concat(n.Body, n.Else), maybe)
		case *syntax.Set: // an undefined value can be assigned
			u.bind(n.Target)
			u.read(maybe, n.Value)
		case *syntax.With:
			for _, set := range n.Sets {
				u.statements([]syntax.Statement{set}, need)
			}
			u.statements(n.Body, need)
		case *syntax.Macro:
			u.read(need, n)
		case *syntax.Block:
			u.Locals = append(u.Locals, "self", "super")
			u.statements(n.Body, maybe)
		case *syntax.Extends:
			u.load(need, n.Template)
			need = maybe
		case *syntax.Include:
			if n.IgnoreMissing {
				u.load(Optional, n.Template)
			} else {
				u.load(need, n.Template)
			}
		case *syntax.Import:
			u.Locals = append(append(u.Locals, n.Module), n.Aliases...)
			u.load(need, n.Template)
		}
	}
}

func (u *Uses) bind(target syntax.Expr) {
	switch n := target.(type) {
	case *syntax.Name:
		u.Locals = append(u.Locals, n.Name)
	case *syntax.Tuple:
		for _, inner := range n.Items {
			u.bind(inner)
		}
	}
}

func (u *Uses) load(need Need, x syntax.Expr) {
	if name, ok := constantText([]syntax.Expr{x}, 0); ok {
		u.Templates = append(u.Templates, Use{Name: name, Line: x.Position().Line, Need: need})
	} else {
		u.Dynamic = true
		u.read(min(need, Sometimes), x)
	}
}

// read notes the variables of expressions, which may be nil.
func (u *Uses) read(need Need, all ...syntax.Expr) {
	maybe := min(need, Sometimes)
	for _, x := range all {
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
			if u.read(need, n.Left); n.Operator == "and" || n.Operator == "or" {
				u.read(maybe, n.Right)
			} else {
				u.read(need, n.Right)
			}
		case *syntax.Comparison:
			u.read(need, n.Operands[:2]...)
			u.read(maybe, n.Operands[2:]...)
		case *syntax.Conditional:
			u.read(need, n.Condition)
			u.read(maybe, n.Then, n.Else)
		case *syntax.Capture:
			u.statements(n.Body, need)
		case *syntax.Macro:
			u.Locals = append(append(u.Locals, n.Name, "varargs", "kwargs", "caller"), n.Parameters...)
			u.read(maybe, n.Defaults...)
			u.statements(n.Body, maybe)
		case *syntax.Call:
			u.call(need, n)
		case *syntax.Filter:
			u.read(min(need, subjectNeed(n)), n.Subject)
			u.arguments(maybe, n.Arguments)
		}
	}
}

func (u *Uses) member(need Need, of syntax.Expr, key string) {
	if n, ok := of.(*syntax.Name); !ok {
		u.read(need, of)
	} else if !isGlobal(n.Name) && n.Name != "omit" {
		u.Variables = append(u.Variables, Use{Name: n.Name, Key: key, Line: n.Line, Need: need})
	}
}

func (u *Uses) arguments(need Need, a syntax.Arguments) {
	u.read(need, slices.Concat(a.Positional, a.Named, []syntax.Expr{a.Star, a.StarStar})...)
}

func (u *Uses) call(need Need, n *syntax.Call) {
	u.read(need, n.Function)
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
