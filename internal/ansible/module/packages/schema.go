package packages

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/apt"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/dnf"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/npm"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pip"
)

// Modules returns the modules of this package and those below it.
func Modules() []module.Module {
	all := slices.Concat(apt.Modules(), dnf.Modules(), []module.Module{apkModule(), zypperModule(), pacmanModule()})
	managers := slices.DeleteFunc(slices.Clone(all), func(m module.Module) bool {
		return !slices.Contains([]string{"apt", "dnf", "apk", "zypper", "pacman"}, m.Names[0])
	})
	return slices.Concat(all, pip.Modules(), npm.Modules(), []module.Module{packageModule(managers)})
}

// packageModule takes every name that one of the managers takes. Which of them checks the values depends on the host.
func packageModule(managers []module.Module) module.Module {
	m := module.Module{Names: []string{"package"}, Params: []module.Param{
		{Name: "use"},
		{
			Name:    "state",
			Choices: []string{"present", "absent", "latest", "installed", "removed", "build-dep", "fixed", "dist-upgrade"},
			Bridged: []string{"emerged", "unmerged", "upgraded", "head", "linked", "unlinked", "active", "inactive"},
		},
	}}
	for _, manager := range managers {
		for _, p := range manager.Params {
			for _, name := range p.Names() {
				i := slices.IndexFunc(m.Params, func(other module.Param) bool { return other.Name == name })
				if i < 0 {
					m.Params = append(m.Params, module.Param{Name: name, Type: p.Type, NoEffect: p.NoEffect, Full: p.Full})
				} else if m.Params[i].Type != p.Type {
					m.Params[i].Type = module.Raw
				}
			}
		}
	}
	m.Run = func(c *module.Call) (module.Result, error) { return delegate(c, managers, m.Params) }
	return m
}

func apkModule() module.Module {
	return module.Module{
		Names: []string{"apk"}, Run: apk,
		Params: []module.Param{
			{Name: "name", Type: module.List},
			{Name: "state", Default: "present", Choices: []string{"present", "installed", "latest", "absent", "removed"}},
			{Name: "update_cache", Type: module.Boolean, Default: false},
		},
	}
}

func zypperModule() module.Module {
	return module.Module{
		Names: []string{"zypper"}, Run: zypper,
		Params: []module.Param{
			{Name: "name", Aliases: []string{"pkg"}, Type: module.List, Required: true},
			{
				Name: "state", Default: "present",
				Choices: []string{"present", "installed", "latest", "absent", "removed", "dist-upgrade"},
			},
			{Name: "update_cache", Aliases: []string{"refresh"}, Type: module.Boolean, Default: false},
			{Name: "disable_recommends", Type: module.Boolean, Default: true},
		},
	}
}

func pacmanModule() module.Module {
	return module.Module{
		Names: []string{"pacman"}, Run: pacman,
		Params: []module.Param{
			{Name: "name", Aliases: []string{"pkg", "package"}, Type: module.List},
			{Name: "state", Default: "present", Choices: []string{"present", "installed", "latest", "absent", "removed"}},
			{Name: "update_cache", Type: module.Boolean},
			{Name: "upgrade", Type: module.Boolean},
			{Name: "remove_nosave", Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{
			module.Exclusive("name", "upgrade"),
			module.OneOf("name", "update_cache", "upgrade"),
		},
	}
}
