package module

import (
	"maps"
	"slices"
)

// WarnUndeclared is for a module that accepts [Any] argument, because Ansible ignores those that it
// does not know.
func (c *Call) WarnUndeclared() {
	for _, name := range slices.Sorted(maps.Keys(c.values)) {
		if !slices.ContainsFunc(c.module.Params, func(p Param) bool { return p.Name == name }) {
			c.Warn(c.module.Names[0] + " ignores the argument " + name + ", as in Ansible")
		}
	}
}
