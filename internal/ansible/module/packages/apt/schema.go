package apt

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{
		aptModule(), aptRepositoryModule(), deb822RepositoryModule(), aptKeyModule(), dpkgSelectionsModule(),
		debconfModule(),
	}
}

func aptModule() module.Module {
	return module.Module{
		Names: []string{"apt"}, Run: apt,
		Params: []module.Param{
			{Name: "name", Aliases: []string{"package", "pkg"}, Type: module.List},
			{Name: "state", Default: "present", Choices: []string{"present", "absent", "latest", "build-dep", "fixed"}},
			{Name: "deb", Type: module.Path},
			{Name: "upgrade", Default: "no", Choices: []string{"no", "yes", "safe", "full", "dist"}},
			{Name: "purge", Type: module.Boolean, Default: false},
			{Name: "autoremove", Type: module.Boolean, Default: false},
			{Name: "autoclean", Type: module.Boolean, Default: false},
			{Name: "clean", Type: module.Boolean, Default: false},
			{Name: "update_cache", Aliases: []string{"update-cache"}, Type: module.Boolean},
			{Name: "cache_valid_time", Type: module.Integer, Default: 0},
			{Name: "update_cache_retries", Type: module.Integer, Default: 5},
			{Name: "update_cache_retry_max_delay", Type: module.Integer, Default: 12},
			{Name: "default_release", Aliases: []string{"default-release"}},
			{Name: "install_recommends", Aliases: []string{"install-recommends"}, Type: module.Boolean},
			{Name: "dpkg_options"},
			{Name: "only_upgrade", Type: module.Boolean, Default: false},
			{
				Name: "allow_downgrade", Aliases: []string{"allow-downgrade", "allow_downgrades", "allow-downgrades"}, Type: module.Boolean, Default: false,
			},
			{Name: "allow_unauthenticated", Aliases: []string{"allow-unauthenticated"}, Type: module.Boolean, Default: false},
			{Name: "allow_change_held_packages", Type: module.Boolean, Default: false},
			{Name: "fail_on_autoremove", Type: module.Boolean, Default: false},
			{Name: "force", Type: module.Boolean, Default: false},
			{Name: "force_apt_get", Type: module.Boolean, Default: false},
			{Name: "policy_rc_d", Type: module.Integer},
			{Name: "lock_timeout", Type: module.Integer, Default: 60},
			{Name: "auto_install_module_deps", Type: module.Boolean, NoEffect: true},
		},
		Rules: []module.Rule{module.Exclusive("deb", "name", "upgrade")},
	}
}

func aptRepositoryModule() module.Module {
	return module.Module{
		Names: []string{"apt_repository"}, Run: aptRepository,
		Params: []module.Param{
			{Name: "repo", Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "filename"},
			{Name: "mode", Type: module.Raw},
			{Name: "codename"},
			{Name: "validate_certs", Type: module.Boolean, Default: true},
			{Name: "install_python_apt", Type: module.Boolean, Default: true},
			{Name: "update_cache", Aliases: []string{"update-cache"}, Type: module.Boolean, Default: true},
			{Name: "update_cache_retries", Type: module.Integer, Default: 5},
			{Name: "update_cache_retry_max_delay", Type: module.Integer, Default: 12},
		},
	}
}

func deb822RepositoryModule() module.Module {
	return module.Module{
		Names: []string{"deb822_repository"}, Run: deb822Repository,
		Params: []module.Param{
			{Name: "allow_downgrade_to_insecure", Type: module.Boolean},
			{Name: "allow_insecure", Type: module.Boolean},
			{Name: "allow_weak", Type: module.Boolean},
			{Name: "architectures", Type: module.List},
			{Name: "by_hash", Type: module.Boolean},
			{Name: "check_date", Type: module.Boolean},
			{Name: "check_valid_until", Type: module.Boolean},
			{Name: "components", Type: module.List},
			{Name: "date_max_future", Type: module.Integer},
			{Name: "enabled", Type: module.Boolean},
			{Name: "inrelease_path"},
			{Name: "languages", Type: module.List},
			{Name: "name", Required: true},
			{Name: "pdiffs", Type: module.Boolean},
			{Name: "signed_by"},
			{Name: "suites", Type: module.List},
			{Name: "targets", Type: module.List},
			{Name: "trusted", Type: module.Boolean},
			{Name: "types", Type: module.List, Choices: []string{"deb", "deb-src"}},
			{Name: "uris", Type: module.List},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "mode", Type: module.Raw},
			{Name: "install_python_debian", Type: module.Boolean, Default: false},
		},
	}
}

func aptKeyModule() module.Module {
	return module.Module{
		Names: []string{"apt_key"}, Run: aptKey,
		Params: []module.Param{
			{Name: "id"},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "data"},
			{Name: "file", Type: module.Path},
			{Name: "url"},
			{Name: "keyserver"},
			{Name: "keyring", Type: module.Path, Full: true},
			{Name: "validate_certs", Type: module.Boolean, Default: true},
		},
		Rules: []module.Rule{module.Exclusive("data", "file", "keyserver", "url")},
	}
}

func dpkgSelectionsModule() module.Module {
	return module.Module{
		Names: []string{"dpkg_selections"}, Run: dpkgSelections,
		Params: []module.Param{
			{Name: "name", Required: true},
			{Name: "selection", Required: true, Choices: []string{"install", "hold", "deinstall", "purge"}},
		},
	}
}

func debconfModule() module.Module {
	return module.Module{
		Names: []string{"debconf"}, Run: debconf,
		Lacks: []string{"diff"},
		Params: []module.Param{
			{Name: "name", Aliases: []string{"pkg"}, Required: true},
			{Name: "question", Aliases: []string{"selection", "setting"}},
			{
				Name: "vtype",
				Choices: []string{
					"boolean", "error", "multiselect", "note", "password", "seen", "select", "string", "text", "title",
				},
			},
			{Name: "value", Aliases: []string{"answer"}, Type: module.Raw},
			{Name: "unseen", Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{module.Together("question", "vtype", "value")},
	}
}
