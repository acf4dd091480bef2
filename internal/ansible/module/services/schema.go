package services

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
)

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{
		serviceModule(), systemdModule(), sysvinitModule(), rebootModule(), waitForModule(), waitForConnectionModule(),
	}
}

// Ansible passes the arguments of service on to the module for the host's init system.
func serviceModule() module.Module {
	return module.Module{
		Names: []string{"service"}, Run: anyService,
		Params: append([]module.Param{
			{Name: "arguments", Aliases: []string{"args"}},
			{Name: "pattern"},
			{Name: "runlevel"},
			{Name: "sleep", Type: module.Integer, Default: 1, Lenient: true},
			{Name: "use"},
		}, systemdModule().Params...),
	}
}

func systemdModule() module.Module {
	return module.Module{
		Names: []string{"systemd", "systemd_service"}, Run: func(c *module.Call) (module.Result, error) { return manage(c, initsys.Systemd) },
		Params: []module.Param{
			{Name: "name", Aliases: []string{"service", "unit"}},
			{Name: "state", Choices: []string{"reloaded", "restarted", "started", "stopped"}},
			{Name: "enabled", Type: module.Boolean},
			{Name: "masked", Type: module.Boolean},
			{Name: "force", Type: module.Boolean},
			{Name: "scope", Default: "system", Choices: []string{"system", "user", "global"}},
			{Name: "no_block", Type: module.Boolean, Default: false},
			{Name: "daemon_reload", Aliases: []string{"daemon-reload"}, Type: module.Boolean, Default: false},
			{Name: "daemon_reexec", Aliases: []string{"daemon-reexec"}, Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{
			module.RequiredBy("state", "name"),
			module.RequiredBy("enabled", "name"),
			module.RequiredBy("masked", "name"),
		},
	}
}

func sysvinitModule() module.Module {
	return module.Module{
		Names: []string{"sysvinit"}, Run: func(c *module.Call) (module.Result, error) { return manage(c, initsys.SysV) },
		Params: []module.Param{
			{Name: "name", Aliases: []string{"service"}, Required: true},
			{Name: "state", Choices: []string{"reloaded", "restarted", "started", "stopped"}},
			{Name: "enabled", Type: module.Boolean},
			{Name: "arguments", Aliases: []string{"args"}},
			{Name: "pattern"},
			{Name: "runlevels", Type: module.List},
			{Name: "sleep", Type: module.Integer, Default: 1},
			{Name: "daemonize", Type: module.Boolean, NoEffect: true},
		},
		Rules: []module.Rule{module.OneOf("state", "enabled")},
	}
}

func rebootModule() module.Module {
	return module.Module{
		Names: []string{"reboot"}, Run: reboot,
		Params: []module.Param{
			{Name: "boot_time_command"},
			{Name: "connect_timeout", Aliases: []string{"connect_timeout_sec"}, Type: module.Integer, NoEffect: true, Lenient: true},
			{Name: "msg", Default: "Reboot initiated by hrun"},
			{Name: "post_reboot_delay", Type: module.Integer, Default: 0, Lenient: true},
			{Name: "pre_reboot_delay", Type: module.Integer, Default: 0, Lenient: true},
			{Name: "reboot_command"},
			{Name: "reboot_timeout", Aliases: []string{"reboot_timeout_sec"}, Type: module.Integer, Default: 600, Lenient: true},
			{Name: "search_paths", Type: module.List},
			{Name: "test_command"},
		},
	}
}

func waitForModule() module.Module {
	return module.Module{
		Names: []string{"wait_for"}, Run: waitFor,
		Asks: true, Waits: true, SkipsDryRun: true,
		Lacks: []string{"uid", "gid", "owner", "group", "mode", "size"},
		Params: []module.Param{
			{Name: "active_connection_states", Type: module.List},
			{Name: "connect_timeout", Type: module.Integer, Default: 5},
			{Name: "delay", Type: module.Integer, Default: 0},
			{Name: "exclude_hosts", Type: module.List},
			{Name: "host", Default: "127.0.0.1"},
			{Name: "msg"},
			{Name: "path", Type: module.Path},
			{Name: "port", Type: module.Integer},
			{Name: "search_regex"},
			{Name: "sleep", Type: module.Integer, Default: 1},
			{Name: "state", Default: "started", Choices: []string{"started", "absent", "drained", "present", "stopped"}},
			{Name: "timeout", Type: module.Integer, Default: 300},
		},
	}
}

func waitForConnectionModule() module.Module {
	return module.Module{
		Names: []string{"wait_for_connection"}, Run: waitForConnection,
		Waits: true, SkipsDryRun: true,
		Params: []module.Param{
			{Name: "connect_timeout", Type: module.Integer, NoEffect: true, Lenient: true},
			{Name: "delay", Type: module.Integer, Default: 0, Lenient: true},
			{Name: "sleep", Type: module.Integer, NoEffect: true, Lenient: true},
			{Name: "timeout", Type: module.Integer, Default: 600, Lenient: true},
		},
	}
}
