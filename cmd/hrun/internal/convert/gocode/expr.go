// Package gocode builds Go source text. Text from a role only ever enters it as a quoted string, a
// comment or a cleaned name.
package gocode

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Expr is a Go expression. The zero value is no expression, such as an argument that is not given.
// It names packages without importing them; see [File].
type Expr struct {
	Code  string
	Const any // its value, if it is a literal: a string, an int, a bool, an fs.FileMode or a []string

	level    int    // of its outermost operator, as in the Go specification; 0 means none
	parts    []Expr // of a concatenation, or the items of a list
	opposite *Expr  // a better way to write its negation

	tests []test // the comparisons with literals that it is, or that it joins
}

// test is a comparison of a variable with a literal.
type test struct{ variable, operator, literal string }

// Code returns an operand, such as a name or a call. The arguments may be expressions.
func Code(format string, args ...any) Expr { return Expr{Code: fmt.Sprintf(format, args...)} }

func (e Expr) String() string { return e.Code }

// IsZero reports whether there is no expression.
func (e Expr) IsZero() bool { return e.Code == "" }

// Text returns the value of a string literal.
func (e Expr) Text() (text string, constant bool) {
	text, constant = e.Const.(string)
	return text, constant
}

// Parts returns the operands of a concatenation, and otherwise e itself.
func (e Expr) Parts() []Expr {
	if e.level == additive && e.parts != nil {
		return e.parts
	}
	return []Expr{e}
}

// Items returns the items of a list literal, and whether e is one.
func (e Expr) Items() ([]Expr, bool) { return e.parts, e.level == 0 && e.parts != nil }

