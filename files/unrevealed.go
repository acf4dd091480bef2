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

// unrevealedError reports an action that prints a secret.
type unrevealedError struct {
	action string // empty if the template error already names it
}

func (*unrevealedError) Error() string {
	return "the value is a secret and would be written as " + secret.Placeholder + ": call its Reveal method"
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
			return formatted(fmt.Sprintf(format, operands(format, values)...), values)
		},
		"print":   func(values ...any) (string, error) { return formatted(fmt.Sprint(pointees(values)...), values) },
		"println": func(values ...any) (string, error) { return formatted(fmt.Sprintln(pointees(values)...), values) },
		"html":    func(values ...any) (string, error) { return formatted(template.HTMLEscaper(values...), values) },
		"js":      func(values ...any) (string, error) { return formatted(template.JSEscaper(values...), values) },
	})
	for _, part := range t.Templates() {
		if part.Tree != nil {
			pipe(part.Tree, part.Root, check)
		}
	}
	err := t.Execute(io.Discard, data)
	found := &unrevealedError{}
	if !errors.As(err, &found) {
		return nil
	}
	e := templateError(name, err)
	e.At, e.cause = cmp.Or(found.action, e.At), found.Error()
	return e
}

// formatted returns text, or an error if it contains a masked secret from
// values.
func formatted(text string, values []any) (string, error) {
	if strings.Contains(text, secret.Placeholder) && slices.ContainsFunc(values, hides) {
		return "", &unrevealedError{}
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
			err = &unrevealedError{}
		}
		return encoded && err == nil
	})
	return err
}
