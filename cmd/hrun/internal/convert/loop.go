package convert

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

var errNoList = errors.New("its loop is not a list")

func loopVariable(l *project.Loop) string {
	if l.Var != nil {
		return l.Var.Text
	}
	return "item"
}

// localsOf returns the variables that a task defines for itself and for the tasks in it.
func localsOf(t *project.Task) (names []string) {
	c := context{}.withVars(t.Keywords)
	if t.Apply != nil {
		c = c.withVars(*t.Apply)
	}
	for _, l := range c.locals {
		names = append(names, l.name)
	}
	return append(names, loopVariables(t.Loop)...)
}

// loopVariables returns those of a loop, which may be nil.
func loopVariables(l *project.Loop) []string {
	switch {
	case l == nil:
		return nil
	case l.IndexVar != nil:
		return []string{loopVariable(l), l.IndexVar.Text}
	}
	return []string{loopVariable(l)}
}

// repeated writes a task with its conditions and its loop, which may be nil.
func (u *unit) repeated(c context, loop *project.Loop, when []value.Node, write func(context) (statement, error)) (statement, error) {
	outside := len(when)
	if loop != nil {
		// Ansible looks at the conditions before it complains about an undefined list.
		own := project.Task{Loop: loop}
		varies := func(n value.Node) bool { return u.readsOwn(c, &own, n) }
		if i := slices.IndexFunc(when, varies); i >= 0 {
			outside = i
		}
	}
	condition, err := u.conditionsAround(c, when[:outside], loopVariables(loop))
	if err != nil {
		return statement{}, err
	}
	s, err := u.guarded(c, condition, func(c context) (statement, error) {
		if loop == nil {
			return write(c)
		}
		return u.loop(c, loop, func(c context) (statement, error) { return u.repeated(c, nil, when[outside:], write) })
	})
	if s.items != "" && s.condition.Code == "len("+s.items+") > 0" {
		s.condition = gocode.Expr{}
	}
	return s, err
}

// conditionsAround translates conditions that Go tests once, but Ansible for each value of some loop variables.
func (u *unit) conditionsAround(c context, when []value.Node, variables []string) (expr.Value, error) {
	earlier := len(u.log.reads)
	condition, err := u.conditions(c, when)
	for _, name := range u.log.reads[earlier:] {
		for _, variable := range variables {
			if !u.variable(name).fact {
				u.log.loops = append(u.log.loops, loopRead{name, variable})
			}
		}
	}
	return condition, err
}

func (u *unit) loop(c context, loop *project.Loop, write func(context) (statement, error)) (statement, error) {
	lookup := project.ShortName(loop.Lookup)
	if m := firstExpression().FindStringSubmatch(loop.Items.Text); lookup == "dict" && m != nil && m[1]+m[3] == "" && plainReference().MatchString(m[2]) {
		loop = new(*loop)
		loop.Items.Text, lookup = "{{ "+m[2]+" | dict2items }}", ""
	}
	if lookup != "" && lookup != "items" && lookup != "list" {
		return statement{}, fmt.Errorf("it loops with the lookup %s", lookup)
	} else if loop.Pause != nil || loop.Extended != nil || loop.BreakWhen != nil {
		return statement{}, errors.New("its loop_control has no equivalent")
	}
	name := loopVariable(loop)
	written := loop.Items
	if lookup == "items" {
		written = flattened(written)
	}
	items, problem := u.items(c, written, lookup == "items", name)
	if items.Type == nil || items.Type.Kind != shape.List {
		return statement{}, cmp.Or(problem, errNoList)
	}
	c.depth++
	declare := func(name string, typ *shape.Type) string {
		var names gocode.Names
		names.Reserve(u.reserved()...)
		for _, l := range c.locals {
			names.Reserve(l.Code)
		}
		code := names.Take(true, gocode.Unexported(name), gocode.Unexported(name+" item"))
		c.locals = with(c.locals, local{name: name, Value: expr.Value{Expr: gocode.Code("%s", code), Type: typ, Source: name, Depth: c.depth}})
		return code
	}
	index, item := "_", declare(name, items.Type.Item)
	if loop.IndexVar != nil {
		index = declare(loop.IndexVar.Text, shape.New(shape.Int))
	}
	known := u.known
	s, err := u.needing(func() (statement, error) { return write(c) }) // even without the items, since it tells their type
	u.known = known
	if err == nil && (problem != nil || !items.Type.Item.Concrete()) {
		err = errors.New("the type of its items is not known")
	}
	if err != nil || s.body == "" {
		return statement{}, err
	}
	used := gocode.Identifiers(s.code())
	head := "for "
	if !used[index] {
		index = "_"
	}
	if used[item] {
		head += index + ", " + item + " := "
	} else if index != "_" {
		head += index + " := "
	}
	return statement{items: items.Code, body: head + "range " + items.Code + " {\n" + s.code() + "}\n"}, nil
}

// flattened returns the items of with_items as an expression that flattens them, if they have a
// variable. A site may put lists in that, or give it a single item.
func flattened(n value.Node) value.Node {
	templates, depth := n.Items, 1
	if n.Kind != value.List {
		templates, depth = []value.Node{n}, 2
	}
	if len(templates) != 1 || onlyExpression(templates[0]) == nil {
		return n
	}
	m := firstExpression().FindStringSubmatch(templates[0].Text)
	if m == nil || m[1]+m[3] != "" || strings.Trim(m[2], "-+") != m[2] {
		return n
	}
	return value.Node{Place: n.Place, Kind: value.Text, Text: fmt.Sprintf("{{ [%s] | flatten(levels=%d, skip_nulls=false) }}", m[2], depth)}
}

// items translates what a task loops over. With an error, it may still return their type.
func (u *unit) items(c context, n value.Node, flatten bool, name string) (v expr.Value, err error) {
	t := u.translator(c)
	if n.Kind == value.List {
		v.Type = u.literal(n, name).Type
		hint, ok := map[string]string{"lineinfile": "line edits", "template": "template files", "copy": "copied files", "file": "file entries", "include_tasks": name + " items"}[c.task.Module]
		if !ok {
			hint = c.task.Module + " items"
		}
		v.Expr, err = t.Node(n, v.Type, hint)
	} else if !n.IsTemplate() {
		return v, errNoList
	} else if err = u.attempt(func() (err error) {
		if v, err = t.Template(n.Text); err == nil {
			v, err = t.Plain(v)
		}
		if err == nil && !v.Type.Want(shape.List) {
			err = v.Mismatch()
		}
		return err
	}); err != nil {
		v = expr.Value{Type: u.literal(n, name).Type}
		v.Type.Want(shape.List)
		read, hint := u.usesOf(n), name+"s"
		if len(read.names) > 0 {
			hint = strings.TrimPrefix(strings.TrimLeft(read.names[0], "_"), u.prefix)
		}
		v.Expr, err = u.jinja(c, "vars.Eval["+u.types.Go(v.Type, hint)+"]", n, read)
		if err != nil {
			return expr.Value{}, err
		}
	}
	if flatten && v.Type.Kind == shape.List && (v.Type.Item.Kind == shape.List || v.Type.Item.Open && n.Kind == value.List) {
		return expr.Value{}, errors.New("it may flatten a list of lists")
	}
	return v, err
}
