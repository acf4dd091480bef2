package scope

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/portsource"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// memory is what the evaluations for one host of a stage have in common.
type memory struct {
	bindings map[string][]*binding // by variable, the latest last
	guessed  bool                  // see [Scope.Guess]
}

func memoryOf(h *recipes.Host) *memory {
	return program.PerBuild(program.PlayOf(h).Context(), h, func() *memory { return &memory{bindings: map[string][]*binding{}} })
}

// binding is what [Scope.Bind] has done to a field.
type binding struct {
	field decode.FlatField
	declaration
	initial reflect.Value      // a copy of the field from before it was bound
	old     *portsource.Source // see [port]

	deferred []error        // what is wrong with the variable, for [Scope.Need]
	inexact  bool           // its only fault is that the field cannot have its value
	loop     []decode.Fault // its value depends on a loop, which evaluating it again does not repair
	doubt    string         // the warning that it may depend on one

	found  bool       // the variable is set, if only by the field
	value  value.Node // of the variable, evaluated
	opened bool       // it has a value source, which templates do not read
	left   value.Node // the field's value afterwards

	omitted      bool // the variable is omit, so the field has its default
	keepsDefault bool // for that reason, or because the variable is not set
}

// bindingOf returns the binding of a field, or of the one that it may be a copy of, or nil.
func (m *memory) bindingOf(f decode.FlatField) (found *binding, changed bool) {
	var now *value.Node
	changed = true
	for _, b := range slices.Backward(m.bindings[f.Name]) {
		if b.field.Struct != f.Struct || b.field.Field.Name != f.Field.Name {
			continue
		}
		if now == nil {
			n, _ := decode.Encode(f.Value, value.Node{}) // the caller meets the error again
			now = &n
		}
		same := reflect.DeepEqual(*now, b.left)
		if f.Value.CanAddr() && f.Value.Addr().Equal(b.field.Value.Addr()) {
			return b, !same
		}
		if found == nil || changed && same {
			found, changed = b, !same
		}
	}
	return found, changed
}

// Bind sets fields from their variables, and returns the faults that no missing fact explains.
func (s *Scope) Bind(fields []decode.FlatField) error {
	var r vars.Ranked
	all := make([]*binding, len(fields))
	for i, f := range fields {
		d, err := s.declare(f)
		if err != nil {
			return err
		}
		d.addTo(&r, f)
		all[i] = &binding{field: f, declaration: d, initial: reflect.New(f.Value.Type()).Elem(), old: s.old}
		all[i].initial.Set(f.Value)
	}
	others := func() []string {
		return slices.DeleteFunc(s.host.Vars.Names(), func(name string) bool { return hasField(fields, name) })
	}
	var read []vars.Access
	bindAll := func() (faults []error) {
		view := s.View(r)
		read = nil
		view.Observe(func(a vars.Access) { read = append(read, a) })
		found := make([][]decode.Fault, len(all))
		for i, b := range all {
			found[i] = s.bind(view, b, others)
		}
		s.judgeByReads(r, all, found, read)
		for i, b := range all {
			faults = append(faults, b.report(found[i])...)
		}
		return faults
	}
	faults := bindAll()
	for range all { // a default may be derived from another
		defaults := s.omittedDefaults(all, read)
		if defaults == nil || reflect.DeepEqual(defaults, r.Locals) {
			break
		}
		r.Locals = defaults
		faults = bindAll()
	}
	r.Secrets = s.conceal(fields)
	failed := faults != nil || slices.ContainsFunc(all, func(b *binding) bool { return b.deferred != nil })
	if failed && r.Secrets != nil {
		faults = bindAll() // now without quoting what a template has made of them
	}
	for _, b := range all {
		if !decode.IsYAML(b.field.Value.Type()) {
			b.left, _ = decode.Encode(b.field.Value, value.Node{}) // its type was good for the declaration, or has a fault
			s.bindings[b.field.Name] = append(s.bindings[b.field.Name], b)
		}
	}
	return errors.Join(faults...)
}

