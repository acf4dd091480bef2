package interp

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/value"
)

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
