package files

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"text/template/parse"

	"github.com/hrun-dev/hrun/internal/secret"
)

// placeholderError reports an action that prints a placeholder instead of a value.
type placeholderError struct {
	problem string
	action  string // empty if the template error already names it
}

func (e *placeholderError) Error() string { return e.problem }

// execute runs a template that [addTests] has rewritten. It changes the functions of t.
func execute(t *template.Template, data any) (string, error) {
	w := &watch{flawed: map[any][]flaw{}}
	t.Funcs(w.functions()).Funcs(template.FuncMap{beginFunction: w.begin, testFunction: w.output})
	var b strings.Builder
	err := t.Execute(&b, data)
	if err == nil {
		return b.String(), nil
	}
	e := templateError(t.Name(), err)
	found, ok := errors.AsType[*placeholderError](err)
	if ok {
		e.At, e.cause = cmp.Or(found.action, e.At), found.problem
	}
	return "", e
}

// watch follows the texts with flaws through one execution. Such a text is an error only once it is printed,
// since a template may just compare it, or replace the mark.
type watch struct {
	flawed map[any][]flaw // by [identity]
	recent []flaw         // of the current action, where a method or slice may have made another text from them
}

// identity tells a text from an equal one of another origin. It stays the same in a variable, and as the dot.
func identity(text string) any { return reflect.ValueOf(text).UnsafePointer() }

// made returns a text that a function has made, and notes which of the flaws it shows. No template has
// a use for the mask of a secret, so that is an error at once.
func (w *watch) made(text string, flaws []flaw) (string, error) {
	flaws = shownIn(text, flaws)
	if len(flaws) == 0 {
		return text, nil
	}
	if slices.ContainsFunc(flaws, func(f flaw) bool { return f.problem == isSecret }) {
		return "", &placeholderError{problem: isSecret}
	}
	text = strings.Clone(text) // equal texts may share their memory
	w.flawed[identity(text)] = flaws
	w.recent = append(w.recent, flaws...)
	return text, nil
}

// inherited returns the flaws of those values that a function has made.
func (w *watch) inherited(values ...any) (all []flaw) {
	for _, value := range values {
		text, _ := value.(string)
		for _, f := range shownIn(text, w.flawed[identity(text)]) {
			if !slices.Contains(all, f) {
				all = append(all, f)
			}
		}
	}
	return all
}

// derived is [watch.made] for a text that is made from other texts.
func (w *watch) derived(text string, from ...any) (string, error) {
	return w.made(text, w.inherited(from...))
}

// printed is [watch.made] for a text in which fmt has printed values in their default formats.
func (w *watch) printed(text string, values ...any) (string, error) {
	flaws := w.inherited(values...)
	for _, value := range values {
		flaws = append(flaws, printing{text: text, verb: 'v'}.flaws(value)...)
	}
	return w.made(text, flaws)
}

// functions returns the template functions. The package documentation lists them. The value comes last, so
// that it can be piped in. Unlike those of text/template, they do not print the address of an optional value.
func (w *watch) functions() template.FuncMap {
	formatting := func(format func(...any) string) any {
		return func(values ...any) (string, error) {
			values = pointees(values)
			return w.printed(format(values...), values...)
		}
	}
	editing := func(edit func(string) string) any {
		return func(text string) (string, error) { return w.derived(edit(text), text) }
	}
	encoding := func(encode func(any) (string, error)) any {
		return func(value any) (string, error) {
			text, err := encode(value)
			if err != nil {
				return "", err
			}
			return w.derived(text, value)
		}
	}
	escaping := func(escape func(...any) string) any {
		return func(values ...any) (string, error) { return w.escaped(escape, values) }
	}
	return template.FuncMap{
		"print":    formatting(fmt.Sprint),
		"println":  formatting(fmt.Sprintln),
		"printf":   w.printf,
		"html":     escaping(template.HTMLEscaper),
		"js":       escaping(template.JSEscaper),
		"urlquery": escaping(template.URLQueryEscaper),
		"default":  orDefault,
		"indent":   func(width int, text string) (string, error) { return w.derived(indent(width, text), text) },
		"nindent":  func(width int, text string) (string, error) { return w.derived("\n"+indent(width, text), text) },
		"join":     w.join,
		"quote":    w.quote,
		"replace":  w.replace,
		"lower":    editing(strings.ToLower),
		"upper":    editing(strings.ToUpper),
		"trim":     editing(strings.TrimSpace),
		"toJson":   encoding(toJSON),
		"toYaml":   encoding(toYAML),
	}
}

func (w *watch) printf(format string, values ...any) (string, error) {
	values = operands(format, values)
	text := fmt.Sprintf(format, values...)
	return w.made(text, slices.Concat(flawsOfPrintf(text, format, values), w.inherited(values...), w.inherited(format)))
}

func (w *watch) quote(value any) (string, error) {
	value = pointee(value)
	return w.printed(strconv.Quote(fmt.Sprint(value)), value)
}

func (w *watch) replace(from, to, text string) (string, error) {
	return w.derived(strings.ReplaceAll(text, from, to), to, text)
}

func (w *watch) join(separator string, list any) (string, error) {
	items, err := itemsOf(list)
	if err != nil {
		return "", err
	}
	err = noSecret(list)
	if err != nil {
		return "", err
	}
	texts, sources := make([]string, len(items)), []any{separator}
	for i, item := range pointees(items) {
		texts[i], err = w.printed(fmt.Sprint(item), item)
		if err != nil {
			return "", err
		}
		sources = append(sources, texts[i])
	}
	return w.derived(strings.Join(texts, separator), sources...)
}

// escaped prints the values before it escapes them, since that changes the marks too.
func (w *watch) escaped(escape func(...any) string, values []any) (string, error) {
	reflected := make([]reflect.Value, len(values))
	for i, value := range values {
		reflected[i] = reflect.ValueOf(value)
	}
	text, err := w.asAction(reflected...)
	if err != nil {
		return "", err
	}
	flaws := w.inherited(text)
	for i := range flaws {
		flaws[i].mark = escape(flaws[i].mark)
	}
	return w.made(escape(text), flaws)
}

// asAction prints values as an action does.
func (w *watch) asAction(values ...reflect.Value) (string, error) {
	all := make([]any, len(values))
	for i, v := range values {
		var err error
		all[i], err = w.printable(v)
		if err != nil {
			return "", err
		}
	}
	return w.printed(fmt.Sprint(all...), all...)
}

// printable returns what text/template passes to fmt for a value.
func (w *watch) printable(v reflect.Value) (any, error) {
	for (v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface) && !v.IsNil() {
		v = v.Elem()
	}
	switch {
	case !v.IsValid():
		return w.made(noValueText, []flaw{{isNil, noValueText}})
	case v.CanAddr() && !isStringer(v.Type()) && isStringer(v.Addr().Type()):
		return v.Addr().Interface(), nil
	}
	return v.Interface(), nil
}

// begin precedes each action that prints something.
func (w *watch) begin() string {
	w.recent = nil
	return ""
}

// output returns the text of an action, or an error if that has a flaw. It takes a [reflect.Value] because
// a copy of a field would lack the methods of its pointer.
func (w *watch) output(action string, v reflect.Value) (string, error) {
	text, err := w.asAction(v)
	if err != nil {
		return "", &placeholderError{err.Error(), action}
	}
	flaws := shownIn(text, w.recent)
	if len(flaws) > 0 {
		return "", &placeholderError{flaws[0].problem, action}
	}
	return text, nil
}

// The names of [watch.begin] and [watch.output] in a template.
const (
	beginFunction = "_begin"
	testFunction  = "_output"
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