// omittedDefaults returns the values of the fields whose variables are omit, or nil unless a template has read one.
func (s *Scope) omittedDefaults(all []*binding, read []vars.Access) *jinja.Dict {
	defaults := &jinja.Dict{}
	isRead := false
	for _, b := range all {
		if !b.showsDefault() {
			continue
		}
		n, _ := decode.Encode(b.field.Value, b.value) // as in Bind
		v, _ := s.run.Plain(n)                        // it has no templates
		defaults.Set(b.field.Name, v)
		isRead = isRead || slices.ContainsFunc(read, func(a vars.Access) bool { return a.Name == b.field.Name })
	}
	if !isRead {
		return nil
	}
	return defaults
}

// showsDefault reports whether templates get the field's default in the place of omit. A role may pass
// the variable on to a module, which must not take a mere zero, such as the ID of root, for a choice.
func (b *binding) showsDefault() bool {
	return b.omitted && b.found && (b.written || !b.initial.IsZero() || b.initial.Kind() == reflect.Bool)
}

// Rebind evaluates the templates of bound and unchanged fields again, in a view that has the changed ones.
func (s *Scope) Rebind(view *vars.View, fields []decode.FlatField) error {
	var faults []error
	for _, f := range fields {
		old, changed := s.bindingOf(f)
		if old == nil || changed || old.opened || f.Assigned() {
			continue
		}
		own := view
		if old.omitted { // the view has the default in the place of its template
			r, err := s.Rank(fields)
			if err != nil {
				return err
			}
			r.Locals.Delete(f.Name)
			own = s.View(r)
		}
		if n, found, err := own.Declaration(f.Name); err == nil && (!found || !n.HasTemplate()) && !old.omitted {
			continue
		}
		b := &binding{field: f, declaration: old.declaration, initial: old.initial, old: old.old, loop: old.loop, doubt: old.doubt}
		f.Value.SetZero()
		faults = append(faults, b.report(s.bind(own, b, func() []string { return nil }))...)
		b.left, _ = decode.Encode(f.Value, value.Node{}) // as in Bind
		s.bindings[f.Name] = append(s.bindings[f.Name], b)
	}
	s.conceal(fields)
	return errors.Join(faults...)
}

// report returns the faults of the variable as errors, or keeps them if the field is deferred.
func (b *binding) report(faults []decode.Fault) []error {
	faults = slices.Concat(faults, b.loop)
	if !b.field.Deferred() {
		return b.errors(faults)
	}
	b.deferred = b.errors(faults)
	return nil
}

func (b *binding) errors(faults []decode.Fault) (all []error) {
	for _, fault := range faults {
		all = append(all, &inventory.ParameterError{
			File: fault.Place.File, Line: fault.Place.Line, Variable: b.field.Name, Name: fault.Name, Nearest: fault.Nearest, Cause: fault.Cause,
		})
	}
	return all
}

func (s *Scope) bind(view *vars.View, b *binding, others func() []string) []decode.Fault {
	f := b.field
	if n, outranked := view.Outranked(f.Name); outranked && f.Assigned() {
		by := "a role parameter"
		if n.Place.Extra {
			by = "an extra variable"
		}
		return []decode.Fault{{Place: n.Place, Cause: fmt.Errorf("it cannot be %s: the role assigns it in Go, which would override that; set it in the inventory", by)}}
	}
	lazy := decode.IsYAML(f.Value.Type())
	if lazy && !decode.IsRequired(f.Field) {
		return nil
	}
	n, found, err := view.Declaration(f.Name)
	own := found && b.defined && reflect.DeepEqual(n, b.node)
	if found && err == nil && !lazy && !b.omitted {
		b.value, err = view.Final(f.Name, n)
		b.omitted = err == nil && b.isOmit() && !s.exact && !s.Incomplete // a port refuses it
	}
	if b.omitted {
		n = b.node
		own = b.defined
		found, err = b.takeDefault(view)
	}
	b.found = found
	b.keepsDefault = !found || own && !b.written
	switch {
	case s.Incomplete && (err != nil || n.HasTemplate() || f.OfAnsible()):
		return nil
	case (own || s.exact && !lazy && n.IsTemplate() && !b.isNullable()) && isOptional(f) && errors.As(err, new(jinja.Undefined)):
		b.found = false
		return nil
	case err != nil:
		if f.HasSecret() && !errors.As(err, new(jinja.Undefined)) && !strings.HasPrefix(b.value.Text, "{{") {
			err = errors.New("its template cannot be evaluated (not shown because it may be secret); if the braces are literal, tag it !unsafe")
		}
		return []decode.Fault{{Place: b.value.Place, Cause: err}}
	case !found && f.OfAnsible() && !isOptional(f) && !f.Assigned() && !s.run.IsSetting(f.Name):
		return []decode.Fault{{Cause: errors.New("the host has no such fact; a pointer field would be nil")}}
	case !found || own && !b.written:
		return f.Unset(others)
	case lazy:
		return nil
	}
	return s.decode(b, func(n value.Node) (value.Node, error) {
		_, encrypted := n.Ciphertext()
		b.opened = b.opened || n.IsSource() && !encrypted
		return s.run.Open(n)
	})
}

