package settings

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{hostnameModule(), timezoneModule(), localeGenModule(), alternativesModule()}
}

func hostnameModule() module.Module {
	return module.Module{
		Names: []string{"hostname"}, Run: setHostname,
		Params: []module.Param{
			{Name: "name", Required: true},
			{
				Name:    "use",
				Choices: []string{"systemd", "debian", "alpine"},
				Bridged: []string{
					"freebsd", "generic", "macos", "macosx", "darwin", "openbsd", "openrc", "redhat", "sles", "solaris",
				},
			},
		},
	}
}

func timezoneModule() module.Module {
	return module.Module{
		Names: []string{"timezone"}, Run: setTimezone,
		Params: []module.Param{
			{Name: "name"},
			{Name: "hwclock", Aliases: []string{"rtc"}, Choices: []string{"UTC", "local"}},
		},
		Rules: []module.Rule{module.OneOf("hwclock", "name")},
	}
}

func localeGenModule() module.Module {
	return module.Module{
		Names: []string{"locale_gen"}, Run: localeGen,
		Params: []module.Param{
			{Name: "name", Type: module.List, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
		},
	}
}

func alternativesModule() module.Module {
	return module.Module{
		Names: []string{"alternatives"}, Run: setAlternative,
		Lacks: []string{"diff", "msg"},
		Params: []module.Param{
			{Name: "name", Required: true},
			{Name: "path", Type: module.Path, Required: true},
			{Name: "link", Type: module.Path},
			{Name: "priority", Type: module.Integer},
			{Name: "state", Default: "selected", Choices: []string{"selected", "present", "auto", "absent"}},
			{Name: "subcommands", Aliases: []string{"slaves"}, Type: module.List, Items: module.Mapping, Keys: []string{"name", "link", "path"}},
		},
	}
}
