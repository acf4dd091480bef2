package vars

import (
	"runtime"

	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
)

// Bind sets the fields of a struct from the variables that a template would see, which include
// facts and Ansible's own. The values that the fields have are their defaults, and the templates in
// variables can refer to them. As in Ansible, a variable replaces its default whole, and so does
// null, which makes the field zero. A variable that is omit counts as not set, so the field keeps
// its default. The role's templates see that too, except that omit stays in the place of a zero value
// other than false. Within a list or a mapping, omit leaves out the item. Secrets are masked in all output.
//
// A value is converted if nothing is lost: "8080" fits an int, yes a bool, and "0644" an
// fs.FileMode. A string gets the text that Jinja would print. Value sources such as {env: NAME} are read.
// The struct of a port is stricter; see [Flat].
//
// It is an error if a value does not fit its field, if a required field is not set, if the host
// lacks the fact for a field that is not a pointer, or if an extra variable or a role parameter sets an
// assigned field. Bind also returns an error if a value needs a fact that has yet to be gathered.
// The role should return either.
func Bind(h *recipes.Host, into Struct) error {
	s, err := scope.Of(h)
	if err != nil {
		return err
	}
	_, file, line, _ := runtime.Caller(1)
	s.From(file, line)
	scope.For(s, into)
	fields := scope.Fields(into)
	if s.Walk != nil {
		s.Walk.Bound(fields)
	}
	switch err := s.BindShared(program.CallSite(), fields); {
	case s.Walk != nil && s.Walk.Lenient:
		return nil
	case err != nil:
		return &program.InputError{Err: err}
	case !s.Incomplete:
		return nil
	case program.BuildOf(program.PlayOf(h).Context()).Listing:
		s.Guess()
		return nil
	}
	h.AddError(program.ErrIncomplete)
	return program.ErrIncomplete
}

// Rebind updates the fields of a bound struct whose variables are templates, which may read what the
// role has assigned since [Bind]. It leaves the fields alone that the role has changed itself. It
// fails and panics like [Eval].
func Rebind(h *recipes.Host, bound Struct) {
	evaluate(h, "vars.Rebind", []Struct{bound}, true, func(s *scope.Scope, view *ansible.View) error {
		return s.Rebind(view, scope.Fields(bound))
	})
}

// Need fails the build if [Bind] could not set the deferred fields of some variables. Call it before
// the role reads them. It panics like [Eval].
func Need(h *recipes.Host, variables ...string) {
	evaluate(h, "vars.Need", nil, true, func(s *scope.Scope, _ *ansible.View) error { return s.Need(variables) })
}
