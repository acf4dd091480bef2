package convert

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/typed"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/value"
)

// source is one call of a module, for its rule.
type source struct {
	*unit
	c              context
	args, keywords value.Layer

	checks         string // the statements before the task
	hasEnvironment bool   // the rule has taken it
}

var _ typed.Source = (*source)(nil)

func typeOf(k typed.Kind) *shape.Type {
	if k == typed.Texts {
		return shape.ListOf(shape.New(shape.Text))
	}
	return shape.New(map[typed.Kind]shape.Kind{typed.Text: shape.Text, typed.Bool: shape.Bool, typed.Int: shape.Int, typed.Mode: shape.Mode}[k])
}

func (s *source) Argument(name string, kind typed.Kind, fallback gocode.Expr) (gocode.Expr, error) {
	n, _ := s.args.Get(name)
	e, err := s.argument(n, kind, fallback)
	if err != nil && !isRuntime(err) {
		err = fmt.Errorf("in the argument %s, %w", name, err)
	}
	return e, err
}

func (s *source) argument(n value.Node, kind typed.Kind, fallback gocode.Expr) (e gocode.Expr, err error) {
	switch {
	case n.Kind == value.List && kind == typed.Texts:
		var items []gocode.Expr
		for _, item := range n.Items {
			if e, err = s.argument(item, typed.Text, gocode.Expr{}); err != nil {
				return e, err
			}
			items = append(items, e)
		}
		return gocode.List("string", items...), nil
	case !n.IsTemplate():
		return constantArgument(n, kind)
	}
	err = s.attempt(func() (err error) {
		e, err = s.translated(n, kind, fallback)
		return err
	})
	if err == nil || kind == typed.Mode || s.mayOmit(s.c, n) {
		return e, err
	}
	read := s.usesOf(n)
	if _, err := s.expose(s.c, read); err != nil {
		return e, err
	}
	for _, name := range read.names { // Jinja would give a zero value for null, and not the module's default
		if v := s.find(name); v != nil && v.Null {
			return e, err
		}
	}
	if kind == typed.Texts && !s.isList(n) {
		return e, err
	}
	return s.jinja(s.c, "vars.Eval["+s.types.Go(typeOf(kind), "")+"]", n, read)
}

// isList reports whether a template that cannot be translated seems to give a list. If it does not,
// the port fails.
func (u *unit) isList(n value.Node) bool {
	switch x := onlyExpression(n).(type) {
	case *syntax.Filter:
		return x.Name == "list"
	case *syntax.Name:
		v := u.find(x.Name)
		return v != nil && v.Type.Kind == shape.List
	}
	return false
}

// mayBeList is like [unit.isList], but also suspects a template that reads a list.
func (u *unit) mayBeList(n value.Node) bool {
	_, literal := onlyExpression(n).(*syntax.List)
	return literal || u.isList(n) || slices.ContainsFunc(u.usesOf(n).names, func(name string) bool {
		v := u.find(name)
		return v != nil && v.Type.Kind == shape.List
	})
}

func (s *source) translated(n value.Node, kind typed.Kind, fallback gocode.Expr) (gocode.Expr, error) {
	t, want := s.translator(s.c), typeOf(kind)
	v, err := t.Template(n.Text)
	if err != nil {
		return v.Expr, err
	} else if v.Key != nil {
		return v.Expr, expr.ErrUnsupported
	}
	if kind == typed.Texts && v.Type.Kind == shape.Unknown && t.Guess {
		if plural := strings.HasSuffix(v.Source, "s") || strings.HasSuffix(v.Source, "list"); plural {
			v.Type.Want(shape.List)
		} else {
			v.Type.Want(shape.Text)
		}
	}
	if v.Pointer && v.Nil != expr.Undefined && !t.Known[v.Code] && !v.Secret {
		if fallback.IsZero() || kind == typed.Mode && v.Type.Open || kind == typed.Texts && v.Type.Kind != shape.List || !shape.Unify(want, v.Type) && !v.Type.Want(want.Kind) {
			return v.Expr, fmt.Errorf("%s may have no value", v.Source)
		}
		v = t.Or(v, fallback)
	}
	if kind != typed.Texts {
		return t.As(v, want.Kind)
	}
	if v.Type.Kind == shape.Text && v.Type.Open {
		return v.Expr, fmt.Errorf("%s may be a list, or have commas", cmp.Or(v.Source, "its value"))
	}
	if v.Type.Kind == shape.Text {
		e, err := t.As(v, shape.Text)
		if slices.ContainsFunc(e.Parts(), func(p gocode.Expr) bool { text, _ := p.Text(); return strings.Contains(text, ",") }) {
			err = expr.ErrUnsupported
		}
		return gocode.List("string", e), err
	}
	v, err = t.Defined(v)
	if err != nil {
		return v.Expr, err
	} else if v.Type.Kind != shape.List || !v.Type.Item.Want(shape.Text) {
		return v.Expr, v.Mismatch()
	}
	v.Type.Converted = true
	return v.Expr, nil
}

