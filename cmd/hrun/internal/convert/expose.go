package convert

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/value"
)

// expose returns the arguments that give Jinja its variables. If the Jinja is evaluated while the
// play is built, it fails for what is only known later.
func (u *unit) expose(c context, direct uses) (args []gocode.Expr, err error) {
	all := u.closure(c, direct)
	if all.runtime != "" && !c.yaml {
		return nil, runtimeError{all.runtime}
	}
	all.names = append(all.names, all.indirect...)
	if all.opaque {
		all.names = append(all.names, u.registered...)
	}
	u.log.jinja = append(u.log.jinja, all)
	if all.searches {
		u.log.keep = append(u.log.keep, "vars")
	}
	args = []gocode.Expr{gocode.Code("%s", u.self())}
	for _, l := range c.locals { // a variable of the inventory may read these too
		isRead := slices.Contains(all.names, l.name)
		if inner, _ := c.local(l.name); inner.Code != l.Code || !l.Type.Concrete() && !isRead {
			continue
		}
		l.Type.Expose()
		if isRead && (all.computes || c.yaml) {
			l.Type.HandOver()
		}
		args = append(args, gocode.Call("vars.Named", gocode.String(l.name), l.Expr))
	}
	for _, name := range all.names {
		if _, isLocal := c.local(name); isLocal {
			continue
		}
		if err := u.available(name); err != nil && !c.yaml {
			return nil, err
		}
		if v := u.find(name); v != nil {
			v.Type.Expose()
		}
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
