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
)

// masked duplicates sh.Masked, because this package imports no other hrun
// package.
const masked = "(secret)"

// unrevealedError reports an action that prints a secret.
type unrevealedError struct {
	action string // empty if the template error already names it
}

func (*unrevealedError) Error() string {
	return "the value is a secret and would be written as " + masked + ": call its Reveal method"
}

// unrevealed returns a [TemplateError] for the action that printed a secret, or
// nil if "(secret)" came from elsewhere. It rewrites t to pipe every action
// through a check, so t must not be reused.
func unrevealed(t *template.Template, name string, data any) error {
	const check = "_revealed"
	t.Funcs(template.FuncMap{
		check: func(action string, value any) (any, error) {
			if hides(value) {
				return nil, &unrevealedError{action}
			}
			return value, nil
		},
		"printf": func(format string, values ...any) (string, error) {
			return formatted(fmt.Sprintf(format, values...), values)
		},
		"print":   func(values ...any) (string, error) { return formatted(fmt.Sprint(values...), values) },
		"println": func(values ...any) (string, error) { return formatted(fmt.Sprintln(values...), values) },
		"html":    func(values ...any) (string, error) { return formatted(template.HTMLEscaper(values...), values) },
		"js":      func(values ...any) (string, error) { return formatted(template.JSEscaper(values...), values) },
	})
	for _, part := range t.Templates() {
		if part.Tree != nil {
			pipe(part.Tree, part.Root, check)
		}
	}
	err := t.Execute(io.Discard, data)
	secret := &unrevealedError{}
	if !errors.As(err, &secret) {
		return nil
	}
	e := templateError(name, err)
	e.At, e.cause = cmp.Or(secret.action, e.At), secret.Error()
	return e
}

// formatted returns text, or an error if it contains a masked secret from
// values.
func formatted(text string, values []any) (string, error) {
	if strings.Contains(text, masked) && slices.ContainsFunc(values, hides) {
		return "", &unrevealedError{}
	}
	return text, nil
}

// hides reports whether value is or contains a secret. A plain string that
// contains the mask does not count.
func hides(value any) bool {
	v := reflect.ValueOf(value)
	return strings.Contains(fmt.Sprint(value), masked) && (v.Kind() != reflect.String || !strings.Contains(v.String(), masked))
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
func noSecret(value any) error {
	if holdsSecret(reflect.ValueOf(value), map[uintptr]bool{}) {
		return &unrevealedError{}
	}
	return nil
}

func holdsSecret(v reflect.Value, seen map[uintptr]bool) bool {
	if !v.IsValid() {
		return false
	}
	if v.Type().Implements(reflect.TypeFor[interface{ Reveal() string }]()) {
		return true
	}
	switch v.Kind() {
	case reflect.Pointer:
		first := !seen[v.Pointer()]
		seen[v.Pointer()] = true
		return first && holdsSecret(v.Elem(), seen)
	case reflect.Interface:
		return holdsSecret(v.Elem(), seen)
	case reflect.Struct:
		for field, f := range v.Fields() {
			if (field.IsExported() || field.Anonymous) && holdsSecret(f, seen) {
				return true
			}
		}
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, item := range v.Seq2() {
			if holdsSecret(item, seen) {
				return true
			}
		}
	}
	return false
}
