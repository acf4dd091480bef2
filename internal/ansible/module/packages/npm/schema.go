package npm

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{npmModule()}
}

func npmModule() module.Module {
	return module.Module{
		Names: []string{"npm"}, Run: npm,
		Params: []module.Param{
			{Name: "name"},
			{Name: "version"},
			{Name: "path", Type: module.Path},
			{Name: "state", Default: "present", Choices: []string{"present", "absent", "latest"}},
			{Name: "global", Type: module.Boolean, Default: false},
			{Name: "executable", Type: module.Path, Default: "npm", Lenient: true},
			{Name: "registry"},
			{Name: "ci", Type: module.Boolean, Default: false},
			{Name: "production", Type: module.Boolean, Default: false},
			{Name: "ignore_scripts", Type: module.Boolean, Default: false},
			{Name: "unsafe_perm", Type: module.Boolean, Default: false},
			{Name: "no_optional", Type: module.Boolean, Default: false},
			{Name: "no_bin_links", Type: module.Boolean, Default: false},
			{Name: "force", Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{
			module.RequiredIf("state", "absent", "name"),
			module.RequiredIf("global", false, "path"),
		},
	}
}
