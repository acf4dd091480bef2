// Package system has the modules that configure the operating system: sysctl, cron, mount,
// modprobe, selinux and seboolean.
package system

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{sysctlModule(), cronModule(), mountModule(), modprobeModule(), selinuxModule(), sebooleanModule()}
}

func sysctlModule() module.Module {
	return module.Module{
		Names: []string{"sysctl"}, Run: sysctl,
		Params: []module.Param{
			{Name: "name", Aliases: []string{"key"}, Required: true},
			{Name: "value", Aliases: []string{"val"}},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "reload", Type: module.Boolean, Default: true},
			{Name: "sysctl_set", Type: module.Boolean, Default: false},
			{Name: "sysctl_file", Type: module.Path, Default: "/etc/sysctl.conf", Full: true},
			{Name: "ignoreerrors", Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{module.RequiredIf("state", "present", "value")},
	}
}

func cronModule() module.Module {
	return module.Module{
		Names: []string{"cron"}, Run: cron,
		Params: []module.Param{
			{Name: "name", Required: true},
			{Name: "job", Aliases: []string{"value"}},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "user"},
			{Name: "cron_file", Type: module.Path},
			{Name: "backup", Type: module.Boolean, Default: false},
			{Name: "disabled", Type: module.Boolean, Default: false},
			{Name: "env", Type: module.Boolean, Default: false},
			{Name: "insertafter"},
			{Name: "insertbefore"},
			{Name: "minute", Default: "*"},
			{Name: "hour", Default: "*"},
			{Name: "day", Aliases: []string{"dom"}, Default: "*"},
			{Name: "month", Default: "*"},
			{Name: "weekday", Aliases: []string{"dow"}, Default: "*"},
			{Name: "special_time", Choices: []string{"reboot", "yearly", "annually", "monthly", "weekly", "daily", "hourly"}},
		},
		Rules: []module.Rule{module.Exclusive("insertafter", "insertbefore")},
	}
}

func mountModule() module.Module {
	return module.Module{
		Names: []string{"mount"}, Run: mount,
		Params: []module.Param{
			{Name: "path", Aliases: []string{"name"}, Type: module.Path, Required: true},
			{Name: "src", Type: module.Path},
			{Name: "fstype"},
			{Name: "opts", Default: "defaults", Lenient: true},
			{Name: "opts_no_log", Type: module.Boolean, Default: false},
			{Name: "dump", Default: "0"},
			{Name: "passno", Default: "0"},
			{
				Name: "state", Required: true,
				Choices: []string{"mounted", "present", "ephemeral", "remounted", "unmounted", "absent", "absent_from_fstab"},
			},
			{Name: "fstab", Full: true},
			{Name: "boot", Type: module.Boolean, Default: true},
			{Name: "backup", Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{
			module.RequiredIf("state", "mounted", "src", "fstype"),
			module.RequiredIf("state", "present", "src", "fstype"),
			module.RequiredIf("state", "ephemeral", "src", "fstype"),
		},
	}
}

func modprobeModule() module.Module {
	return module.Module{
		Names: []string{"modprobe"}, Run: modprobe,
		Params: []module.Param{
			{Name: "name", Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "params"},
			{Name: "persistent", Default: "disabled", Choices: []string{"disabled", "present", "absent"}},
		},
	}
}

func selinuxModule() module.Module {
	return module.Module{
		Names: []string{"selinux"}, Run: selinuxMode,
		Params: []module.Param{
			{Name: "state", Required: true, Choices: []string{"enforcing", "permissive", "disabled"}},
			{Name: "policy"},
			{Name: "configfile", Aliases: []string{"conf", "file"}, Default: "/etc/selinux/config"},
			{Name: "update_kernel_param", Type: module.Boolean, Default: false},
		},
	}
}

func sebooleanModule() module.Module {
	return module.Module{
		Names: []string{"seboolean"}, Run: seboolean,
		Params: []module.Param{
			{Name: "name", Required: true},
			{Name: "state", Type: module.Boolean, Required: true},
			{Name: "persistent", Type: module.Boolean, Default: false},
			{Name: "ignore_selinux_state", Type: module.Boolean, Default: false},
		},
	}
}
