package convert

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/yamltext"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// value translates a value to a type. A template stays Jinja if it has to and may.
func (u *unit) value(c context, n value.Node, typ *shape.Type, orJinja bool) (e gocode.Expr, err error) {
	err = u.attempt(func() (err error) {
		t := u.translator(c)
		if typ.Kind != shape.Text || !n.IsTemplate() {
			e, err = t.Node(n, typ, "")
			return err
		}
		v, err := t.Template(n.Text)
		if err == nil {
			e, err = t.As(v, shape.Text)
		}
		return err
	})
	if err != nil && orJinja && n.IsTemplate() && typ.Concrete() && !u.mayOmit(c, n) {
		return u.jinja(c, "vars.Eval["+u.types.Go(typ, "")+"]", n, u.usesOf(n))
	}
	return e, err
}

// assignable returns the variables that a task sets, or why Go cannot assign them here.
func (u *unit) assignable(c context, entries []value.Entry, included bool) (all []*variable, err error) {
	if c.loop || c.try || len(c.afters) > 0 {
		err = errors.New("it is in a loop or a block with rescue, or follows a result")
	}
	for _, e := range entries {
		_, isLocal := c.local(e.Key)
		if !shape.IsKey(e.Key) || isMagic(e.Key) || isLocal || slices.Contains(u.registered, e.Key) || e.Place.Sealed {
			return nil, fmt.Errorf("it sets %s", e.Key)
		}
		v := u.variable(e.Key)
		v.assigned, v.Tested = true, true
		if (included || !e.Value.HasTemplate()) && !slices.ContainsFunc(v.values, func(n value.Node) bool { return n.Place == e.Value.Place }) {
			v.values = append(v.values, e.Value)
		}
		v.Type.Add(e.Value)
		if u.is(dynamic, e.Key) || u.taint.all || slices.Contains(u.exported, e.Key) {
			err = consequence{fmt.Errorf("a task in YAML also sets or needs %s", e.Key)}
		}
		if included && u.setAsFact[e.Key] {
			err = fmt.Errorf("it does not override what set_fact has assigned to %s", e.Key)
		}
		u.setAsFact[e.Key] = u.setAsFact[e.Key] || !included
		all = append(all, v)
	}
	return all, err
}

// assign returns the assignment of a variable, in the form that [unit.isTyped] says.
func (u *unit) assign(c context, v *variable, e gocode.Expr) string {
	if u.isTyped(v) && v.Pointer() {
		e = expr.Address(e, v.Type)
	}
	replaces := !slices.Contains(c.unset, v.Name)
	if v.written != nil && replaces && u.isTyped(v) {
		u.note(c.task.Place, Differs, "an extra variable or a role parameter no longer overrides what this assigns to %s", v.Name)
	}
	u.assigned[v.Name], u.known = u.assigned[v.Name] || replaces, u.known.With(v.code())
	u.thaw(v.Name)
	u.outdate(v.Name)
	return v.code() + " = " + e.Code + "\n"
}

// asText returns a value as a literal of type vars.YAML.
func asText(n value.Node) gocode.Expr { return gocode.Indented(yamltext.Embedded(n)) }

func (u *unit) setFact(c context, args value.Layer) (statement, error) {
	all, err := u.assignable(c, args, false)
	if err != nil {
		return statement{}, err
	}
	var values []gocode.Expr
	for i, v := range all {
		n := args[i].Value
		if _, isBool := value.ParseBool(n.Text); n.Kind == value.Text && (isBool || c.task.KeyValue && !n.IsTemplate()) || v.Name == "cacheable" || maySpellCollection(n) ||
			slices.ContainsFunc(all[:i], func(earlier *variable) bool { return slices.Contains(u.closure(c, u.usesOf(n)).names, earlier.Name) }) {
			return statement{}, fmt.Errorf("the value of %s depends on how Ansible sets it", v.Name)
		}
		var e gocode.Expr
		if n.Kind == value.List && n.HasTemplate() && (v.Type.Kind != shape.List || !v.Type.Item.Concrete()) && !u.isLazy(v) { // Jinja puts its items together
			n = asTemplate(n)
		}
		u.explore(func() {
			// Jinja would see text, where an expression without a translation may give a boolean or a number.
			if _, err := u.translator(c).Node(n, v.Type, v.field); err != nil && v.Type.Kind == shape.Text && v.Type.Exposed && n.IsTemplate() && !u.seemsText(n) {
				u.decide(decision{is: lazy, name: v.Name})
			}
		})
		if n.IsTemplate() && u.hasPlainType(c, n) {
			u.log.reads = append(u.log.reads, v.Name)
		}
		switch {
		case u.isTyped(v):
			e, err = u.value(c, n, v.Type, true)
		case !n.HasTemplate():
			e = asText(n)
		case n.IsTemplate():
			e, err = u.jinja(c, "vars.Eval[vars.YAML]", n, u.usesOf(n))
		default:
			err = fmt.Errorf("the type of %s is not known", v.Name)
		}
		if err != nil {
			return statement{}, err
		}
		values = append(values, e)
	}
	var s statement
	for i, v := range all {
		s.body += u.assign(c, v, values[i])
	}
	s.body += u.rebind()
	return s, nil
}

