package interp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Constant returns the value of an argument that has no templates.
func (r *Run) Constant(n value.Node) (any, error) {
	return r.vars.View("", vars.State{}, vars.Scope{Ahead: true}).Value(n)
}

// arguments evaluates the task's arguments over the defaults of its module. The values of
// the parameters in raw stay as they are written, as a [value.Node].
func (c *call) arguments(k *keyword.Evaluator, m module.Module, raw []string) *jinja.Dict {
	given := &jinja.Dict{}
	for _, n := range slices.Concat(c.defaults(k, m), c.task.Args) {
		k.MergeArguments(given, n, raw)
	}
	return given
}

// tolerateEmpty returns the arguments with empty text for the templates that print nothing, as up
// to Ansible 2.18, if only that makes the call valid. Otherwise they stay null.
func (c *call) tolerateEmpty(m module.Module, given *jinja.Dict) *jinja.Dict {
	var empty []string
	for key, v := range given.All {
		if name, ok := key.(string); ok && v == nil && c.view.PrintedNothing(name) {
			empty = append(empty, name)
		}
	}
	if len(empty) == 0 || !refuses(m, given) {
		return given
	}
	older := &jinja.Dict{}
	for key, v := range given.All {
		older.Set(key, v)
	}
	for _, name := range empty {
		older.Set(name, "")
	}
	if refuses(m, older) {
		return given
	}
	c.notice(warning.AnsibleVersion.Labelf(`%s: a template that prints nothing is used as text for %s; in Ansible 2.19 and later `+
		`it is null, and needs "| default('', true)"`, c.task.Place, strings.Join(empty, ", ")))
	return older
}

// refuses reports whether a call is invalid on every host.
func refuses(m module.Module, given *jinja.Dict) bool {
	args, err := m.Bind(given)
	if err != nil { // the bridge may take it
		return false
	}
	err = m.Rehearse(args)
	return err != nil && !module.IsUnsupported(err)
}

// bind is like [module.Module.Bind]. An action has all the arguments that Ansible's has, so
// any other one is a mistake.
func (a action) bind(m module.Module, given *jinja.Dict) (*module.Args, error) {
	for key := range given.All {
		name := fmt.Sprint(key)
		if _, ok := m.Param(name); a.run != nil && name != module.FreeForm && !ok {
			return nil, fmt.Errorf("%q is not a valid option of %s%s", name, m.Names[0], m.Suggestion(name))
		}
	}
	return m.Bind(given)
}