// constantArgument converts an argument without templates as a module does.
func constantArgument(n value.Node, kind typed.Kind) (gocode.Expr, error) {
	i, isInt := shape.IntOf(n)
	isText := n.Kind == value.Text || n.Kind == value.Verbatim
	switch b, isBool := module.Bool(n.Text); {
	case n.Kind == value.Vault || n.Kind >= value.List || n.Form != value.AsWritten && !isText:
	case kind == typed.Text && isText:
		return gocode.String(n.Text), nil
	case kind == typed.Text && isInt:
		return gocode.String(strconv.Itoa(i)), nil
	case kind == typed.Bool && isBool:
		return gocode.Bool(b), nil
	case kind == typed.Int && isInt:
		return gocode.Int(i), nil
	case kind == typed.Int && isText:
		i, err := strconv.Atoi(n.Text)
		return gocode.Int(i), err
	case kind == typed.Texts && isText:
		var items []gocode.Expr
		for item := range strings.SplitSeq(n.Text, ",") {
			items = append(items, gocode.String(item))
		}
		return gocode.List("string", items...), nil
	case kind == typed.Mode:
		if bits, ok := shape.ModeOf(n); ok {
			return gocode.Expr{Code: fmt.Sprintf("0o%o", uint32(bits)), Const: fs.FileMode(bits)}, nil
		}
		return gocode.Expr{}, errors.New("the mode is not in octal")
	}
	return gocode.Expr{}, fmt.Errorf("%s has no equivalent", n.Kind)
}

func (s *source) MayOmit(name string) (may bool) {
	n, _ := s.args.Get(name)
	s.explore(func() {
		t := s.translator(s.c)
		v, err := t.Template(n.Text)
		may = n.IsTemplate() && err == nil && v.Pointer && v.Nil != expr.Undefined && !t.Known[v.Code]
	})
	return may
}

func (s *source) Pointer(name string, kind typed.Kind) (e gocode.Expr, err error) {
	n, _ := s.args.Get(name)
	err = s.attempt(func() error {
		v, err := s.translator(s.c).Template(n.Text)
		e = v.Expr
		if err == nil && (v.Secret || v.Type.Mixed && kind != typed.Text || !v.Type.Want(typeOf(kind).Kind)) {
			err = fmt.Errorf("in the argument %s, %s may have no value", name, v.Source)
		} else if err == nil && kind != typed.Text {
			v.Type.Converted = true
		}
		return err
	})
	return e, err
}

func (s *source) Template(name string) (gocode.Expr, error) {
	src, err := s.Argument(name, typed.Text, gocode.Expr{})
	if err != nil {
		return src, err
	}
	read := uses{templates: []string{"*"}}
	if text, constant := src.Text(); constant {
		file := path.Join("templates", strings.TrimPrefix(path.Clean(text), "templates/"))
		if !slices.Contains(s.files("templates"), file) || path.IsAbs(text) {
			return src, errors.New("its template is not in the role's directory templates")
		}
		src, read.templates = gocode.String(strings.TrimPrefix(file, "templates/")), []string{file}
	} else if parts := src.Parts(); len(parts) > 1 { // only those that end alike
		ending, _ := parts[len(parts)-1].Text()
		read.templates = slices.DeleteFunc(slices.Clone(s.files("templates")), func(file string) bool { return !strings.HasSuffix(file, ending) })
	}
	if !s.embeddable("templates") {
		return src, errors.New("the role's templates cannot be embedded")
	}
	for _, name := range s.closure(s.c, read).names {
		if strings.HasPrefix(name, "template_") && s.find(name) == nil && name != "template_path" && name != "template_fullpath" {
			return src, fmt.Errorf("its template reads %s", name)
		}
	}
	args, err := s.expose(s.c, read)
	return gocode.Call("vars.Render", append([]gocode.Expr{gocode.Code("h"), gocode.Code("templates"), src}, args...)...), err
}

// maxEmbedded is the size of the largest file that a task holds as text.
const maxEmbedded = 1 << 20

func (s *source) File(name string) (gocode.Expr, error) {
	src, err := s.Argument(name, typed.Text, gocode.Expr{})
	if err != nil {
		return src, err
	}
	text, constant := src.Text()
	if !constant {
		return s.listedFile(name, src)
	}
	file := path.Join("files", strings.TrimPrefix(path.Clean(text), "files/"))
	if path.IsAbs(text) || !s.isSmallFile(file) {
		return src, errNoFile
	}
	code := s.nameOf(file, gocode.Unexported(path.Base(file)), gocode.Unexported(path.Base(file)+" file"))
	s.helpers[code] = "//go:embed " + file + "\nvar " + code + " string"
	return gocode.Code("%s", code), nil
}

func (s *source) Environment() (gocode.Expr, error) {
	s.hasEnvironment = true
	written, _ := s.keywords.Get("environment")
	if all := itemsOf(written); len(all) == 1 && all[0].IsTemplate() && all[0].Kind == value.Text && !s.mayBeList(all[0]) {
		return s.jinja(s.c, "vars.Eval[map[string]string]", all[0], s.usesOf(all[0]))
	}
	var merged value.Layer
	for _, n := range itemsOf(written) {
		if n.Kind != value.Mapping || hasComputedKey(n) {
			return gocode.Expr{}, errors.New("its environment is computed")
		}
		for _, e := range n.Pairs {
			merged.Set(e.Key, e.Value)
		}
	}
	var items []gocode.Expr
	for _, e := range merged {
		v, err := s.argument(e.Value, typed.Text, gocode.Expr{})
		if err != nil {
			return v, err
		}
		items = append(items, gocode.Code("%s: %s", gocode.String(e.Key), v))
	}
	if items == nil {
		return gocode.Expr{}, nil
	}
	return gocode.Code("map[string]string%s", strings.TrimPrefix(gocode.List("", items...).Code, "[]")), nil
}

func (s *source) Require(condition gocode.Expr, message string) {
	if condition.Const != true {
		s.checks += statement{condition: gocode.Not(condition), body: s.failure(gocode.String(message))}.code()
	}
}

func (s *source) Declare(name, source string) {
	if s.helpers[name] == "" {
		s.release(name)
	}
	s.helpers[name] = source
}
