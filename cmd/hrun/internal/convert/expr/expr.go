// Package expr translates Jinja to Go expressions that have the same value. It fails for whatever it
// cannot type.
package expr

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// Value is a translated expression.
type Value struct {
	gocode.Expr
	Type *shape.Type

	Slot    *shape.Slot // that it reads; may be nil
	Pointer bool        // the code is a pointer to the value
	Nil     Absence     // what nil stands for
	Secret  bool        // the code is an sh.Secret
	Source  string      // the variable, for messages
	Depth   int         // the conditions around the place where its variable got its value

	// Key is set, in place of the rest, for what only has keys, such as ansible_facts.
	Key func(key string) (Value, error)

	// Uncertain says that it may be undefined where Go cannot tell.
	Uncertain bool

	// The pointers that are not nil if a condition holds, and if it does not.
	IfTrue, IfFalse []string
}

// Absence is a way to have no value.
type Absence int

// The ways.
const (
	Undefined Absence = iota
	Null
	Omit
)

// Known is the set of pointers that are not nil, by their code.
type Known map[string]bool

// With returns a copy with more pointers.
func (k Known) With(pointers ...string) Known {
	all := Known{}
	maps.Copy(all, k)
	for _, p := range pointers {
		all[p] = true
	}
	return all
}

// Translator translates at one place of a role. Its methods take it by value.
type Translator struct {
	Variable func(name string) (Value, error)
	Types    *shape.Types
	Known    Known
	Depth    int // how many conditions and loops lie around the place

	// Guess allows inferences from weak hints, such as a plural name. It is set once strong ones
	// tell nothing new.
	Guess bool
}

// ErrUnsupported is for Jinja that has no translation.
var ErrUnsupported = errors.New("it has no equivalent in Go")

// Of returns a value of a kind.
func Of(e gocode.Expr, k shape.Kind) Value { return Value{Expr: e, Type: shape.New(k)} }

// Read returns the value of a slot, whose code is given.
func Read(code, source string, s *shape.Slot, depth int) Value {
	v := Value{Expr: gocode.Code("%s", code), Type: s.Type, Slot: s, Pointer: s.Pointer(), Source: source, Depth: depth}
	if s.Null {
		v.Nil = Null
	}
	return v
}

// Template translates text with templates. The value may be a pointer.
func (t Translator) Template(text string) (Value, error) {
	tree, err := syntax.Parse(text, syntax.Options{LiteralBackslashes: true, NoHeader: true})
	if err != nil {
		return Value{}, err
	}
	if len(tree.Body) == 1 {
		if only, ok := tree.Body[0].(*syntax.Output); ok {
			v, err := t.expr(only.Value)
			if tree.TrailingNewlines == 0 || err != nil {
				return v, err
			} else if v.Key != nil || v.Type.Open || v.Type.Kind != shape.Text { // only text keeps the newline
				return v, ErrUnsupported
			}
		}
	}
	if strings.HasPrefix(text, "[") || strings.HasPrefix(text, "{ ") || strings.HasPrefix(text, `{"`) || strings.HasPrefix(text, "{'") {
		return Value{}, ErrUnsupported // older releases of Ansible read the text as a collection
	}
	e, err := t.statements(tree.Body)
	if tree.TrailingNewlines > 0 {
		if strings.Contains(text, "{%") || strings.Contains(text, "-}}") {
			return Value{}, ErrUnsupported // whether the newline is restored depends on the output
		}
		parts := e.Parts()
		last, _ := parts[len(parts)-1].Text()
		e = gocode.Concat(e, gocode.String(strings.Repeat("\n", max(0, tree.TrailingNewlines-len(last)+len(strings.TrimRight(last, "\n"))))))
	}
	return Of(e, shape.Text), err
}

func (t Translator) statements(body []syntax.Statement) (gocode.Expr, error) {
	var parts []gocode.Expr
	for _, s := range body {
		var e gocode.Expr
		err := ErrUnsupported
		switch n := s.(type) {
		case *syntax.Data:
			e, err = gocode.String(n.Text.(string)), nil
		case *syntax.Output:
			e, err = t.text(n.Value)
		case *syntax.If:
			branch := func(body []syntax.Statement) func(Translator) (Value, error) {
				return func(t Translator) (Value, error) {
					e, err := t.statements(body)
					return Of(e, shape.Text), err
				}
			}
			var v Value
			v, err = t.choose(n.Condition, branch(n.Then), branch(n.Else))
			e = v.Expr
		}
		if err != nil {
			return e, err
		}
		parts = append(parts, e)
	}
	return gocode.Concat(parts...), nil
}