// String returns a string literal, in backquotes if that is easier to read.
func String(s string) Expr {
	printable := utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool {
		return r == '`' || r != '\n' && r != '\t' && !unicode.IsPrint(r)
	})
	if printable && (strings.ContainsAny(s, `"\`) && !strings.Contains(s, "\n") || strings.Count(s, "\n") > 1) {
		return Expr{Code: "`" + s + "`", Const: s}
	}
	return Expr{Code: strconv.Quote(s), Const: s}
}

// Int returns an integer literal.
func Int(n int) Expr { return Expr{Code: strconv.Itoa(n), Const: n} }

// Bool returns true or false.
func Bool(b bool) Expr { return Expr{Code: strconv.FormatBool(b), Const: b} }

// List returns a slice literal with items of a type.
func List(of string, items ...Expr) Expr {
	e := Expr{Code: "[]" + of + braces(items), parts: append([]Expr{}, items...)}
	texts := []string{}
	for _, item := range items {
		if text, ok := item.Text(); ok {
			texts = append(texts, text)
		}
	}
	if of == "string" && len(texts) == len(items) {
		e.Const = texts
	}
	return e
}

// Field is a key and a value of a composite literal.
type Field struct {
	Name  string
	Value Expr
}

// F returns a field.
func F(name string, value Expr) Field { return Field{name, value} }

// Struct returns a composite literal. It leaves out the fields without a value, and those that are
// the literal "", 0 or false.
func Struct(typ string, fields ...Field) Expr {
	var items []Expr
	for _, f := range fields {
		if v := f.Value; !v.IsZero() && v.Const != "" && v.Const != 0 && v.Const != false {
			items = append(items, Code("%s: %s", f.Name, v))
		}
	}
	return Expr{Code: typ + braces(items)}
}

// width is the longest list that stays on one line.
const width = 100

// braces fills lines with the items.
func braces(items []Expr) string {
	lines := []string{""}
	for _, item := range items {
		last := &lines[len(lines)-1]
		if *last == "" {
			*last = item.Code
		} else if len(*last)+len(item.Code) < width && !strings.Contains(*last+item.Code, "\n") && item.Code[0] != '{' {
			*last += ", " + item.Code
		} else {
			lines = append(lines, item.Code)
		}
	}
	if len(lines) == 1 && !strings.Contains(lines[0], "\n") {
		return "{" + lines[0] + "}"
	}
	return "{\n" + strings.Join(lines, ",\n") + ",\n}"
}

// Call returns a call of a function, or a conversion.
func Call(function string, args ...Expr) Expr {
	var all []string
	for _, a := range args {
		all = append(all, a.Code)
	}
	return Expr{Code: function + "(" + strings.Join(all, ", ") + ")"}
}

// The levels of operators.
const (
	or = iota + 1
	and
	comparison
	additive
	multiplicative
	unary
)

// Concat joins strings, and merges adjacent literals.
func Concat(all ...Expr) Expr {
	var parts []Expr
	for _, e := range all {
		for _, p := range e.Parts() {
			text, constant := p.Text()
			if p.IsZero() || constant && text == "" {
				continue
			}
			if n := len(parts); constant && n > 0 {
				if before, ok := parts[n-1].Text(); ok {
					parts[n-1] = String(before + text)
					continue
				}
			}
			parts = append(parts, p)
		}
	}
	if len(parts) == 0 {
		return String("")
	}
	joined := parts[0]
	for _, p := range parts[1:] {
		joined = Expr{Code: joined.Code + " + " + p.Code, level: additive, parts: parts}
	}
	return joined
}

// Binary applies one of Go's comparison or arithmetic operators.
func Binary(left Expr, operator string, right Expr) Expr {
	if (operator == "==" || operator == "!=") && left.Const != nil && right.Const != nil {
		return Bool((left.Code == right.Code) == (operator == "=="))
	}
	opposites := map[string]string{"==": "!=", "!=": "==", "<": ">=", ">=": "<", ">": "<=", "<=": ">"}
	level := additive
	if _, compares := opposites[operator]; compares {
		level = comparison
		if left.Const != nil && right.Const == nil {
			left, right = right, left
			operator = strings.NewReplacer("<", ">", ">", "<").Replace(operator)
		}
	} else if operator == "*" {
		level = multiplicative
	}
	write := func(operator string) Expr {
		e := Expr{Code: left.within(level) + " " + operator + " " + right.within(level+1), level: level}
		if right.Const != nil && !strings.Contains(left.Code, "(") {
			e.tests = []test{{left.Code, operator, right.Code}}
		}
		return e
	}
	e := write(operator)
	if level == comparison {
		e.opposite = new(write(opposites[operator]))
	}
	return e
}

// within returns the code as an operand of an operator.
func (e Expr) within(level int) string {
	if e.level != 0 && e.level < level {
		return "(" + e.Code + ")"
	}
	return e.Code
}

// Operand returns e in parentheses, unless a selector or an index can follow it as it is.
func (e Expr) Operand() string { return e.within(unary + 1) }

// Deref returns what a pointer points to.
func Deref(pointer Expr) Expr { return Expr{Code: "*" + pointer.Code, level: unary} }

// Not returns the negation of a condition.
func Not(e Expr) Expr {
	if b, ok := e.Const.(bool); ok {
		return Bool(!b)
	}
	not := Expr{Code: "!" + e.within(unary), level: unary}
	if e.opposite != nil {
		not = *e.opposite
	}
	not.opposite = &e
	return not
}

// And returns a condition that holds if all do. Of none, that is true.
func And(all ...Expr) Expr { return logical(and, all) }

// Or returns a condition that holds if any does.
func Or(all ...Expr) Expr { return logical(or, all) }

func logical(level int, all []Expr) Expr {
	var operands []Expr
	for _, e := range all {
		if e.Const == (level == or) {
			return e
		}
		if e.Const == nil && !e.IsZero() && !slices.ContainsFunc(operands, func(o Expr) bool { return o.Code == e.Code }) {
			operands = append(operands, e)
		}
	}
	switch len(operands) {
	case 0:
		return Bool(level == and)
	case 1:
		return operands[0]
	}
	write := func(level int, negate bool) Expr {
		var codes []string
		var tests []test
		for _, e := range operands {
			if negate {
				e = Not(e)
			}
			codes = append(codes, e.within(level))
			if e.level == level || e.level == comparison {
				tests = append(tests, e.tests...)
			}
		}
		return Expr{Code: strings.Join(codes, map[int]string{and: " && ", or: " || "}[level]), level: level, tests: tests}
	}
	e := write(level, false)
	for _, a := range e.tests { // vet rejects x != 1 || x != 2, which roles do write
		decides := func(b test) bool {
			return b.variable == a.variable && b.operator == a.operator && b.literal != a.literal
		}
		if a.operator == map[int]string{and: "==", or: "!="}[level] && slices.ContainsFunc(e.tests, decides) {
			return Bool(level == or)
		}
	}
	e.opposite = new(write(and+or-level, true))
	return e
}
