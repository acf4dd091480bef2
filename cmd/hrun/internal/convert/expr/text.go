package expr

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// version translates a comparison of versions. That of a distribution only has numbers.
func (t Translator) version(n *syntax.Filter) (Value, error) {
	v, err := t.expr(n.Subject)
	if err != nil || len(n.Positional) != 2 {
		return v, ErrUnsupported
	}
	own, err := t.As(v, shape.Text)
	if err != nil {
		return v, err
	}
	other, err := t.text(n.Positional[0])
	written, _ := constant[string](n.Positional[1])
	operator := map[string]string{"lt": "<", "le": "<=", "gt": ">", "ge": ">=", "eq": "==", "=": "==", "ne": "!=", "<>": "!="}[written]
	if slices.Contains(strings.Fields("< <= > >= == !="), written) {
		operator = written
	}
	if err != nil || operator == "" {
		return v, ErrUnsupported
	}
	order := gocode.Call("compareLoosely", gocode.Code("h"), own, other)
	if text, _ := other.Text(); text != "" && strings.Trim(text, "0123456789.") == "" &&
		(v.Type.Kind == shape.Int || strings.HasPrefix(v.Source, "ansible_distribution_") && strings.HasSuffix(v.Source, "version")) {
		order = gocode.Call("compareVersions", own, other)
	}
	return Of(gocode.Binary(order, operator, gocode.Int(0)), shape.Bool), nil
}

// index translates an item of a list; -1 is the last. It is undefined if the list is too short.
func (t Translator) index(of syntax.Expr, i int) (Value, error) {
	v, err := t.plain(of)
	switch {
	case err != nil:
		return v, err
	case v.Type.Kind != shape.List || v.Type.Item.Kind == shape.Struct: // text has items too
		return v, v.Mismatch()
	case i == 0 && strings.HasPrefix(v.Code, "strings.Split("): // there is always a first part
		return Of(gocode.Code("%s[0]", v), shape.Text), nil
	}
	source := fmt.Sprintf("item %d of %s", i, cmp.Or(v.Source, "a list"))
	return Value{Expr: gocode.Call("at", v.Expr, gocode.Int(i)), Type: v.Type.Item, Pointer: true, Source: source, Depth: -1, Uncertain: v.Uncertain}, nil
}

func (t Translator) join(list, separator syntax.Expr) (Value, error) {
	v, err := t.plain(list)
	if err != nil {
		return v, err
	} else if !v.Type.Want(shape.List) || !v.Type.Item.Want(shape.Text) {
		return v, v.Mismatch()
	}
	between, err := t.text(separator)
	return Of(gocode.Call("strings.Join", v.Expr, between), shape.Text), err
}

// onlyText is like [Translator.text] for a use that fails with a number.
func (t Translator) onlyText(x syntax.Expr) (gocode.Expr, error) {
	v, err := t.plain(x)
	if err != nil {
		return v.Expr, err
	} else if v.Type.Mixed || !v.Type.Want(shape.Text) {
		return v.Expr, v.Mismatch()
	}
	v.Type.Raw = true
	return v.Expr, nil
}

// function calls a function of texts.
func (t Translator) function(name string, result shape.Kind, args ...syntax.Expr) (Value, error) {
	var all []gocode.Expr
	read := t.onlyText
	if slices.Contains([]string{"strings.ToLower", "strings.ToUpper", "shellQuote", "strings.TrimSpace", "strings.ReplaceAll"}, name) { // these filters print a number first
		read = t.text
	}
	for _, x := range args {
		e, err := read(x)
		if err != nil {
			return Value{}, err
		}
		all = append(all, e)
	}
	v := Of(gocode.Call(name, all...), result)
	if result == shape.List {
		v.Type.Item.Kind = shape.Text
	}
	return v, nil
}

// textFunction translates the filters and methods that are functions of texts.
func (t Translator) textFunction(name string, subject syntax.Expr, args []syntax.Expr) (Value, error) {
	function := map[string]string{ // by name and number of arguments
		"lower 0": "strings.ToLower", "upper 0": "strings.ToUpper", "trim 0": "strings.TrimSpace", "strip 0": "strings.TrimSpace",
		"strip 1": "strings.Trim", "lstrip 1": "strings.TrimLeft", "rstrip 1": "strings.TrimRight", "replace 2": "strings.ReplaceAll",
		"split 0": "strings.Fields", "split 1": "strings.Split", "startswith 1": "strings.HasPrefix", "endswith 1": "strings.HasSuffix",
		"basename 0": "basename", "dirname 0": "dirname", "quote 0": "shellQuote", "regex_escape 0": "regexEscape",
	}[fmt.Sprint(name, " ", len(args))]
	result := map[string]shape.Kind{"split": shape.List, "startswith": shape.Bool, "endswith": shape.Bool}[name]
	if function == "" || function == "strings.Split" && isConstant(args[0], "") {
		return Value{}, ErrUnsupported
	}
	return t.function(function, cmp.Or(result, shape.Text), append([]syntax.Expr{subject}, args...)...)
}

func (t Translator) method(n *syntax.Call) (Value, error) {
	m, ok := n.Function.(*syntax.Attribute)
	if !ok || len(n.Named) > 0 || n.Star != nil || n.StarStar != nil {
		return Value{}, ErrUnsupported
	}
	if m.Name == "get" && len(n.Positional) == 2 {
		return t.byDefault(&syntax.Filter{Subject: &syntax.Item{Of: m.Of, Key: n.Positional[0]}, Arguments: syntax.Arguments{Positional: n.Positional[1:]}})
	}
	if m.Name == "join" && len(n.Positional) == 1 {
		return t.join(n.Positional[0], m.Of)
	}
	return t.textFunction(m.Name, m.Of, n.Positional)
}
