package pip

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{pipModule()}
}

func pipModule() module.Module {
	return module.Module{
		Names: []string{"pip"}, Run: pip,
		Params: []module.Param{
			{Name: "name", Type: module.List},
			{Name: "version"},
			{Name: "requirements"},
			{Name: "state", Default: "present", Choices: []string{"present", "absent", "latest", "forcereinstall"}},
			{Name: "extra_args"},
			{Name: "editable", Type: module.Boolean, Default: false},
			{Name: "chdir", Type: module.Path},
			{Name: "executable", Type: module.Path},
			{Name: "umask"},
			{Name: "break_system_packages", Type: module.Boolean, Default: false},
			{Name: "virtualenv", Type: module.Path},
			{Name: "virtualenv_command", Type: module.Path, Default: "virtualenv"},
			{Name: "virtualenv_python"},
			{Name: "virtualenv_site_packages", Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{
			module.Exclusive("name", "requirements"),
			module.Exclusive("executable", "virtualenv"),
			module.OneOf("name", "requirements"),
		},
	}
}
