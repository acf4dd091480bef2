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
// that has printed such a text, or has formatted either, is executed again, with a test in every action.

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
	w := watch{refusesSecrets: true}
	t.Funcs(w.functions()).Funcs(template.FuncMap{beginFunction: w.begin, testFunction: w.printable})
	for _, part := range t.Templates() {
		if part.Tree != nil {
			addTests(part.Tree, part.Root)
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

// watch has the functions that turn a value into text, and follows them in one execution. A nil one follows nothing.
type watch struct {
	refusesSecrets bool
	fromSecret     bool     // a function has been given one
	fromNil        []string // no error by themselves, since a template may only compare them
}

func (w *watch) functions() template.FuncMap {
	formatting := func(format func(...any) string) func(...any) (string, error) {
		return func(values ...any) (string, error) { return w.made(format(pointees(values)...), values) }
	}
	// Unlike those of text/template, these do not print the address of an optional value.
	return template.FuncMap{
		"printf": func(format string, values ...any) (string, error) {
			text := fmt.Sprintf(format, operands(format, values)...)
			if isAboutPointer(format) || strings.Contains(format, "%[") { // it may not print every value
				values = slices.DeleteFunc(slices.Clone(values), printsNil)
			}
			return w.made(text, values)
		},
		"print":   formatting(fmt.Sprint),
		"println": formatting(fmt.Sprintln),
		"html":    formatting(template.HTMLEscaper),
		"js":      formatting(template.JSEscaper),
		"urlquery": func(values ...any) (string, error) {
			if slices.ContainsFunc(values, hides) { // the output would not show its mask
				return "", &placeholderError{problem: isSecret}
			}
			return w.made(template.URLQueryEscaper(values...), values)
		},
		"quote": func(value any) (string, error) {
			text, err := quote(value)
			w.note(text, []any{value})
			return text, err
		},
		"join": func(separator string, list any) (string, error) {
			text, err := join(separator, list)
			items, _ := itemsOf(list) // join has the error
			w.note(text, items)
			return text, err
		},
	}
}

// made returns a text that a function has made from some values.
func (w *watch) made(text string, values []any) (string, error) {
	w.note(text, values)
	if w != nil && w.refusesSecrets {
		return formatted(text, values)
	}
	return text, nil
}

func (w *watch) note(text string, values []any) {
	if w == nil || text == "" {
		return
	}
	w.fromSecret = w.fromSecret || slices.ContainsFunc(values, hides)
	if slices.ContainsFunc(values, w.showsNil) {
		w.fromNil = append(w.fromNil, text)
	}
}

// showsNil reports whether a value is nil, or a text that a function has made from nil.
func (w *watch) showsNil(value any) bool {
	text, _ := value.(string)
	text = strings.ToLower(text)
	isPart := func(made string) bool {
		return strings.Contains(text, strings.ToLower(made)) || strings.Contains(text, nilText)
	}
	return printsNil(value) || slices.ContainsFunc(w.fromNil, isPart)
}

// isSuspicious reports whether the execution may have printed a placeholder that its output does not show.
func (w *watch) isSuspicious() bool { return w.fromSecret || len(w.fromNil) > 0 }

// begin precedes each action that prints something.
func (w *watch) begin() string {
	w.fromNil = nil
	return ""
}

// printable returns the value of an action, or an error if that prints a placeholder.
func (w *watch) printable(action string, value any) (any, error) {
	switch {
	case hides(value):
		return nil, &placeholderError{isSecret, action}
	case w.showsNil(value):
		return nil, &placeholderError{isNil, action}
	}
	return value, nil
}

// printsNil is false for a type that prints its nil in another way, such as an empty list.
func printsNil(value any) bool {
	v := reflect.ValueOf(pointee(value))
	isEmpty := v.Kind() == reflect.Pointer && v.IsNil() || v.Kind() == reflect.Slice && v.Len() == 0
	return !v.IsValid() || isEmpty && fmt.Sprint(v.Interface()) == nilText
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

// The names of [watch.begin] and [watch.printable] in a template.
const (
	beginFunction = "_begin"
	testFunction  = "_printable"
)

// addTests rewrites the actions in a list that print something, at any depth. The list may be nil.
func addTests(tree *parse.Tree, list *parse.ListNode) {
	if list == nil {
		return
	}
	inBranches := func(b parse.BranchNode) {
		addTests(tree, b.List)
		addTests(tree, b.ElseList)
	}
	var nodes []parse.Node
	for _, node := range list.Nodes {
		switch n := node.(type) {
		case *parse.IfNode:
			inBranches(n.BranchNode)
		case *parse.RangeNode:
			inBranches(n.BranchNode)
		case *parse.WithNode:
			inBranches(n.BranchNode)
		case *parse.ActionNode:
			if len(n.Pipe.Decl) == 0 {
				nodes = append(nodes, addTest(tree, n))
			}
		}
		nodes = append(nodes, node)
	}
	list.Nodes = nodes
}

// addTest pipes an action through the test, and returns the action that has to precede it.
func addTest(tree *parse.Tree, n *parse.ActionNode) (begin *parse.ActionNode) {
	at := n.Pipe.Cmds[0].Args[0].Position()
	call := func(function string, args ...parse.Node) *parse.CommandNode {
		name := parse.NewIdentifier(function).SetTree(tree).SetPos(at)
		return &parse.CommandNode{NodeType: parse.NodeCommand, Pos: at, Args: append([]parse.Node{name}, args...)}
	}
	source := &parse.StringNode{NodeType: parse.NodeString, Pos: at, Text: n.Pipe.String()}
	n.Pipe.Cmds = append(n.Pipe.Cmds, call(testFunction, source))
	pipe := &parse.PipeNode{NodeType: parse.NodePipe, Pos: at, Cmds: []*parse.CommandNode{call(beginFunction)}}
	return &parse.ActionNode{NodeType: parse.NodeAction, Pos: at, Pipe: pipe}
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
