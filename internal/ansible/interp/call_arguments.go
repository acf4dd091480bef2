package interp

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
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
	if len(empty) == 0 || mistakeIn(m, given) == nil {
		return given
	}
	older := &jinja.Dict{}
	for key, v := range given.All {
		older.Set(key, v)
	}
	for _, name := range empty {
		older.Set(name, "")
	}
	if mistakeIn(m, older) != nil {
		return given
	}
	c.notice(warning.AnsibleVersion.Labelf(`%s: a template that prints nothing is used as text for %s; in Ansible 2.19 and later `+
		`it is null, and needs "| default('', true)"`, c.task.Place, strings.Join(empty, ", ")))
	return older
}

// mistakeIn returns why a call is invalid on every host, or nil.
func mistakeIn(m module.Module, given *jinja.Dict) error {
	args, err := m.Bind(given)
	if err != nil { // the bridge may take it
		return nil
	}
	err = m.Rehearse(args)
	if module.IsUnsupported(err) {
		return nil
	}
	return err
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

// defaults returns the entries of module_defaults for a module, the weakest first: those of its
// action groups, of its aliases, and of the name that the task uses. Of two entries with one
// name, only the inner one counts.
func (c *call) defaults(k *keyword.Evaluator, m module.Module) []value.Node {
	if len(c.scope.keywords.ModuleDefaults) == 0 {
		return nil
	}
	var groups, aliases, own []value.Node
	var seen []string
	identify, names := c.identity(k, m)
	for _, all := range slices.Backward(c.scope.keywords.ModuleDefaults) {
		if all.Kind != value.Mapping {
			all = vars.Written(k.Mapping(&all))
		}
		for _, e := range slices.Backward(all.Pairs) {
			group, isGroup := strings.CutPrefix(e.Key, "group/")
			name := e.Key
			members := []string{e.Key}
			into := &groups
			if isGroup {
				var err error
				members, err = c.run.bridge.Group(group)
				if err != nil {
					k.Err = cmp.Or(k.Err, e.Place.Errorf("module_defaults: %w", err))
				}
			} else {
				name = identify(e.Key)
				into = &aliases
				if name == names[0] {
					into = &own
				}
			}
			applies := slices.ContainsFunc(members, func(member string) bool { return slices.Contains(names, identify(member)) })
			if applies && !slices.Contains(seen, name) {
				seen = append(seen, name)
				*into = slices.Insert(*into, 0, e.Value)
			}
		}
	}
	return slices.Concat(groups, aliases, own)
}

// identity returns what makes the names of modules comparable, and the names of the call's
// module in that form. The first is the one that the task uses.
func (c *call) identity(k *keyword.Evaluator, m module.Module) (identify func(string) string, names []string) {
	action := k.Title(c.task.Action, c.task.Place)
	used := project.ShortName(action)
	switch {
	case c.task == c.gather:
		return project.ShortName, []string{"gather_facts", "setup"}
	case !slices.Contains(m.Names, used): // the call stands for it
		return project.ShortName, m.Names
	case c.bridges(action):
		identify = func(name string) string { return c.run.bridge.Canonical(name, nil) }
		return identify, []string{c.run.bridge.Canonical(action, c.task.Collections)}
	case used == "setup": // gather_facts calls it, but is not an alias
		return project.ShortName, []string{used}
	}
	return project.ShortName, append([]string{used}, c.run.modules[used].Names...)
}