// Condition translates the expression of a keyword such as when.
func (t Translator) Condition(text string) (Value, error) {
	tree, err := syntax.ParseExpression(text)
	if err != nil {
		return Value{}, err
	}
	return t.condition(tree.Body[0].(*syntax.Output).Value)
}

// Plain is like [Translator.Defined] for a use that takes the value as it is. Go cannot do that with a
// site's number, which is as often text, such as "80" or "1m".
func (t Translator) Plain(v Value) (Value, error) {
	v, err := t.Defined(v)
	switch {
	case err != nil || !v.Type.Open:
	case v.Type.Kind == shape.Int:
		err = fmt.Errorf("%s may be a number or text", cmp.Or(v.Source, "a value"))
	case v.Type.Kind == shape.Bool || v.Type.Kind == shape.List:
		v.Type.Raw = true
	}
	return v, err
}

// Defined returns the value that a pointer leads to. The role fails if it is undefined.
func (t Translator) Defined(v Value) (Value, error) {
	if v.Key != nil {
		return v, ErrUnsupported
	}
	if v.Slot != nil && v.Depth == t.Depth {
		v.Slot.Needed = true
	}
	switch {
	case !v.Pointer:
	case t.Known[v.Code]:
		v.Expr = gocode.Deref(v.Expr)
	case v.Nil != Undefined:
		return v, fmt.Errorf("%s may have no value", v.Source)
	default:
		v.Expr = gocode.Call("need", gocode.Code("h"), v.Expr, gocode.String(v.Source))
	}
	if v.Secret {
		v.Expr = gocode.Code("%s.Reveal()", selectable(v.Expr))
	}
	v.Pointer, v.Secret, v.Slot = false, false, nil
	return v, nil
}

// selectable returns an operand for a selector, which dereferences a pointer implicitly.
func selectable(e gocode.Expr) string {
	if code, isDeref := strings.CutPrefix(e.Code, "*"); isDeref {
		return code
	}
	return e.Operand()
}

// As returns a value as a template prints it, or as a module converts it to another kind.
func (t Translator) As(v Value, k shape.Kind) (gocode.Expr, error) {
	v, err := t.Defined(v)
	switch {
	case err != nil:
		return v.Expr, err
	case k == shape.Mode && v.Type.Open:
		return v.Expr, fmt.Errorf("%s may be null, or a symbolic mode", cmp.Or(v.Source, "the mode"))
	case k == shape.Text && v.Type.Kind == shape.Int && v.Type.Open && !v.Type.Converted && t.Guess: // nothing needs a number
		v.Type.Kind, v.Type.Mixed = shape.Text, true
	case k == shape.Text && v.Type.Kind == shape.Int && v.Const != nil:
		return gocode.String(v.Code), nil
	case k == shape.Text && v.Type.Kind == shape.Int:
		return gocode.Call("strconv.Itoa", v.Expr), nil
	case !v.Type.Want(k):
		return v.Expr, v.Mismatch()
	}
	v.Type.Converted = v.Type.Converted || k != shape.Text
	return v.Expr, nil
}

// Mismatch returns the error for a value of the wrong type.
func (v Value) Mismatch() error {
	if v.Source == "" {
		return ErrUnsupported
	}
	return fmt.Errorf("%s is %s", v.Source, v.Type.Kind)
}

func (t Translator) as(x syntax.Expr, k shape.Kind) (gocode.Expr, error) {
	v, err := t.expr(x)
	if err != nil {
		return v.Expr, err
	}
	return t.As(v, k)
}

func (t Translator) text(x syntax.Expr) (gocode.Expr, error) { return t.as(x, shape.Text) }

func (t Translator) plain(x syntax.Expr) (Value, error) {
	v, err := t.expr(x)
	if err != nil {
		return v, err
	}
	return t.Plain(v)
}

