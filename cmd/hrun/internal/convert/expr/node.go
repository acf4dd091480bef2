package expr

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/value"
)

// Node translates a value as it is written, with its templates, to one of a type, which learns from
// it. The hint names the structs among its types.
func (t Translator) Node(n value.Node, typ *shape.Type, hint string) (gocode.Expr, error) {
	if n.IsTemplate() {
		v, err := t.Template(n.Text)
		if err == nil {
			v, err = t.Plain(v)
		}
		if err == nil && typ.Mixed && !typ.Exposed {
			typ.Open = typ.Open || v.Type.Open
			return t.As(v, shape.Text)
		} else if err == nil && !shape.Unify(typ, v.Type) {
			err = v.Mismatch()
		} else if err == nil && v.Type.Open {
			typ.MarkOpen()
		}
		return v.Expr, err
	}
	switch typ.Kind {
	case shape.Text:
		if n.Kind == value.Text {
			return gocode.String(n.Text), nil
		}
		if i, ok := shape.IntOf(n); ok && !typ.Exposed {
			return gocode.String(strconv.Itoa(i)), nil
		}
	case shape.Bool:
		if b, ok := value.ParseBool(n.Text); ok && n.Kind == value.Boolean {
			return gocode.Bool(b), nil
		}
	case shape.Int:
		if i, ok := shape.IntOf(n); ok {
			return gocode.Int(i), nil
		}
	case shape.Mode:
		if bits, ok := shape.ModeOf(n); ok && bits <= 0o777 && (!typ.Exposed || n.Kind == value.Text && len(n.Text) == 4) { // Jinja sees "0644"
			return gocode.Code("0o%o", uint32(bits)), nil
		}
	case shape.List:
		if n.Kind == value.List {
			return t.listNode(n, typ, hint)
		}
	case shape.Struct:
		if n.Kind == value.Mapping {
			return t.structNode(n, typ, hint)
		}
	}
	return gocode.Expr{}, fmt.Errorf("a value is %s", typ.Kind)
}

func (t Translator) listNode(n value.Node, typ *shape.Type, hint string) (gocode.Expr, error) {
	if typ.Item.Kind == shape.Struct {
		t.Types.Go(typ, hint)
	}
	var items []gocode.Expr
	for _, item := range n.Items {
		e, err := t.Node(item, typ.Item, hint)
		if err != nil {
			return e, err
		}
		if item.Kind == value.Mapping {
			e = gocode.Code("%s", e.Code[strings.Index(e.Code, "{"):])
		}
		items = append(items, e)
	}
	if !typ.Concrete() || len(items) > 0 && !typ.Item.Concrete() {
		return gocode.Expr{}, fmt.Errorf("a list's items are %s", typ.Item.Kind)
	}
	return gocode.List(t.Types.Go(typ, hint)[len("[]"):], items...), nil
}

func (t Translator) structNode(n value.Node, typ *shape.Type, hint string) (gocode.Expr, error) {
	var fields []gocode.Expr
	previous := -1
	for _, e := range n.Pairs {
		slot := typ.Key(e.Key)
		at := slices.Index(typ.Keys, slot)
		if at < previous && typ.Exposed {
			return gocode.Expr{}, errors.New("the keys of its items are in different orders")
		}
		previous = at
		v, err := t.Node(e.Value, slot.Type, e.Key)
		if err != nil {
			return v, err
		}
		if slot.Pointer() {
			v = Address(v, slot.Type)
		}
		fields = append(fields, gocode.Code("%s: %s", typ.Field(e.Key), v))
	}
	return gocode.Code("%s%s", t.Types.Go(typ, hint), strings.TrimPrefix(gocode.List("", fields...).Code, "[]")), nil
}

// Address returns a pointer to a new variable with a value.
func Address(e gocode.Expr, typ *shape.Type) gocode.Expr {
	if typ.Kind == shape.Mode && strings.HasPrefix(e.Code, "0o") {
		e = gocode.Call("fs.FileMode", e)
	}
	return gocode.Call("new", e)
}
