// Package packages has the modules that install software: package, which picks the host's
// package manager, and those of its subpackages.
package packages

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
)

// delegate passes the arguments on to the module of the host's package manager.
func delegate(c *module.Call, managers []module.Module, params []module.Param) (module.Result, error) {
	name, err := manager(c)
	if err != nil {
		return nil, err
	}
	inner := *c
	inner.Name = name[strings.LastIndexByte(name, '.')+1:]
	i := slices.IndexFunc(managers, func(m module.Module) bool { return slices.Contains(m.Names, inner.Name) })
	if i < 0 {
		return nil, module.Unsupportedf("the package manager %q is not supported; hrun has apt, dnf, apk, zypper and pacman", name)
	}
	given := &jinja.Dict{}
	for _, p := range params {
		if p.Name != "use" && c.Has(p.Name) {
			given.Set(p.Name, c.Value(p.Name))
		}
	}
	inner.Args, err = managers[i].Bind(given)
	if err != nil && slices.Contains([]string{"apk", "zypper", "pacman"}, inner.Name) { // hrun has only their main arguments
		return nil, module.Unsupportedf("%w", err)
	}
	if err != nil {
		return nil, err
	}
	defaults, err := c.DefaultsFor(managers[i])
	if err != nil {
		return nil, err
	}
	inner.Inherit(defaults)
	inner.Host = checked{c.Host, inner.Args}
	result, err := managers[i].Run(&inner)
	return result, cmp.Or(err, inner.Err())
}

// manager returns the name of the module to use. Facts save a round trip.
func manager(c *module.Call) (string, error) {
	if use := c.String("use"); use != "" && use != "auto" {
		return use, nil
	}
	for _, variable := range []string{"ansible_package_use", "ansible_pkg_mgr"} {
		v, _, err := c.Var(variable)
		switch v.(type) {
		case string, jinja.Text:
			if name := fmt.Sprint(v); err == nil && name != "auto" && name != "unknown" {
				return name, nil
			}
		}
	}
	o, err := c.Do(installer.Read{Title: "package manager", Script: packages.Owner()})
	return strings.TrimSpace(o.Before), err
}

// checked is a host that, like the interpreter's, does nothing with invalid arguments.
type checked struct {
	module.Host
	args *module.Args
}

func (h checked) Do(all ...tasks.Task) (module.Outcome, error) {
	if err := h.args.Err(); err != nil {
		return module.Outcome{}, err
	}
	return h.Host.Do(all...)
}
