package vars

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"runtime"

	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
)

// Render returns the text of a Jinja template, as Ansible's template module would write it for
// the host. The file system is an [embed.FS], or an [os.DirFS]; as in a role, a name is first
// looked for in its directory "templates". What it lacks is looked for on the control node, next to
// the calling Go file and then the playbook. The template sees the host's variables and facts, and
// the fields of the structs.
//
// An error, such as an undefined name, fails the build. Until the facts that the template needs
// are known, the text is a placeholder, and none of the host's work runs. So use it only for the
// tasks of that host. Render panics if it is called neither by a role nor by a function of
// [recipes.Host.After], such as for a [recipes.Deferred] task, where nothing could report its error.
func Render(h *recipes.Host, templates fs.FS, name string, values ...Struct) (text string) {
	if !evaluate(h, "vars.Render of "+name, values, false, func(s *scope.Scope, view *ansible.View) (err error) {
		text, err = view.RenderFS(templates, name)
		if s.Walk != nil && s.Walk.Rendered != nil {
			s.Walk.Rendered(text)
		}
		return err
	}) {
		return fmt.Sprintf("# %s is not rendered\n", name) // an empty body would be a second error
	}
	return text
}

// Eval returns the value of a template such as "{{ app_home | dirname }}", converted as by [Bind].
// It sees the same variables as [Render], and fails and panics like it.
//
// After an error, and until the facts that it needs are known, it returns the zero value. The
// role's later errors and panics may follow from that, and are not reported.
func Eval[T any](h *recipes.Host, template string, values ...Struct) (zero T) {
	var result T
	if !evaluate(h, "vars.Eval", values, true, func(s *scope.Scope, view *ansible.View) error {
		return s.Eval(view, template, reflect.ValueOf(&result).Elem())
	}) {
		return zero
	}
	return result
}

// When is like [Eval] for a condition, as it would follow the keyword when.
func When(h *recipes.Host, condition string, values ...Struct) (holds bool) {
	return evaluate(h, "vars.When", values, true, func(s *scope.Scope, view *ansible.View) (err error) {
		holds, err = view.Condition(s.Source(condition))
		return err
	}) && holds
}

// evaluate runs an evaluation for the caller of its caller, and reports whether that has a result.
// Otherwise it records why. Decides says that the role may act on the zero value that it then gets.
func evaluate(h *recipes.Host, what string, values []Struct, decides bool, run func(*scope.Scope, *ansible.View) error) bool {
	s, err := scope.Of(h)
	if errors.Is(err, scope.ErrTooLate) {
		panic(fmt.Errorf("%s: %w", what, err))
	} else if err != nil {
		h.AddError(err)
		return false
	}
	_, file, line, _ := runtime.Caller(2)
	s.From(file, line)
	scope.For(s, values...)
	ranked, err := s.Rank(scope.Fields(values...))
	if err == nil {
		err = run(s, s.View(ranked))
	}
	switch {
	case s.Incomplete:
		h.AddError(program.ErrIncomplete)
	case err != nil:
		h.AddError(&program.InputError{Err: err})
	default:
		return true
	}
	if decides {
		s.Guess()
	}
	return false
}