// maySpellCollection reports whether a template writes a list or a mapping as text, which set_fact converts
// before Ansible 2.19.
func maySpellCollection(n value.Node) bool {
	text := strings.TrimSpace(templateHole().ReplaceAllString(templateTag().ReplaceAllString(n.Text, ""), "x"))
	return n.IsTemplate() && len(text) > 1 && slices.Contains([]string{"[]", "{}"}, text[:1]+text[len(text)-1:])
}

var templateTag = lazyregexp.New(`(?s)\{%.*?%\}|\{#.*?#\}`)

// asTemplate returns a list of expressions as one, or else the list.
func asTemplate(list value.Node) value.Node {
	var items []string
	for _, n := range list.Items {
		m := firstExpression().FindStringSubmatch(n.Text)
		if !n.IsTemplate() || m == nil || m[1]+m[3] != "" || strings.Trim(m[2], "-+") != m[2] {
			return list
		}
		items = append(items, m[2])
	}
	return value.Node{Place: list.Place, Kind: value.Text, Text: "{{ [" + strings.Join(items, ", ") + "] }}"}
}

// hasPlainType reports whether Go can compute a template, to a boolean or to text that Jinja would
// not see as anything else. A variable that gets it is typed even if only Jinja reads it.
func (u *unit) hasPlainType(c context, n value.Node) (plain bool) {
	u.explore(func() {
		v, err := u.translator(c).Template(n.Text)
		if err != nil || v.Key != nil || v.Type.Mixed {
			return
		}
		if other := u.find(v.Source); other != nil { // a copy of one of the role's own
			plain = (other.fixed || other.assigned) && !v.Type.Inferred && v.Type.Kind <= shape.Bool
		} else if v.Source == "" {
			plain = v.Type.Kind == shape.Bool || v.Type.Kind == shape.Text && len(v.Parts()) > 1
		}
	})
	return plain
}

// seemsText reports whether a template gives text, as far as the role itself tells.
func (u *unit) seemsText(n value.Node) bool {
	switch x := onlyExpression(n).(type) {
	case nil, *syntax.Attribute, *syntax.Item:
		return true
	case *syntax.Name:
		v := u.find(x.Name)
		return v == nil || v.Type.Kind <= shape.Text && !v.Type.Mixed
	case *syntax.Binary:
		return x.Operator == "~"
	case *syntax.Filter:
		const filters = "basename dirname join lower upper quote regex_replace replace string trim b64decode b64encode hash to_json to_yaml"
		return slices.Contains(strings.Fields(filters), x.Name)
	}
	return false
}

func (u *unit) includeVars(c context, ch choice) (statement, error) {
	files := map[string]value.Node{}
	var problem error
	for _, o := range ch.options {
		root, err := u.loader.File(filepath.Join(u.dir, o.file))
		if err != nil || root.Kind != value.Mapping && root.Kind != value.Null {
			return statement{}, fmt.Errorf("%s cannot be read", o.file)
		}
		if _, err := u.assignable(c, root.Pairs, true); err != nil {
			problem = err
		}
		files[o.file] = root
	}
	if problem != nil {
		return statement{}, problem
	}
	frozen, stale := map[string][]decision{}, map[string]bool{}
	s, err := u.choose(c, ch, func(c context, file string) (s statement) {
		c.locals = nil
		// A variable that the file sets again loses its earlier value, so that cannot become outdated.
		before := maps.Clone(u.frozen)
		for name, waiting := range before {
			u.frozen[name] = slices.DeleteFunc(slices.Clone(waiting), func(d decision) bool {
				_, again := files[file].Get(d.name)
				return d.is == lazy && again
			})
		}
		clear(u.stale)
		for i, e := range files[file].Pairs {
			v, code := u.variable(e.Key), asText(e.Value)
			if u.isTyped(v) {
				// Ansible evaluates it where it is used, which is the same as long as what it reads stays.
				read := u.closure(c, u.usesOf(e.Value)).names
				later := slices.ContainsFunc(files[file].Pairs[i:], func(e value.Entry) bool { return slices.Contains(read, e.Key) })
				var err error
				if code, err = u.value(c, e.Value, v.Type, false); err != nil || later || expr.MayFail(code) {
					u.decide(decision{is: lazy, name: v.Name})
				}
				for _, name := range read {
					frozen[name] = append(frozen[name], decision{is: lazy, name: v.Name})
				}
			}
			s.body += u.assign(c, v, code)
		}
		u.frozen = before
		maps.Copy(stale, u.stale)
		return s
	})
	u.stale = stale
	s.body += u.rebind()
	for name, decisions := range frozen {
		u.frozen[name] = append(u.frozen[name], decisions...)
	}
	return s, err
}