func (b *binding) isOmit() bool { return b.value.Form == value.Omitted }

// takeDefault treats the variable as not set, and reports whether the field has a default.
func (b *binding) takeDefault(view *vars.View) (found bool, err error) {
	b.field.Value.Set(b.initial)
	b.value = b.node
	if b.written {
		b.value, err = view.Final(b.field.Name, b.node)
	}
	return b.defined && !b.isOmit(), err
}

// Eval sets a settable value from a template, as [Scope.Bind] would.
func (s *Scope) Eval(view *vars.View, template string, into reflect.Value) error {
	n, err := view.Final("", s.Source(template))
	if err != nil || s.Incomplete {
		return s.at.Quoting(s.at.Errorf("%w", cmp.Or(err, program.ErrIncomplete)))
	}
	f := decode.FlatField{Name: "result", Value: into}
	var found []decode.Fault
	if s.exact {
		f.Name = template
		found = f.DecodeExactly(n, s.run.Open, decode.Exactly{})
	} else {
		found = f.Decode(n, s.run.Open)
	}
	var faults []error
	for _, fault := range found {
		faults = append(faults, &inventory.ParameterError{
			File: s.at.File, Line: s.at.Line, Variable: f.Name, Name: fault.Name, Nearest: fault.Nearest, Cause: fault.Cause,
		})
	}
	s.run.Mask(vars.Ranked{Secrets: secretsIn(f)})
	return errors.Join(faults...)
}

// Source returns text that the calling Go file has written.
func (s *Scope) Source(text string) value.Node {
	return value.Node{Place: s.at, Kind: value.Text, Text: text}
}

// conceal masks the secrets in the fields, and returns them. Like a recipe's parameter, one that
// equals a plain field is not masked, because that would hide nothing.
func (s *Scope) conceal(fields []decode.FlatField) (secrets []string) {
	plain := map[string]bool{}
	for _, f := range fields {
		walk(f, func(text string) { secrets = append(secrets, text) }, func(text string) { plain[text] = true })
	}
	for _, text := range secrets {
		if !plain[text] {
			s.host.Conceal(sh.NewSecret(text))
		}
	}
	return secrets
}

func secretsIn(f decode.FlatField) (secrets []string) {
	walk(f, func(text string) { secrets = append(secrets, text) }, func(string) {})
	return secrets
}

// walk visits the secrets in a field, and its strings.
func walk(f decode.FlatField, hidden, plain func(string)) {
	secret.Walk(f.Value.Interface(), func(part secret.Part) bool {
		switch v := part.Value; {
		case !v.IsValid() || !v.CanInterface():
			return false
		case v.Type() == reflect.TypeFor[sh.Secret]():
			if text := v.Interface().(sh.Secret).Reveal(); text != "" {
				hidden(text)
			}
			return false
		case v.Kind() == reflect.String:
			plain(v.String())
		}
		return true
	})
}
