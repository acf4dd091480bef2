// Package pam has the modules pamd and pam_limits.
package pam

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{pamdModule(), limitsModule()}
}

func pamdModule() module.Module {
	return module.Module{
		Names: []string{"pamd"}, Run: pamd,
		Params: []module.Param{
			{Name: "name", Required: true},
			{Name: "path", Type: module.Path, Default: "/etc/pam.d"},
			{Name: "state", Default: "updated", Choices: []string{"updated", "before", "after", "args_present", "args_absent", "absent"}},
			{
				Name: "type", Required: true,
				Choices: []string{"account", "-account", "auth", "-auth", "password", "-password", "session", "-session"},
			},
			{Name: "control", Required: true},
			{Name: "module_path", Required: true},
			{Name: "new_type", Choices: []string{"account", "-account", "auth", "-auth", "password", "-password", "session", "-session"}},
			{Name: "new_control"},
			{Name: "new_module_path"},
			{Name: "module_arguments", Type: module.List},
			{Name: "backup", Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{
			module.RequiredIf("state", "args_present", "module_arguments"),
			module.RequiredIf("state", "args_absent", "module_arguments"),
			module.RequiredIf("state", "before", "new_control", "new_type", "new_module_path"),
			module.RequiredIf("state", "after", "new_control", "new_type", "new_module_path"),
		},
	}
}

func limitsModule() module.Module {
	return module.Module{
		Names: []string{"pam_limits"}, Run: limits,
		Lacks: []string{"diff"},
		Params: []module.Param{
			{Name: "domain", Required: true},
			{Name: "limit_type", Required: true, Choices: []string{"soft", "hard", "-"}},
			{
				Name: "limit_item", Required: true,
				Choices: []string{
					"as", "chroot", "core", "cpu", "data", "fsize", "locks", "maxlogins", "maxsyslogins", "memlock", "msgqueue",
					"nice", "nofile", "nproc", "priority", "rss", "rtprio", "sigpending", "stack",
				},
			},
			{Name: "value", Required: true},
			{Name: "use_max", Type: module.Boolean, Default: false},
			{Name: "use_min", Type: module.Boolean, Default: false},
			{Name: "comment"},
			{Name: "dest", Default: "/etc/security/limits.conf"},
			{Name: "backup", Type: module.Boolean, Default: false},
		},
	}
}
