package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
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
	if n = n.Typed(); n.IsTemplate() {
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

// referenceOf returns the reference that an expression is, if it is one.
func referenceOf(x syntax.Expr) (r reference, ok bool) {
	switch x := x.(type) {
	case *syntax.Name:
		return reference{name: x.Name}, true
	case *syntax.Attribute:
		r, ok = referenceOf(x.Of)
		r.path = append(r.path, x.Name)
	case *syntax.Item:
		if key, constant := x.Key.(*syntax.Constant); constant {
			switch key.Value.(type) {
			case string, int64:
				r, ok = referenceOf(x.Of)
				r.path = append(r.path, key.Value)
			}
		}
	}
	return r, ok
}

// onlyReference returns the reference that a template consists of, if it does.
func onlyReference(tree *syntax.Tree) (reference, bool) {
	if len(tree.Body) == 1 {
		if output, ok := tree.Body[0].(*syntax.Output); ok {
			return referenceOf(output.Value)
		}
	}
	return reference{}, false
}

// finder collects what a template refers to, in all its branches, but not its own variables.
type finder struct {
	own        []string
	references []reference
	indirect   bool // the template may read other variables too

	load func(name string) *syntax.Tree // returns an included template, or nil; may be nil
}

func (f *finder) statements(all []syntax.Statement) {
	for _, s := range all {
		f.statement(s)
	}
}

// scoped is like statements for a body whose variables end with it.
func (f *finder) scoped(body []syntax.Statement, names ...string) {
	before := len(f.own)
	f.own = append(f.own, names...)
	f.statements(body)
	f.own = f.own[:before]
}

func (f *finder) statement(s syntax.Statement) {
	switch s := s.(type) {
	case *syntax.Output:
		f.expressions(s.Value)
	case *syntax.Do:
		f.expressions(s.Value)
	case *syntax.If:
		f.expressions(s.Condition)
		f.statements(s.Then)
		f.statements(s.Else)
	case *syntax.For:
		f.expressions(s.Items)
		f.scoped(append([]syntax.Statement{&syntax.Do{Value: s.Condition}}, s.Body...), append(targets(s.Target), "loop")...)
		f.scoped(s.Else)
	case *syntax.Set:
		f.expressions(s.Value)
		f.own = append(f.own, targets(s.Target)...)
	case *syntax.With:
		var names []string
		for _, set := range s.Sets {
			f.expressions(set.Value)
			names = append(names, targets(set.Target)...)
		}
		f.scoped(s.Body, names...)
	case *syntax.Macro:
		f.own = append(f.own, s.Name)
		f.expressions(s)
	case *syntax.Block:
		f.scoped(s.Body, "super", "self")
	case *syntax.Extends:
		f.include(s.Template)
	case *syntax.Include:
		f.include(s.Template)
	case *syntax.Import:
		if s.Context {
			f.include(s.Template)
		}
		f.own = slices.Concat(f.own, []string{s.Module}, s.Aliases)
	}
}

func (f *finder) include(name syntax.Expr) {
	f.expressions(name)
	if c, ok := name.(*syntax.Constant); ok && f.load != nil {
		if tree := f.load(fmt.Sprint(c.Value)); tree != nil {
			f.scoped(tree.Body)
		}
	}
}

// targets returns the names that an assignment sets.
func targets(x syntax.Expr) (names []string) {
	switch x := x.(type) {
	case *syntax.Name:
		return []string{x.Name}
	case *syntax.Tuple:
		for _, item := range x.Items {
			names = append(names, targets(item)...)
		}
	}
	return names
}

func (f *finder) expressions(all ...syntax.Expr) {
	for _, x := range all {
		if r, ok := referenceOf(x); !ok {
			f.parts(x)
		} else if !slices.Contains(f.own, r.name) {
			f.references = append(f.references, r)
		}
	}
}

func (f *finder) parts(x syntax.Expr) {
	switch x := x.(type) {
	case *syntax.List:
		f.expressions(x.Items...)
	case *syntax.Tuple:
		f.expressions(x.Items...)
	case *syntax.Dict:
		f.expressions(x.Pairs...)
	case *syntax.Attribute:
		f.expressions(x.Of)
	case *syntax.Item:
		f.expressions(x.Of, x.Key)
	case *syntax.Slice:
		f.expressions(x.Of, x.Bounds[0], x.Bounds[1], x.Bounds[2])
	case *syntax.Unary:
		f.expressions(x.Operand)
	case *syntax.Binary:
		f.expressions(x.Left, x.Right)
	case *syntax.Comparison:
		f.expressions(x.Operands...)
	case *syntax.Conditional:
		f.expressions(x.Then, x.Condition, x.Else)
	case *syntax.Capture:
		f.scoped(x.Body)
	case *syntax.Macro:
		f.expressions(x.Defaults...)
		f.scoped(x.Body, append([]string{"varargs", "kwargs", "caller"}, x.Parameters...)...)
	case *syntax.Filter:
		f.expressions(x.Subject)
		f.arguments(x.Arguments)
	case *syntax.Call:
		if method, ok := x.Function.(*syntax.Attribute); ok {
			f.expressions(method.Of)
		}
		f.arguments(x.Arguments)
	}
}

func (f *finder) arguments(a syntax.Arguments) {
	f.expressions(slices.Concat(a.Positional, a.Named, []syntax.Expr{a.Star, a.StarStar})...)
}
