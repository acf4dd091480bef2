package jinja

import (
	"math/big"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// eval returns the value of an expression, which may be in a box.
func (e *evaluation) eval(x syntax.Expr, s *scope) any {
	e.enter()
	v := e.compute(x, s)
	e.depth--
	if e.env.Readings != nil {
		e.noteReading(x, v, s)
	}
	return v
}

// value is like eval, but without the box.
func (e *evaluation) value(x syntax.Expr, s *scope) any { return e.unbox(e.eval(x, s)) }

func (e *evaluation) evalAll(all []syntax.Expr, s *scope) []any {
	values := make([]any, len(all))
	for i, x := range all {
		values[i] = e.eval(x, s)
	}
	return values
}

// made accounts for a value that an operator has made.
func (e *evaluation) made(v any) any { return e.box(e.env.Budget.charge(v)) }

// computed is like made, for an operator whose text is not a !vault value even if its operand is.
func (e *evaluation) computed(v any) any {
	if is[string](v) {
		v = e.env.Vaulted.unmarked(v)
	}
	return e.made(v)
}

// list returns new items, which are already boxed if need be, as a list.
func (e *evaluation) list(items []any) any {
	if e.mutable {
		return e.env.Budget.charge(&list{items: items, open: true})
	}
	return e.env.Budget.charge(items)
}

// dict is like list, for a mapping.
func (e *evaluation) dict(d *Dict) any {
	if e.mutable {
		return e.env.Budget.charge(&table{entries: *d})
	}
	return e.env.Budget.charge(d)
}

func (e *evaluation) compute(x syntax.Expr, s *scope) any {
	switch n := x.(type) {
	case *syntax.Constant:
		if n.Embedded {
			return e.embedded(n, s)
		}
		if i, ok := n.Value.(*big.Int); ok {
			return Integer(i)
		}
		return n.Value
	case *syntax.Name:
		e.line = n.Line
		return e.variable(n.Name, s)
	case *syntax.Attribute:
		return e.attribute(n, e.eval(n.Of, s))
	case *syntax.Item:
		return e.item(e.eval(n.Of, s), e.value(n.Key, s), n.Source)
	case *syntax.Slice:
		return e.slice(n, s)
	case *syntax.Filter:
		return e.filter(n, s)
	case *syntax.Call:
		return e.call(n, s)
	case *syntax.List:
		return e.list(e.evalAll(n.Items, s))
	case *syntax.Tuple:
		return e.env.Budget.charge(Tuple(e.evalAll(n.Items, s)))
	case *syntax.Dict:
		return e.dict(DictOf(e.evalAll(n.Pairs, s)...))
	case *syntax.Unary:
		return unary(n.Operator, e.eval(n.Operand, s))
	case *syntax.Binary:
		return e.binary(n, s)
	case *syntax.Comparison:
		return e.comparison(n, s)
	case *syntax.Conditional:
		if truth(e.eval(n.Condition, s)) {
			return e.eval(n.Then, s)
		} else if n.Else != nil {
			return e.eval(n.Else, s)
		}
		return Undefined{blank: true}
	case *syntax.Capture:
		return e.capture(func() { e.run(n.Body, s.inner()) })
	}
	return &macro{x.(*syntax.Macro), e.template, s}
}

func (e *evaluation) attribute(n *syntax.Attribute, of any) any {
	if hasMethod(of, n.Name) {
		return &method{of, n.Name}
	}
	v := e.item(of, n.Name, n.Source)
	if u, ok := v.(Undefined); ok && !is[Undefined](of) && u.Reason == n.Source+" is undefined" {
		return Undefined{Reason: u.Reason + ": " + strings.TrimSuffix(n.Source, "."+n.Name) + " has no attribute '" + n.Name + "'"}
	}
	return v
}

// item returns of[key]. If there is none, the source describes the undefined value.
func (e *evaluation) item(of, key any, source string) any {
	var v any = Undefined{}
	switch t := of.(type) {
	case *table:
		v = t.live(key)
	case *list:
		if is[int64](numeric(key)) {
			of = t.live()
		}
	}
	if isMissing(v) {
		v = item(of, key)
	}
	if isMissing(v) && is[string](key) && is[string](of) {
		if other, ok := e.reread(nil, nil, of); ok {
			v = item(other, key)
			if !isMissing(v) {
				e.warnReread(of)
				v = e.box(v)
			}
		}
	}
	if isMissing(v) {
		e.env.noteAbsent(of, key)
		return Undefined{Reason: source + " is undefined"}
	}
	return v
}

func (e *evaluation) slice(n *syntax.Slice, s *scope) any {
	of := e.value(n.Of, s)
	var bounds [3]any
	for i, x := range n.Bounds {
		if x != nil {
			bounds[i] = e.value(x, s)
		}
	}
	v := e.tolerate(n.Of, s, of, func(of any) any { return slice(of, bounds[0], bounds[1], bounds[2]) })
	if text, ok := plain(of).(string); ok && e.env.Sliced != nil {
		e.env.Sliced(text, v)
	}
	return e.computed(v)
}

func unary(operator string, v any) any {
	switch operator {
	case "not":
		return !truth(v)
	case "+":
		return negate(negate(v))
	}
	return negate(v)
}

func (e *evaluation) binary(n *syntax.Binary, s *scope) any {
	left := e.eval(n.Left, s)
	if n.Operator == "and" || n.Operator == "or" {
		if truth(left) == (n.Operator == "or") {
			return left
		}
		return e.eval(n.Right, s)
	}
	right := e.value(n.Right, s)
	left, e.line = e.unbox(left), n.Line
	if n.Operator == "+" && is[string](plain(left)) != is[string](plain(right)) {
		left, right = e.addends(n, s, left, right)
	}
	return e.computed(operate(n.Operator, left, right))
}

func (e *evaluation) comparison(n *syntax.Comparison, s *scope) bool {
	left := e.value(n.Operands[0], s)
	if found, decided := e.partlyContains(n, s, left); decided {
		return found == (n.Operators[0] == "in")
	}
	for i, operator := range n.Operators {
		right := e.value(n.Operands[i+1], s)
		e.line = n.Line
		a, b := left, right
		if operator == "in" || operator == "not in" {
			a, b = e.members(n.Operands[i:], s, a, b)
			e.env.noteAbsent(b, a)
		}
		if !holds(operator, a, b) {
			return false
		}
		left = right
	}
	return true
}

// partlyContains asks [Environment.Contains] about a comparison of the form "item in name".
func (e *evaluation) partlyContains(n *syntax.Comparison, s *scope, item any) (found, decided bool) {
	name, ok := n.Operands[1].(*syntax.Name)
	if e.env.Contains == nil || !ok || len(n.Operators) > 1 || n.Operators[0] != "in" && n.Operators[0] != "not in" {
		return false, false
	}
	if _, local := s.local(name.Name); local {
		return false, false
	}
	return e.env.Contains(name.Name, plain(item))
}

// arguments evaluates the arguments of a call, and keeps their boxes.
func (e *evaluation) arguments(a *syntax.Arguments, s *scope) *call {
	c := &call{env: &e.env, positional: e.evalAll(a.Positional, s), names: a.Names}
	if a.Star != nil {
		c.positional = append(c.positional, liveItems(e.eval(a.Star, s))...)
	}
	c.named = e.evalAll(a.Named, s)
	if a.StarStar != nil {
		m := as[Mapping](e.eval(a.StarStar, s))
		c.names = slices.Clone(c.names)
		for _, key := range keysOf(m) {
			c.names, c.named = append(c.names, as[string](key)), append(c.named, liveValue(m, key))
		}
	}
	return c
}

// unboxed takes the arguments out of their boxes.
func (e *evaluation) unboxed(c *call) *call {
	if e.mutable {
		c.positional, c.named = mapped(c.positional, e.unbox), mapped(c.named, e.unbox)
	}
	return c
}

// filter applies a filter or a test.
func (e *evaluation) filter(n *syntax.Filter, s *scope) any {
	if v, ok := e.onCiphertext(n, s); ok {
		return v
	}
	subject := e.eval(n.Subject, s)
	var c *call
	switch simple := n.Named == nil && n.Star == nil && n.StarStar == nil; {
	case simple && n.Test && n.Positional == nil && (n.Name == "defined" || n.Name == "undefined"):
		return is[Undefined](subject) == (n.Name == "undefined")
	case simple && !n.Test && len(n.Positional) <= 2 && (n.Name == "default" || n.Name == "d"):
		return e.fallback(n, subject, s)
	case simple && !n.Test && builtinName(n.Name) == "ternary":
		choices := mapped(n.Positional, func(x syntax.Expr) any { return e.alternative(x, s) })
		c = &call{env: &e.env, positional: choices}
	default:
		c = e.arguments(&n.Arguments, s)
	}
	e.unboxed(c)
	subject, e.line = e.unbox(subject), n.Line
	if n.Test {
		return e.tolerate(n.Subject, s, subject, func(v any) any { return applyTest(n.Written, v, new(*c)) })
	}
	v := e.propagate(func() any {
		return e.tolerate(n.Subject, s, subject, func(v any) any { return applyFilter(n.Written, v, new(*c)) })
	})
	if t, ok := v.(*table); ok && n.Name == "combine" { // roles use it to make a copy
		return t.clone()
	}
	return e.box(v)
}

// fallback is the filter default. It is by far the most common, and must keep a box.
func (e *evaluation) fallback(n *syntax.Filter, subject any, s *scope) any {
	given := [2]any{"", false}
	for i, x := range n.Positional {
		given[i] = e.alternative(x, s)
	}
	omitted := is[Omit](subject) && !e.env.Legacy // current Ansible has dropped such a key by now
	if ifFalse := truth(given[1]); is[Undefined](subject) || omitted || ifFalse && !truth(subject) {
		return known(given[0])
	}
	return subject
}
