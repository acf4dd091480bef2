package files

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"text/template"
	"text/template/parse"

	"github.com/hrun-dev/hrun/internal/secret"
)

// Neither a secret nor nil prints its value. The text that takes its place may also be ordinary data, so a template
// whose output has such a text is executed again, with a test in every action.

// What fmt and text/template print for nil.
const (
	nilText     = "<nil>"
	noValueText = "<no value>"
)

// placeholderError reports an action that prints a placeholder instead of a value.
type placeholderError struct {
	problem string
	action  string // empty if the template error already names it
}

func (e *placeholderError) Error() string { return e.problem }

const (
	isSecret = "the value is a secret and would be written as " + secret.Placeholder + ": call its Reveal method"
	isNil    = "the value is nil: set it, or guard it with if, with or default"
)

// hasPlaceholder reports whether the text may contain what a secret or nil prints.
func hasPlaceholder(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, secret.Placeholder) || strings.Contains(text, nilText) || strings.Contains(text, noValueText)
}

// findPlaceholder returns a [TemplateError] for the action that has printed a placeholder, or
// nil if that came from elsewhere. It rewrites t, which must not be reused.
func findPlaceholder(t *template.Template, name string, data any) error {
	const test = "_printable"
	var w watch
	t.Funcs(w.functions()).Funcs(template.FuncMap{test: w.printable})
	for _, part := range t.Templates() {
		if part.Tree != nil {
			pipe(part.Tree, part.Root, test)
		}
	}
	err := t.Execute(io.Discard, data)
	found, ok := errors.AsType[*placeholderError](err)
	if !ok {
		return nil
	}
	e := templateError(name, err)
	e.At, e.cause = cmp.Or(found.action, e.At), found.problem
	return e
}

// watch follows the values of one execution.
type watch struct {
	formattedNil bool // no error by itself, since a template may only compare the result
}

// functions returns those that turn a value into text.
func (w *watch) functions() template.FuncMap {
	note := func(values []any) { w.formattedNil = w.formattedNil || slices.ContainsFunc(values, printsNil) }
	text := func(printed string, values []any) (string, error) {
		note(values)
		return formatted(printed, values)
	}
	return template.FuncMap{
		"printf": func(format string, values ...any) (string, error) {
			return text(fmt.Sprintf(format, operands(format, values)...), values)
		},
		"print":   func(values ...any) (string, error) { return text(fmt.Sprint(pointees(values)...), values) },
		"println": func(values ...any) (string, error) { return text(fmt.Sprintln(pointees(values)...), values) },
		"html":    func(values ...any) (string, error) { return text(template.HTMLEscaper(values...), values) },
		"js":      func(values ...any) (string, error) { return text(template.JSEscaper(values...), values) },
		"quote": func(value any) (string, error) {
			note([]any{value})
			return quote(value)
		},
		"join": func(separator string, list any) (string, error) {
			items, _ := itemsOf(list) // join returns the error
			note(items)
			return join(separator, list)
		},
	}
}

// printable returns the value of an action, or an error if that prints a placeholder.
func (w *watch) printable(action string, value any) (any, error) {
	text, isText := value.(string)
	switch {
	case hides(value):
		return nil, &placeholderError{isSecret, action}
	case printsNil(value), isText && w.formattedNil && strings.Contains(strings.ToLower(text), nilText):
		return nil, &placeholderError{isNil, action}
	}
	return value, nil
}

// printsNil is false for a type that prints its nil in another way, such as an empty list.
func printsNil(value any) bool {
	v := reflect.ValueOf(pointee(value))
	canBeNil := v.Kind() == reflect.Pointer || v.Kind() == reflect.Slice || v.Kind() == reflect.Map
	return !v.IsValid() || canBeNil && v.IsNil() && fmt.Sprint(v.Interface()) == nilText
}

// formatted returns text, or an error if it contains a masked secret from
// values.
func formatted(text string, values []any) (string, error) {
	if strings.Contains(text, secret.Placeholder) && slices.ContainsFunc(values, hides) {
		return "", &placeholderError{problem: isSecret}
	}
	return text, nil
}

// hides reports whether value is or contains a secret. A plain string that
// contains the mask does not count.
func hides(value any) bool {
	value = pointee(value)
	v := reflect.ValueOf(value)
	return strings.Contains(fmt.Sprint(value), secret.Placeholder) && (v.Kind() != reflect.String || !strings.Contains(v.String(), secret.Placeholder))
}

// pipe rewrites every action under node to call function with the action's
// source text and its value.
func pipe(tree *parse.Tree, node parse.Node, function string) {
	branch := func(b parse.BranchNode) {
		pipe(tree, b.List, function)
		pipe(tree, b.ElseList, function)
	}
	switch n := node.(type) {
	case *parse.ListNode:
		if n == nil {
			return
		}
		for _, child := range n.Nodes {
			pipe(tree, child, function)
		}
	case *parse.IfNode:
		branch(n.BranchNode)
	case *parse.RangeNode:
		branch(n.BranchNode)
	case *parse.WithNode:
		branch(n.BranchNode)
	case *parse.ActionNode:
		if len(n.Pipe.Decl) > 0 {
			return // it prints nothing
		}
		at := n.Pipe.Cmds[0].Args[0].Position()
		n.Pipe.Cmds = append(n.Pipe.Cmds, &parse.CommandNode{NodeType: parse.NodeCommand, Pos: at, Args: []parse.Node{
			parse.NewIdentifier(function).SetTree(tree).SetPos(at),
			&parse.StringNode{NodeType: parse.NodeString, Pos: at, Text: n.Pipe.String()},
		}})
	}
}

// noSecret returns an error if encoding the value would write a secret's mask.
func noSecret(value any) (err error) {
	secret.Walk(value, func(p secret.Part) bool {
		encoded := !p.Key && (p.Field.IsExported() || p.Field.Anonymous)
		if encoded && p.Value.Type().Implements(reflect.TypeFor[interface{ Reveal() string }]()) {
			err = &placeholderError{problem: isSecret}
		}
		return encoded && err == nil
	})
	return err
}
