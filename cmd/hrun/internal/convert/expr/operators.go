package expr

import (
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// Not returns the negation of a condition.
func Not(v Value) Value {
	return Value{Expr: gocode.Not(v.Expr), Type: v.Type, IfTrue: v.IfFalse, IfFalse: v.IfTrue}
}

// And returns a condition that holds if both do. The first may be zero.
func And(a, b Value) Value {
	if a.IsZero() || a.Const == true {
		return b
	}
	v := Of(gocode.And(a.Expr, b.Expr), shape.Bool)
	v.IfTrue = slices.Concat(a.IfTrue, b.IfTrue)
	return v
}

// Assuming returns the translator for what is evaluated only if a condition holds.
func (t Translator) Assuming(c Value) Translator {
	if !c.IsZero() && c.Const != true {
		t.Known, t.Depth = t.Known.With(c.IfTrue...), t.Depth+1
	}
	return t
}

// condition translates an expression of which only the truth matters.
func (t Translator) condition(x syntax.Expr) (Value, error) {
	switch n := x.(type) {
	case *syntax.Unary:
		if n.Operator == "not" {
			v, err := t.condition(n.Operand)
			return Not(v), err
		}
	case *syntax.Binary:
		if n.Operator == "and" || n.Operator == "or" {
			return t.logical(n, Translator.condition)
		}
	case *syntax.Filter:
		// Whatever its type, a default that is false only says that the variable may be undefined.
		if (n.Name == "default" || n.Name == "d") && !n.Test && len(n.Named) == 0 && (len(n.Positional) == 0 || isConstant(n.Positional[0], false, "", nil, int64(0))) {
			v, err := t.optional(n.Subject)
			if err != nil {
				return v, err
			}
			v.Nil = Null
			if t.Guess && v.Type.Kind == shape.Unknown && len(n.Positional) > 0 && isConstant(n.Positional[0], false) {
				v.Type.Want(shape.Bool)
			}
			return t.truth(v)
		}
	}
	v, err := t.expr(x)
	if err != nil {
		return v, err
	}
	return t.truth(v)
}

func (t Translator) logical(n *syntax.Binary, operand func(Translator, syntax.Expr) (Value, error)) (Value, error) {
	flip := func(v Value) Value { return v }
	if n.Operator == "or" {
		flip = Not
	}
	left, err := operand(t, n.Left)
	if err != nil || flip(left).Const == false {
		return left, err
	}
	right, err := operand(t.Assuming(flip(left)), n.Right)
	return flip(And(flip(left), flip(right))), err
}

func notNil(v Value) Value {
	c := Of(gocode.Binary(v.Expr, "!=", gocode.Code("nil")), shape.Bool)
	c.IfTrue = []string{v.Code}
	return c
}

func (t Translator) truth(v Value) (Value, error) {
	if v.Pointer && v.Nil == Null && !t.Known[v.Code] {
		c, err := t.Assuming(notNil(v)).truth(v)
		return And(notNil(v), c), err
	}
	v, err := t.Plain(v)
	if err != nil {
		return v, err
	}
	if v.Type.Mixed || v.isLoose() {
		return v, ErrUnsupported
	}
	switch v.Type.Kind {
	case shape.Bool:
		return v, nil
	case shape.Text:
		return Of(gocode.Binary(v.Expr, "!=", gocode.String("")), shape.Bool), nil
	case shape.Int:
		return Of(gocode.Binary(v.Expr, "!=", gocode.Int(0)), shape.Bool), nil
	case shape.List, shape.Struct:
		if t.hasLength(v) {
			return Of(gocode.Binary(gocode.Call("len", v.Expr), ">", gocode.Int(0)), shape.Bool), nil
		}
	}
	return v, v.Mismatch()
}

// hasLength reports whether a value is a collection that Go can count. Once nothing else tells the
// type of its items, they stay YAML.
func (t Translator) hasLength(v Value) bool {
	isList := v.Type.Kind == shape.List
	if t.Guess && v.Source != "" && (isList && !v.Type.Concrete() || v.Type.Kind == shape.Struct && len(v.Type.Keys) == 0) {
		v.Type.Counted = true
	}
	return isList && v.Type.Concrete() || v.Type.IsMap()
}

// operands returns two values of the same type.
func (t Translator) operands(left, right syntax.Expr) (a, b Value, err error) {
	if a, err = t.plain(left); err == nil {
		b, err = t.plain(right)
	}
	if err == nil && !shape.Unify(a.Type, b.Type) {
		err = ErrUnsupported
	}
	return a, b, err
}

func (t Translator) binary(n *syntax.Binary) (Value, error) {
	switch n.Operator {
	case "and", "or": // these return an operand, which is the truth only of booleans
		return t.logical(n, func(t Translator, x syntax.Expr) (Value, error) {
			v, err := t.plain(x)
			if err == nil && v.Type.Kind != shape.Bool {
				err = v.Mismatch()
			}
			return v, err
		})
	case "~":
		left, err := t.text(n.Left)
		if err != nil {
			return Value{}, err
		}
		right, err := t.text(n.Right)
		return Of(gocode.Concat(left, right), shape.Text), err
	}
	a, err := t.plain(n.Left)
	if err != nil {
		return a, err
	}
	b, err := t.plain(n.Right)
	switch {
	case err != nil:
		return b, err
	case n.Operator == "+" && shape.Join(a.Type, b.Type):
		if b.Type.Open {
			a.Type.MarkOpen()
		}
		return concat(a, b), nil
	case !shape.Unify(a.Type, b.Type):
	case a.Type.Kind == shape.Int && slices.Contains([]string{"+", "-", "*"}, n.Operator):
		return Of(gocode.Binary(a.Expr, n.Operator, b.Expr), shape.Int), nil
	case a.Type.Kind == shape.Text && n.Operator == "+":
		a.Type.Raw, b.Type.Raw = true, true
		return Of(gocode.Concat(a.Expr, b.Expr), shape.Text), nil
	}
	return a, ErrUnsupported
}

// concat joins two lists. It leaves out an empty literal, which may not spell its type.
func concat(a, b Value) Value {
	if items, literal := a.Items(); literal && len(items) == 0 {
		return b
	} else if items, literal := b.Items(); literal && len(items) == 0 {
		return a
	}
	return Value{Expr: gocode.Call("slices.Concat", a.Expr, b.Expr), Type: a.Type}
}

func (t Translator) comparison(n *syntax.Comparison) (Value, error) {
	if len(n.Operators) > 1 {
		return Value{}, ErrUnsupported
	}
	left, operator, right := n.Operands[0], n.Operators[0], n.Operands[1]
	equality := operator == "==" || operator == "!="
	var v Value
	var err error
	switch list, isList := right.(*syntax.List); {
	case operator == "in" || operator == "not in":
		v, err = t.contains(right, left)
	case equality && isFind(left) && isMinusOne(right): // other offsets would be in bytes
		call := left.(*syntax.Call)
		v, err = t.function("strings.Contains", shape.Bool, call.Function.(*syntax.Attribute).Of, call.Positional[0])
		v = Not(v)
	case equality && isConstant(right, nil):
		v, err = t.isNone(left)
	case equality && isList && len(list.Items) == 0:
		if v, err = t.plain(left); err == nil && (!v.Type.Want(shape.List) || !t.hasLength(v)) {
			err = v.Mismatch()
		}
		v = Of(gocode.Binary(gocode.Call("len", v.Expr), "==", gocode.Int(0)), shape.Bool)
	default:
		return t.compare(left, operator, right)
	}
	if operator == "not in" || operator == "!=" {
		v = Not(v)
	}
	return v, err
}

// isFind reports whether an expression is like text.find(part).
func isFind(x syntax.Expr) bool {
	call, ok := x.(*syntax.Call)
	if !ok || len(call.Positional) != 1 {
		return false
	}
	method, ok := call.Function.(*syntax.Attribute)
	return ok && method.Name == "find"
}

func isMinusOne(x syntax.Expr) bool {
	n, ok := x.(*syntax.Unary)
	return ok && n.Operator == "-" && isConstant(n.Operand, int64(1)) || isConstant(x, int64(-1))
}

// isLoose reports whether a value is text that the inventory may have given as a boolean or a number.
// The field then has "False" or "0", while Jinja sees the variable itself.
func (v Value) isLoose() bool { return v.Type.Kind == shape.Text && v.Type.Open }

// confuses reports whether Go could find a value equal to another where Jinja would not.
func confuses(v Value, other gocode.Expr) bool {
	text, constant := other.Text()
	_, err := strconv.ParseFloat(text, 64)
	return v.isLoose() && (!constant || err == nil || text == "True" || text == "False")
}

func (t Translator) compare(left syntax.Expr, operator string, right syntax.Expr) (Value, error) {
	a, b, err := t.operands(left, right)
	equality := operator == "==" || operator == "!="
	switch {
	case err != nil:
		return a, err
	case confuses(a, b.Expr) || confuses(b, a.Expr) || !equality && (a.isLoose() || b.isLoose()):
	case a.Type.Kind == shape.Bool && equality && b.Const != nil:
		if b.Const != (operator == "==") {
			a = Not(a)
		}
		return a, nil
	case a.Type.Kind == shape.Text || a.Type.Kind == shape.Int || a.Type.Kind == shape.Bool && equality:
		return Of(gocode.Binary(a.Expr, operator, b.Expr), shape.Bool), nil
	}
	return a, ErrUnsupported
}

func (t Translator) contains(whole, part syntax.Expr) (Value, error) {
	all, err := t.plain(whole)
	if err != nil {
		return all, err
	}
	if _, isKey := constant[string](part); isKey && all.Type.Kind == shape.Struct {
		return t.test(&syntax.Filter{Name: "defined", Subject: &syntax.Item{Of: whole, Key: part}})
	}
	if all.Type.Kind == shape.Text && !all.Type.Mixed {
		all.Type.Raw = true
		e, err := t.onlyText(part)
		return Of(gocode.Call("strings.Contains", all.Expr, e), shape.Bool), err
	}
	one, err := t.plain(part)
	if err != nil {
		return one, err
	}
	if all.Type.Kind != shape.List || !shape.Unify(all.Type.Item, one.Type) || one.Type.Kind > shape.Bool {
		return all, all.Mismatch()
	}
	items, literal := all.Items()
	isConfused := func(item gocode.Expr) bool { return confuses(one, item) }
	if slices.ContainsFunc(items, isConfused) || !literal && one.isLoose() || confuses(Value{Type: all.Type.Item}, one.Expr) {
		return all, ErrUnsupported
	}
	if literal && len(items) <= 2 {
		var either []gocode.Expr
		for _, item := range items {
			either = append(either, gocode.Binary(one.Expr, "==", item))
		}
		return Of(gocode.Or(either...), shape.Bool), nil
	}
	return Of(gocode.Call("slices.Contains", all.Expr, one.Expr), shape.Bool), nil
}