func (t Translator) expr(x syntax.Expr) (Value, error) {
	switch n := x.(type) {
	case *syntax.Constant:
		switch v := n.Value.(type) {
		case string:
			if !strings.Contains(v, "{{") && !strings.Contains(v, "{%") {
				return Of(gocode.String(v), shape.Text), nil
			}
		case int64:
			return Of(gocode.Int(int(v)), shape.Int), nil
		case bool:
			return Of(gocode.Bool(v), shape.Bool), nil
		}
	case *syntax.Name:
		return t.Variable(n.Name)
	case *syntax.Attribute:
		if slices.Contains(strings.Fields("items keys values get update pop copy clear"), n.Name) {
			break // a method of the mapping
		}
		return t.key(n.Of, n.Name)
	case *syntax.Item:
		if key, ok := constant[string](n.Key); ok {
			return t.key(n.Of, key)
		}
		if i, ok := constant[int64](n.Key); ok {
			return t.index(n.Of, int(i))
		} else if isMinusOne(n.Key) {
			return t.index(n.Of, -1)
		}
	case *syntax.List:
		return t.list(n.Items)
	case *syntax.Tuple:
		return t.list(n.Items)
	case *syntax.Unary:
		if i, ok := constant[int64](n.Operand); ok && n.Operator == "-" {
			return Of(gocode.Int(int(-i)), shape.Int), nil
		} else if n.Operator == "not" {
			return t.condition(n)
		}
	case *syntax.Binary:
		return t.binary(n)
	case *syntax.Comparison:
		return t.comparison(n)
	case *syntax.Conditional:
		if n.Else != nil {
			return t.choose(n.Condition, later(n.Then), later(n.Else))
		}
	case *syntax.Call:
		return t.method(n)
	case *syntax.Filter:
		if len(n.Named) > 0 || n.Star != nil || n.StarStar != nil {
			break
		} else if n.Test {
			return t.test(n)
		}
		return t.filter(n)
	}
	return Value{}, ErrUnsupported
}

func constant[T any](x syntax.Expr) (v T, ok bool) {
	if c, is := x.(*syntax.Constant); is {
		v, ok = c.Value.(T)
	}
	return v, ok
}

func isConstant(x syntax.Expr, values ...any) bool {
	c, ok := x.(*syntax.Constant)
	return ok && slices.Contains(values, c.Value)
}

func (t Translator) key(of syntax.Expr, key string) (Value, error) {
	v, err := t.expr(of)
	if err != nil {
		return v, err
	} else if v.Key != nil {
		return v.Key(key)
	}
	mayLack := v.Pointer && !t.Known[v.Code]
	if v, err = t.Plain(v); err != nil {
		return v, err
	}
	if !shape.IsKey(key) || !v.Type.Want(shape.Struct) {
		return v, v.Mismatch()
	}
	slot := v.Type.Key(key)
	read := Read(selectable(v.Expr)+"."+v.Type.Field(key), v.Source+"."+key, slot, v.Depth)
	read.Uncertain = mayLack || v.Uncertain
	return read, nil
}

func (t Translator) list(items []syntax.Expr) (Value, error) {
	typ := shape.New(shape.List)
	var all []gocode.Expr
	for _, x := range items {
		v, err := t.plain(x)
		if err != nil {
			return v, err
		} else if !shape.Unify(typ.Item, v.Type) {
			return v, v.Mismatch()
		}
		all = append(all, v.Expr)
		if v.Type.Open {
			typ.Item.MarkOpen()
		}
	}
	return Value{Expr: gocode.List(t.Types.Go(typ.Item, ""), all...), Type: typ}, nil
}

func later(x syntax.Expr) func(Translator) (Value, error) {
	return func(t Translator) (Value, error) { return t.plain(x) }
}

// choose translates a conditional expression. A call evaluates both branches, so one that depends on
// the condition needs a function literal.
func (t Translator) choose(condition syntax.Expr, then, otherwise func(Translator) (Value, error)) (Value, error) {
	c, err := t.condition(condition)
	if err != nil {
		return c, err
	}
	a, err := then(t.Assuming(c))
	if err == nil && c.Const == true {
		return a, nil
	}
	b, errB := otherwise(t.Assuming(Not(c)))
	if errB == nil && c.Const == false {
		return b, nil
	}
	if errors.Join(err, errB) != nil || !shape.Unify(a.Type, b.Type) || !a.Type.Concrete() || a.Code == "[]{}" || b.Code == "[]{}" {
		return a, ErrUnsupported
	}
	if b.Type.Open && !a.Type.Open {
		a.Type = b.Type
	} else if b.Type.Open && a.Type != b.Type { // what a later use demands would only reach one of them
		return a, ErrUnsupported
	}
	if len(c.IfTrue)+len(c.IfFalse) > 0 || MayFail(a.Expr) || MayFail(b.Expr) {
		if pointer, _ := strings.CutPrefix(a.Code, "*"); c.Code == pointer+" != nil" && !MayFail(b.Expr) && !strings.Contains(b.Code, "*") {
			return Value{Expr: gocode.Call("or", gocode.Code("%s", pointer), b.Expr), Type: a.Type}, nil
		}
		return Value{Expr: gocode.Code("func() %s {\nif %s {\nreturn %s\n}\nreturn %s\n}()", t.Types.Go(a.Type, ""), c, a, b), Type: a.Type}, nil
	}
	return Value{Expr: gocode.Call("choose", c.Expr, a.Expr, b.Expr), Type: a.Type}, nil
}
