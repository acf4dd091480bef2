package convert

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// variable is one that the role defines or reads.
type variable struct {
	*shape.Slot
	field   string
	comment string
	written *value.Node  // in the defaults or, if fixed, in the role's variables; may be nil
	values  []value.Node // that it can have, as written

	fixed, fact bool
	specified   bool // by the argument spec
	secret      bool // by that spec
}

func (v *variable) code() string { return "r." + v.field }

// isSecret reports whether the field is an sh.Secret. A default such as "root" would be masked
// wherever that word appears.
func (v *variable) isSecret() bool {
	named := slices.ContainsFunc([]string{"password", "passwd", "_pass", "secret", "token", "_api_key"}, func(end string) bool { return strings.HasSuffix(v.Name, end) })
	return (named || v.secret) && v.Type.Kind == shape.Text && (v.written == nil || v.written.Text == "")
}

func (u *unit) find(name string) *variable {
	return u.byName[name]
}

// variable returns a variable, and adds it if it is new.
func (u *unit) variable(name string) *variable {
	v := u.find(name)
	if v == nil {
		v = &variable{Slot: &shape.Slot{Name: name, Type: &shape.Type{}}}
		if k := factKind(name); k != shape.Unknown {
			v.Type, v.fact, v.Given = shape.New(k), true, true
			if k == shape.List {
				v.Type.Item.Kind = shape.Text
			}
		}
		if t := optionalFact(name); t != nil {
			v.Type, v.fact, v.Tested = t, true, true
		}
		u.variables, u.byName[name] = append(u.variables, v), v
		if u.previous != nil {
			u.nameFields()
		}
	}
	return v
}

// mayOmit reports whether a value, or a variable that it reads, mentions omit.
func (u *unit) mayOmit(c context, n value.Node) bool {
	all := []value.Node{n}
	for _, name := range u.closure(c, u.usesOf(n)).names {
		if l, ok := c.local(name); ok && l.node != nil {
			all = append(all, *l.node)
		} else if v := u.find(name); !ok && v != nil {
			all = append(all, v.values...)
		}
	}
	return slices.ContainsFunc(all, mentionsOmit)
}

// mentionsOmit looks at the text, because a template's uses leave out Jinja's own names.
func mentionsOmit(n value.Node) bool {
	return n.IsTemplate() && slices.Contains(wordscan.Words(n.Text), "omit") || slices.ContainsFunc(n.Items, mentionsOmit) ||
		slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return mentionsOmit(e.Value) })
}

// runtimeError says that only the interpreter has a value, so not even Jinja can evaluate it while
// the play is built.
type runtimeError struct{ what string }

func (e runtimeError) Error() string { return e.what + " is only known during the run" }

func isRuntime(err error) bool { return errors.As(err, &runtimeError{}) }

// taint is a set of variables that a task has set without naming them.
type taint struct {
	facts []string // patterns, without "ansible_"
	all   bool     // any other, if only because a site's template for it reads one that was set
}

// available returns an error if a variable has no value that the build could know.
func (u *unit) available(name string) error {
	v := u.find(name)
	own := v != nil && v.written != nil
	hasOthers := name == "vars" || name == "hostvars"
	changed := u.taint.all && (hasOthers || !isMagic(name)) || name == "vars" && len(u.registered) > 0
	if changed || isRunState(name) || u.tainted[name] || slices.Contains(u.registered, name) || !own && u.wasGathered(name) {
		return runtimeError{name}
	}
	return nil
}

// wasGathered reports whether a task may have set or changed a fact.
func (u *unit) wasGathered(name string) bool {
	if slices.Contains(strings.Fields("ansible_managed ansible_version ansible_connection ansible_user"), name) {
		return false
	}
	short, isFact := strings.CutPrefix(name, "ansible_")
	return slices.ContainsFunc(u.taint.facts, func(pattern string) bool {
		matches, _ := path.Match(strings.TrimPrefix(pattern, "ansible_"), short)
		return matches && (isFact || pattern != "*") || name == "ansible_facts"
	})
}

// local is a variable of a loop, which has a Value, or one of the keyword vars, which has a node.
type local struct {
	name string
	expr.Value
	node *value.Node
}

func (c context) local(name string) (local, bool) {
	for _, l := range slices.Backward(c.locals) {
		if l.name == name {
			return l, true
		}
	}
	return local{}, false
}

// withVars returns the context with what the keyword vars defines.
func (c context) withVars(k project.Keywords) context {
	if k.Vars != nil {
		for _, e := range k.Vars.Pairs {
			c.locals = with(c.locals, local{name: e.Key, node: &e.Value})
		}
	}
	return c
}

// translator returns the translator for the current place.
func (u *unit) translator(c context) expr.Translator {
	return expr.Translator{
		Types: &u.types, Known: u.known, Depth: c.depth, Guess: u.guess,
		Variable: func(name string) (expr.Value, error) { return u.read(c, name) },
	}
}

// read translates a variable.
func (u *unit) read(c context, name string) (expr.Value, error) {
	if l, ok := c.local(name); ok {
		return l.Value, nil
	}
	if name == "ansible_facts" {
		return expr.Value{Key: func(key string) (expr.Value, error) { return u.read(c, "ansible_"+key) }}, nil
	}
	switch err := u.available(name); {
	case err != nil:
		return expr.Value{}, err
	case name == "inventory_hostname":
		return expr.Of(gocode.Code("h.Name"), shape.Text), nil
	case u.find(name) == nil && factKind(name) == shape.Unknown && optionalFact(name) == nil && isMagic(name) || !shape.IsKey(name):
		return expr.Value{}, fmt.Errorf("%s has no type", name)
	}
	v := u.variable(name)
	if u.isLazy(v) {
		return expr.Value{}, errLazy(name)
	} else if err := u.upToDate(v); err != nil {
		return expr.Value{}, err
	}
	v.Asked = v.written == nil && !v.fact && !v.specified
	if v.Type.Kind == shape.Opaque {
		return expr.Value{}, fmt.Errorf("%s is %s", name, v.Type.Kind)
	}
	u.log.reads, u.log.open = append(u.log.reads, name), append(u.log.open, name)
	for _, l := range c.locals {
		if l.node == nil && !v.fact {
			u.log.loops = append(u.log.loops, loopRead{name, l.name})
		}
	}
	read := expr.Read(v.code(), name, v.Slot, 0)
	read.Secret = v.isSecret()
	return read, nil
}

// literal returns what is known about a value that a task spells out. Unless it is a template, it has
// no other keys than those.
func (u *unit) literal(n value.Node, name string) *shape.Slot {
	at := n.Place
	at.Base = name
	slot := u.literals[at]
	if slot == nil {
		slot = &shape.Slot{Name: at.String() + name, Type: &shape.Type{}}
		u.literals[at] = slot
	}
	slot.Type.Add(n)
	slot.Type.Add(n) // which finds the keys that only later items have
	slot.Type.Walk(func(t *shape.Type) {
		t.Closed, t.Open = !n.IsTemplate(), t.Open || n.IsTemplate()
		for _, key := range t.Keys {
			key.Given = t.Closed && !key.Tested
		}
	})
	return slot
}
