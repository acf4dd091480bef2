package jinja

import (
	"cmp"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// Up to 2.18, Ansible turned the number or the none that a template computed into text, and
// the text that spelled a list or a mapping into one. Roles rely on both, so where today's value
// cannot work, the older one is tried with a warning. A value that no template has printed was
// the same in all releases, and gets no second try.

// Rereadable reports whether older releases had another type in place of a template's result.
func Rereadable(v any) bool {
	switch v := v.(type) {
	case nil, int64, BigInt, float64:
		return true
	case string:
		return strings.HasPrefix(v, "[") || strings.HasPrefix(v, "{")
	}
	return false
}

// notePrinted remembers the value of a macro or a block. In a file, its text was never parsed.
func (e *evaluation) notePrinted(v any) {
	if e.env.Legacy || !Rereadable(v) || e.isFile && is[string](v) {
		return
	}
	if e.printed == nil {
		e.printed = map[any]bool{}
	}
	e.printed[v] = true
}

// isPrinted reports whether v, the value of x, is the result of a template. A nil x stands for
// any expression.
func (e *evaluation) isPrinted(x syntax.Expr, s *scope, v any) bool {
	switch x := x.(type) {
	case nil:
		return e.printed[v] || e.env.Printed != nil && e.env.Printed("", v)
	case *syntax.Name:
		if local, ok := s.local(x.Name); ok || isGlobal(x.Name) {
			return !is[*loop](local) && e.isPrinted(nil, s, v)
		}
		return e.env.Printed != nil && e.env.Printed(x.Name, v)
	case *syntax.Attribute:
		return e.isPrinted(x.Of, s, v)
	case *syntax.Item:
		return e.isPrinted(x.Of, s, v)
	case *syntax.Call:
		return e.isPrinted(x.Function, s, v)
	case *syntax.Capture:
		return true
	case *syntax.Filter:
		return (x.Name == "default" || x.Name == "d") &&
			(e.isPrinted(x.Subject, s, v) || len(x.Positional) > 0 && e.isPrinted(x.Positional[0], s, v))
	}
	return false
}

// reread returns the value that older releases would have had in place of v, the value of x.
func (e *evaluation) reread(x syntax.Expr, s *scope, v any) (any, bool) {
	switch {
	case e.env.Legacy || !Rereadable(v) || !e.isPrinted(x, s, v):
		return nil, false
	case v == nil:
		return "", true
	case is[string](v):
		return Literal(v.(string))
	}
	return str(v), true
}

func (e *evaluation) warnReread(v any) {
	switch v.(type) {
	case nil:
		e.warn(`a template that prints nothing is used as text; in current Ansible it is none, and needs "| default('', true)" here`)
	case string:
		e.warn("text is used as the list or mapping that it spells; current Ansible needs from_yaml here")
	default:
		e.warn(`a number is used as text; current Ansible needs "| string" here, or "| int" on the text to compute with it`)
	}
}

// tolerate returns f(v), where v is the value of x. If its type is wrong, it tries again.
func (e *evaluation) tolerate(x syntax.Expr, s *scope, v any, f func(any) any) (result any) {
	if e.env.Legacy || !Rereadable(v) {
		return f(v)
	}
	err := try(func() { result = f(v) })
	if err != nil && errors.As(err, new(mismatch)) {
		if other, ok := e.reread(x, s, v); ok && try(func() { result = f(other) }) == nil {
			e.warnReread(v)
			return result
		}
	}
	check(err)
	return result
}

// collection returns the list or mapping that v spells, or else v.
func (e *evaluation) collection(v any) any {
	if is[string](v) {
		if other, ok := e.reread(nil, nil, v); ok {
			e.warnReread(v)
			return e.box(other)
		}
	}
	return v
}

// asText returns the number or the none that x has read as text, and any other value unchanged.
func (e *evaluation) asText(x syntax.Expr, s *scope, v any) any {
	if !is[string](v) {
		if text, ok := e.reread(x, s, v); ok {
			e.warnReread(v)
			return text
		}
	}
	return v
}

// addends adapts the operands of +, exactly one of which is text.
func (e *evaluation) addends(n *syntax.Binary, s *scope, left, right any) (any, any) {
	if is[[]any](left) || is[[]any](right) {
		return e.unbox(e.collection(left)), e.unbox(e.collection(right))
	}
	return e.asText(n.Left, s, left), e.asText(n.Right, s, right)
}

// members adapts the operands of "in".
func (e *evaluation) members(operands []syntax.Expr, s *scope, member, container any) (any, any) {
	if !is[string](plain(member)) {
		container = e.unbox(e.collection(container))
	}
	switch {
	case is[string](plain(container)):
		member = e.asText(operands[0], s, member)
	case is[string](plain(member)):
		container = e.asText(operands[1], s, container)
	}
	return member, container
}

// propagate returns the result of a filter or a function. As in current Ansible, that is
// undefined if f needs an undefined value, so that a later default applies.
func (e *evaluation) propagate(f func() any) (v any) {
	if e.env.Legacy {
		return f()
	}
	err := try(func() { v = f() })
	if err == nil {
		return v
	}
	if u, ok := err.(Undefined); ok && u.Reason != "" {
		return u
	}
	if !isUndefined(err) {
		check(err)
	}
	return Undefined{Reason: cmp.Or(err.Error(), "a value is undefined")}
}

// embedded evaluates the {{ }} inside a string in the terms of a lookup. The string
// is the author's own text, so no data becomes a template.
func (e *evaluation) embedded(n *syntax.Constant, s *scope) (v any) {
	source := n.Value.(string)
	if !IsTemplate(source) {
		return source
	}
	t, err := parse(source, Syntax{File: e.template.file, Line: e.template.line + n.Line - 1}, syntax.Options{KeepTrailingNewline: true})
	if err != nil { // such as a format for docker
		return source
	}
	e.line = n.Line
	if !e.env.Legacy {
		e.warn("{{ }} inside a string is deprecated; join the parts with ~")
	}
	e.within(t, func() {
		start := len(e.out)
		e.render(t, s, s.frame.isolated)
		v, e.out = e.combine(e.out[start:], true), e.out[:start]
	})
	return e.box(v)
}
