// Package vars lets a Go role use the variables and the Jinja templates of an Ansible project
// as they are. [Bind] fills a struct from the variables, and [Render] renders a template:
//
//	type Role struct {
//		vars.Flat `prefix:"app_"`
//
//		Workers  int                                         // app_workers
//		Password sh.Secret `yaml:"db_password" hrun:"required"`
//	}
//
//	func (r Role) On(h *recipes.Host) error {
//		if err := vars.Bind(h, &r); err != nil {
//			return err
//		}
//		h.Do(file.Content{Path: "/etc/app.ini", Body: vars.Render(h, templates, "app.ini.j2", &r)})
//		return nil
//	}
//
// Both evaluate Jinja as a playbook does, but while the play is built. If a template reads a
// fact, hrun gathers Ansible's facts of that host and builds the play again. A function of
// [recipes.Host.After] can only use facts that were read outside it. In a test, give
// recipestest.BuildKnowing the fact "ansible_facts" as a JSON object.
package vars

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"slices"
	"strings"

	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Flat, embedded in a struct, makes each exported field a variable of its own, where a recipe's
// parameters are the keys of one variable. The names are those of [inventory.ParameterName]. The
// tag `prefix:"app_"` on Flat puts a prefix before all that have no yaml tag.
//
// "hrun recipes" lists the variables if the struct is the recipe, or one of its fields.
type Flat struct{ _ decode.FlatMarker }

func (*Flat) flat() {}

// Struct is a pointer to a struct that embeds [Flat].
type Struct interface{ flat() }

// Bind sets the fields of a struct from the host's variables, by the rules of
// [inventory.Host.Decode]. The values that the fields have are their defaults, and the templates
// in variables can refer to them. Secrets are masked in all output.
//
// It is an error if a value does not fit its field, or if a field with the tag `hrun:"required"`
// has neither a default nor a value. Bind also returns an error if a value needs a fact that has
// yet to be gathered. The role should return either.
func Bind(h *recipes.Host, into Struct) error {
	s, err := scope.Of(h)
	if err != nil {
		return err
	}
	fields := scope.Fields(into)
	if s.Walk != nil {
		s.Walk.Bound(fields)
	}
	defaults, err := s.Values(slices.DeleteFunc(slices.Clone(fields), func(f decode.FlatField) bool { return decode.IsRequired(f.Field) && f.Value.IsZero() }))
	if err != nil {
		return err
	}
	r := resolver{s, s.View(ansible.Scope{Defaults: []value.Node{defaults}})}
	others := func() []string {
		return slices.DeleteFunc(h.Vars.Names(), func(name string) bool {
			return slices.ContainsFunc(fields, func(f decode.FlatField) bool { return f.Name == name })
		})
	}
	var faults []error
	for _, f := range fields {
		n := s.Variable(f.Name)
		for _, fault := range f.Decode(n, r, others) {
			if !s.Incomplete || !n.HasTemplate() {
				faults = append(faults, &inventory.ParameterError{
					File: fault.Place.File, Line: fault.Place.Line, Variable: f.Name, Name: fault.Name, Nearest: fault.Nearest, Cause: fault.Cause,
				})
			}
		}
	}
	conceal(h, fields)
	switch {
	case s.Walk != nil && s.Walk.Lenient:
		return nil
	case faults != nil:
		return &program.InputError{Err: errors.Join(faults...)}
	case !s.Incomplete:
		return nil
	}
	if h.AddError(program.ErrIncomplete); program.Listing(h.Play().Context()) {
		return nil
	}
	return program.ErrIncomplete
}

// resolver evaluates templates as a playbook does, and reads value sources as a parameter does.
type resolver struct {
	*scope.Scope
	view *ansible.View
}

func (r resolver) Expand(name string, n value.Node) (value.Node, error) {
	n, err := r.view.Final(name, n)
	if err == nil {
		return n, nil
	}
	// The caller adds the place and the name.
	text := strings.TrimPrefix(err.Error(), n.Place.Errorf("%s: ", name).Error())
	return n, secret.Reword(err, text)
}

// conceal masks the secrets in the fields. Like a recipe's parameter, one that equals a plain
// field is not masked, because that would hide nothing.
func conceal(h *recipes.Host, fields []decode.FlatField) {
	var secrets []sh.Secret
	plain := map[string]bool{"": true}
	for _, f := range fields {
		secret.Walk(f.Value.Interface(), func(part secret.Part) bool {
			switch v := part.Value; {
			case !v.IsValid() || !v.CanInterface():
				return false
			case v.Type() == reflect.TypeFor[sh.Secret]():
				secrets = append(secrets, v.Interface().(sh.Secret))
				return false
			case v.Kind() == reflect.String:
				plain[v.String()] = true
			}
			return true
		})
	}
	h.Conceal(slices.DeleteFunc(secrets, func(s sh.Secret) bool { return plain[s.Reveal()] })...)
}

// Render returns the text of a Jinja template, as Ansible's template module would write it for
// the host. The file system is an [embed.FS], or an [os.DirFS]; as in a role, a name is first
// looked for in its directory "templates".
//
// The template sees the host's variables and facts, and above them the fields of the structs.
// Their text is never evaluated, and a field that is a nil pointer is left out.
//
// An error, such as an undefined name, fails the build. Until the facts that the template needs
// are known, the text is a placeholder, and none of the host's work runs. So use it only for the
// tasks of that host. Render panics if it is called neither by a role nor by a function of
// [recipes.Host.After], such as for a [recipes.Deferred] task, where nothing could report its error.
func Render(h *recipes.Host, templates fs.FS, name string, values ...Struct) string {
	s, err := scope.Of(h)
	if errors.Is(err, scope.ErrTooLate) {
		panic(fmt.Errorf("vars.Render of %s: %w", name, err))
	} else if err != nil {
		h.AddError(err)
		return ""
	}
	var text string
	view, _, err := s.With(scope.Fields(values...))
	if err == nil {
		text, err = view.RenderFS(templates, name)
	}
	switch {
	case s.Incomplete:
		h.AddError(program.ErrIncomplete)
	case err != nil:
		h.AddError(&program.InputError{Err: err})
	default:
		return text
	}
	return fmt.Sprintf("# %s is not rendered\n", name) // an empty body would be a second error
}
