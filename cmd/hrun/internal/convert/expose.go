package convert

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// expose returns the arguments that give Jinja its variables. If the Jinja is evaluated while the
// play is built, it fails for what is only known later.
func (u *unit) expose(c context, direct uses) (args []gocode.Expr, err error) {
	all := u.closure(c, direct)
	if all.runtime != "" && !c.yaml {
		return nil, runtimeError{all.runtime}
	}
	for _, name := range all.indirect {
		if v := u.find(name); v != nil && v.assigned && slices.Contains(all.names, "hostvars") { // another host sees only what the interpreter has
			u.decide(decision{is: dynamic, name: name})
		}
		all.names = append(all.names, name)
	}
	if all.opaque {
		all.names = append(all.names, u.registered...)
	}
	u.log.jinja = append(u.log.jinja, all)
	if all.searches {
		u.log.keep = append(u.log.keep, "vars")
	}
	args = []gocode.Expr{gocode.Code("%s", u.self())}
	named := func(name string, e gocode.Expr) {
		args = append(args, gocode.Call("vars.Named", gocode.String(name), e))
	}
	for _, l := range c.locals { // a variable of the inventory may read these too
		if inner, _ := c.local(l.name); l.node == nil && inner.Code == l.Code && (l.Type.Concrete() || slices.Contains(all.names, l.name)) {
			l.Type.Expose()
			named(l.name, l.Expr)
		}
	}
	for _, l := range u.readLocals(c, all.names) {
		e, err := u.localValue(c, l)
		if err != nil {
			return nil, err
		}
		named(l.name, e)
	}
	for _, name := range all.names {
		_, isLocal := c.local(name)
		switch {
		case isLocal:
			continue
		case !c.yaml && u.results[name] != nil && !c.handler && !all.opaque && !slices.Contains(all.indirect, name):
			e, err := u.resultFor(c, u.results[name], all.parts)
			if err != nil {
				return nil, err
			}
			named(name, e)
			continue
		case !c.yaml:
			if err := u.available(name); err != nil {
				return nil, err
			}
		case slices.Contains(u.registered, name):
			u.needResult(c, name)
		}
		if v := u.find(name); v != nil {
			v.Type.Expose()
			u.observe(c, v)
		} else {
			u.freeze(c, name)
		}
	}
	if !c.yaml && len(c.afters) > 0 && slices.ContainsFunc(all.names, func(name string) bool { return strings.HasPrefix(name, "ansible_") }) {
		u.log.reads = append(u.log.reads, u.variable("ansible_os_family").Name) // a function of After cannot gather facts
	}
	return args, nil
}

// jinja returns a call of a function of package vars that evaluates some text.
func (u *unit) jinja(c context, function string, n value.Node, direct uses) (gocode.Expr, error) {
	args, err := u.expose(c, direct)
	if err != nil {
		return gocode.Expr{}, err
	}
	text := n.Text
	if function == "vars.When" {
		text = strings.TrimSpace(text)
	}
	u.note(n.Place, StaysJinja, "%s", strings.Join(strings.Fields(text), " "))
	u.count(c.task, false)
	return gocode.Call(function, append([]gocode.Expr{gocode.Code("h"), gocode.String(text)}, args...)...), nil
}

// readLocals returns the variables of the keyword vars that Go must pass for some names, each after
// those that it reads.
func (u *unit) readLocals(c context, names []string) (all []local) {
	var seen []string
	var visit func(names []string)
	visit = func(names []string) {
		for _, name := range names {
			if l, ok := c.local(name); ok && l.node != nil && !c.yaml && !slices.Contains(seen, name) {
				seen = append(seen, name)
				visit(u.closure(c, u.usesOf(*l.node)).names)
				all = append(all, l)
			}
		}
	}
	visit(names)
	return all
}

// localValue returns a variable of the keyword vars for Jinja. One that Go cannot compute stays YAML.
// Unlike Ansible, hrun then evaluates it even if nothing reads it, so that must not be able to fail.
func (u *unit) localValue(c context, l local) (e gocode.Expr, err error) {
	err = u.attempt(func() error {
		v, err := u.expand(c, u.translator(c), l)
		if err == nil {
			v, err = u.translator(c).Plain(v)
		}
		if err == nil && !v.Type.Concrete() {
			return runtimeError{l.name}
		} else {
			e = v.Expr
			if err == nil {
				v.Type.Expose()
			}
		}
		return err
	})
	if err == nil {
		return e, nil
	}
	all := u.closure(c, u.usesOf(*l.node))
	if u.changes(l.name) || u.available(l.name) != nil || all.fragile || all.partial || all.selects || u.mayOmit(c, *l.node) || slices.ContainsFunc(all.names, func(name string) bool {
		_, isLocal := c.local(name)
		return name == l.name || !isLocal && u.mayLack(all, name)
	}) {
		return e, runtimeError{l.name}
	}
	u.note(c.task.Place, StaysJinja, "the variable %s", l.name)
	u.count(c.task, false)
	return gocode.Call("vars.YAML", asText(*l.node)), nil
}

// resultFor returns the keys of a result that Jinja reads, if Go has all of them as text.
func (u *unit) resultFor(c context, r *result, read []jinja.Mention) (gocode.Expr, error) {
	tags := func(c context) value.Node {
		n, _ := c.effective(c.task.Keywords).Get("tags")
		return n
	}
	whole, err := u.readResult(c, r)
	if err != nil || r.skippable || r.at.depth > 0 || !tags(c).Same(tags(r.at)) { // a skipped task has none of the keys
		return gocode.Expr{}, runtimeError{r.name}
	}
	var keys []string
	for _, m := range read {
		if m.Name != r.name {
			continue
		} else if len(m.Path) == 0 {
			return gocode.Expr{}, runtimeError{r.name}
		}
		keys = append(keys, fmt.Sprint(m.Path[0]))
	}
	slices.Sort(keys)
	var items []gocode.Expr
	for _, key := range slices.Compact(keys) {
		if v, ok := r.key(key); !ok || v.Type.Kind != shape.Text {
			return gocode.Expr{}, runtimeError{r.name}
		}
		v, _ := whole.Key(key) // it has the key
		items = append(items, gocode.Code("%s: %s", gocode.String(key), v))
	}
	return gocode.Code("map[string]string%s", strings.TrimPrefix(gocode.List("", items...).Code, "[]")), nil
}
