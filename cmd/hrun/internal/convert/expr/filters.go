package expr

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/value"
)

// optional translates what a test or a default allows to be undefined.
func (t Translator) optional(x syntax.Expr) (Value, error) {
	v, err := t.expr(x)
	if err == nil && (v.Uncertain || v.Key != nil || v.Nil == Omit || MayFail(v.Expr)) {
		err = ErrUnsupported
	}
	if err == nil && v.Slot != nil && !t.Known[v.Code] {
		v.Slot.Tested = true
	}
	return v, err
}

func (t Translator) isNone(x syntax.Expr) (Value, error) {
	v, err := t.expr(x)
	if err != nil {
		return v, err
	}
	if v.Pointer && v.Nil == Null && v.Type.Concrete() {
		return Not(notNil(v)), nil
	}
	return v, ErrUnsupported
}

func (t Translator) test(n *syntax.Filter) (Value, error) {
	args := n.Positional
	switch n.Name {
	case "defined", "undefined":
		v, err := t.optional(n.Subject)
		c := Of(gocode.Bool(true), shape.Bool)
		if err == nil && v.Pointer && v.Nil == Undefined && !t.Known[v.Code] {
			c = notNil(v)
			if !v.Type.Concrete() && !t.mayBeYAML(v) {
				err = v.Mismatch()
			}
		}
		if n.Name == "undefined" {
			c = Not(c)
		}
		return c, err
	case "truthy", "falsy":
		if len(args) == 0 {
			v, err := t.condition(n.Subject)
			if n.Name == "falsy" {
				v = Not(v)
			}
			return v, err
		}
	case "none":
		return t.isNone(n.Subject)
	case "in":
		if len(args) == 1 {
			return t.contains(args[0], n.Subject)
		}
	case "version", "version_compare":
		return t.version(n)
	case "match", "search":
		if len(args) != 1 {
			break
		}
		if text, ok := constant[string](args[0]); ok && regexp.QuoteMeta(text) == text {
			return t.function(map[string]string{"match": "strings.HasPrefix", "search": "strings.Contains"}[n.Name], shape.Bool, n.Subject, args[0])
		}
	}
	return Value{}, ErrUnsupported
}

// mayBeYAML reports whether a value without a type can be a pointer to vars.YAML.
func (t Translator) mayBeYAML(v Value) bool {
	return v.Slot != nil && (strings.Contains(v.Source, ".") || t.Guess && v.Slot.Asked)
}

func (t Translator) filter(n *syntax.Filter) (Value, error) {
	args := n.Positional
	switch {
	case n.Name == "default" || n.Name == "d":
		return t.byDefault(n)
	case n.Name == "ternary" && len(args) == 2:
		return t.choose(n.Subject, later(args[0]), later(args[1]))
	case n.Name == "join" && len(args) == 1:
		return t.join(n.Subject, args[0])
	case len(args) > 0:
		return t.textFunction(n.Name, n.Subject, args)
	case n.Name == "first":
		return t.index(n.Subject, 0)
	case n.Name == "last":
		return t.index(n.Subject, -1)
	case n.Name == "string":
		e, err := t.text(n.Subject)
		return Of(e, shape.Text), err
	case !slices.Contains(strings.Fields("bool int length count list mandatory"), n.Name):
		return t.textFunction(n.Name, n.Subject, args)
	}
	if n.Name == "bool" {
		return t.toBool(n.Subject)
	}
	v, err := t.plain(n.Subject)
	switch counts := n.Name == "length" || n.Name == "count"; {
	case err != nil:
		return v, err
	case v.Type.Mixed && n.Name != "mandatory", v.Type.Open && n.Name == "int":
	case n.Name == "int" && v.Type.Kind == shape.Text:
		return Of(gocode.Call("toInt", v.Expr), shape.Int), nil
	case n.Name == "mandatory", n.Name == "int" && v.Type.Want(shape.Int), n.Name == "list" && v.Type.Want(shape.List):
		return v, nil
	case counts && v.Type.Kind == shape.Text:
		v.Type.Raw = true
		return Of(gocode.Code("len([]rune(%s))", v), shape.Int), nil
	case counts && t.hasLength(v):
		return Of(gocode.Call("len", v.Expr), shape.Int), nil
	}
	return v, v.Mismatch()
}

// toBool translates the filter bool.
func (t Translator) toBool(x syntax.Expr) (Value, error) {
	v, err := t.expr(x)
	if err == nil {
		v, err = t.Defined(v)
	}
	switch {
	case err != nil:
		return v, err
	case v.Type.Kind == shape.Text:
		return Of(gocode.Call("toBool", v.Expr), shape.Bool), nil
	case !v.Type.Want(shape.Bool):
		return v, v.Mismatch()
	}
	v.Type.Filtered = true
	return Of(v.Expr, shape.Bool), nil
}

// byDefault translates the filter default.
func (t Translator) byDefault(n *syntax.Filter) (Value, error) {
	args := n.Positional
	if len(args) == 0 {
		args = []syntax.Expr{&syntax.Constant{Value: ""}}
	}
	v, err := t.optional(n.Subject)
	lacks := v.Pointer && v.Nil == Undefined && !t.Known[v.Code]
	if err != nil || len(args) > 1 || v.Secret && lacks {
		return v, ErrUnsupported
	} else if !lacks {
		return v, nil
	}
	v.Slot = nil
	if name, ok := args[0].(*syntax.Name); ok && name.Name == "omit" {
		v.Nil = Omit
		return v, nil
	}
	if list, ok := args[0].(*syntax.List); ok && len(list.Items) == 0 {
		if !v.Type.Want(shape.List) {
			return v, v.Mismatch()
		}
		return t.Or(v, gocode.Code("nil")), nil
	}
	t.Depth++
	other, err := t.expr(args[0])
	if text, ok := other.Text(); err == nil && ok && v.Type.Kind == shape.Mode {
		if bits, octal := shape.ModeOf(value.Node{Kind: value.Text, Text: text}); octal {
			return t.Or(v, gocode.Code("0o%o", uint32(bits))), nil
		}
	}
	switch {
	case err != nil:
		return v, err
	case other.Key != nil || other.Secret || other.Pointer && other.Nil == Null || other.Type.Kind == shape.Unknown && v.Type.Kind == shape.Unknown:
		return v, ErrUnsupported
	case !shape.Unify(v.Type, other.Type):
		if v.Type.Inferred {
			v.Type.Kind = shape.Opaque
		}
		return v, v.Mismatch()
	case other.Type.Open && other.Type.Kind != shape.Text: // what a later use demands would only reach one of them
		return v, ErrUnsupported
	case other.Pointer && !t.Known[other.Code]:
		v.Expr, v.Nil, v.Source = gocode.Call("cmp.Or", v.Expr, other.Expr), other.Nil, other.Source
		return v, nil
	}
	other, err = t.Plain(other)
	return t.Or(v, other.Expr), err
}

// Or returns what a pointer leads to, or else a fallback of the same type.
func (t Translator) Or(v Value, fallback gocode.Expr) Value {
	e := gocode.Call("or", v.Expr, fallback)
	if MayFail(fallback) { // it may fail, so it is only evaluated if it is used
		e = gocode.Code("orElse(%s, func() %s { return %s })", v, t.Types.Go(v.Type, ""), fallback)
	}
	return Value{Expr: e, Type: v.Type, Source: v.Source, Depth: v.Depth}
}
