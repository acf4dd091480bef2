package dnf

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
)

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{dnfModule(), yumRepositoryModule(), rpmKeyModule()}
}

func dnfModule() module.Module {
	return module.Module{
		Names: []string{"dnf", "yum", "dnf5", "dnf4"}, Run: dnf,
		Params: []module.Param{
			{Name: "name", Aliases: []string{"pkg"}, Type: module.List},
			{Name: "state", Choices: []string{"present", "installed", "absent", "removed", "latest"}},
			{Name: "update_cache", Aliases: []string{"expire-cache"}, Type: module.Boolean, Default: false},
			{Name: "update_only", Type: module.Boolean, Default: false},
			{Name: "autoremove", Type: module.Boolean, Default: false},
			{Name: "allow_downgrade", Type: module.Boolean, Default: false},
			{Name: "allowerasing", Type: module.Boolean, Default: false},
			{Name: "enablerepo", Type: module.List},
			{Name: "disablerepo", Type: module.List},
			{Name: "enable_plugin", Type: module.List, OnlyEmpty: true},
			{Name: "disable_plugin", Type: module.List, OnlyEmpty: true},
			{Name: "exclude", Type: module.List},
			{Name: "disable_excludes"},
			{Name: "disable_gpg_check", Type: module.Boolean, Default: false},
			{Name: "best", Type: module.Boolean},
			{Name: "nobest", Type: module.Boolean},
			{Name: "skip_broken", Type: module.Boolean, Default: false},
			{Name: "security", Type: module.Boolean, Default: false},
			{Name: "bugfix", Type: module.Boolean, Default: false},
			{Name: "install_weak_deps", Type: module.Boolean, Default: true},
			{Name: "cacheonly", Type: module.Boolean, Default: false},
			{Name: "download_only", Type: module.Boolean, Default: false},
			{Name: "download_dir", Full: true},
			{Name: "conf_file", Full: true},
			{Name: "installroot", Full: true},
			{Name: "releasever"},
			{Name: "sslverify", Type: module.Boolean, Default: true},
			{Name: "validate_certs", Type: module.Boolean, Default: true},
			{Name: "lock_timeout", Type: module.Integer, Default: 30},
			{Name: "use_backend", Default: "auto", Choices: []string{"auto", "yum", "yum4", "dnf", "dnf4", "dnf5"}},
			{Name: "install_repoquery", Type: module.Boolean, NoEffect: true},
			{Name: "auto_install_module_deps", Type: module.Boolean, NoEffect: true},
		},
		Rules: []module.Rule{module.Exclusive("best", "nobest")},
	}
}

func yumRepositoryModule() module.Module {
	return module.Module{
		Names: []string{"yum_repository"}, Run: yumRepository,
		Params: filecall.Params([]module.Param{
			{Name: "name", Required: true},
			{Name: "description"},
			{Name: "file"},
			{Name: "reposdir", Type: module.Path, Default: "/etc/yum.repos.d"},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "async", Type: module.Boolean},
			{Name: "countme", Type: module.Boolean},
			{Name: "enabled", Type: module.Boolean},
			{Name: "enablegroups", Type: module.Boolean},
			{Name: "gpgcheck", Type: module.Boolean},
			{Name: "keepalive", Type: module.Boolean},
			{Name: "module_hotfixes", Type: module.Boolean},
			{Name: "protect", Type: module.Boolean},
			{Name: "repo_gpgcheck", Type: module.Boolean},
			{Name: "s3_enabled", Type: module.Boolean},
			{Name: "skip_if_unavailable", Type: module.Boolean},
			{Name: "ssl_check_cert_permissions", Type: module.Boolean},
			{Name: "sslverify", Aliases: []string{"validate_certs"}, Type: module.Boolean},
			{Name: "baseurl", Type: module.List},
			{Name: "gpgkey", Type: module.List},
			{Name: "exclude", Aliases: []string{"excludepkgs"}, Type: module.List},
			{Name: "includepkgs", Type: module.List},
			{Name: "bandwidth"},
			{Name: "cost"},
			{Name: "deltarpm_metadata_percentage"},
			{Name: "deltarpm_percentage"},
			{Name: "failovermethod", Choices: []string{"roundrobin", "priority"}},
			{Name: "gpgcakey"},
			{Name: "http_caching", Choices: []string{"all", "packages", "none"}},
			{Name: "include"},
			{Name: "ip_resolve", Choices: []string{"4", "6", "IPv4", "IPv6", "whatever"}},
			{Name: "keepcache"},
			{Name: "metadata_expire"},
			{Name: "metadata_expire_filter", Choices: []string{"never", "read-only:past", "read-only:present", "read-only:future"}},
			{Name: "metalink"},
			{Name: "mirrorlist"},
			{Name: "mirrorlist_expire"},
			{Name: "password", Secret: true},
			{Name: "priority"},
			{Name: "proxy"},
			{Name: "proxy_password", Secret: true},
			{Name: "proxy_username"},
			{Name: "retries"},
			{Name: "sslcacert", Aliases: []string{"ca_cert"}},
			{Name: "sslclientcert", Aliases: []string{"client_cert"}},
			{Name: "sslclientkey", Aliases: []string{"client_key"}},
			{Name: "throttle"},
			{Name: "timeout"},
			{Name: "ui_repoid_vars"},
			{Name: "username"},
		}),
		Rules: []module.Rule{module.RequiredIf("state", "present", "description")},
	}
}

func rpmKeyModule() module.Module {
	return module.Module{
		Names: []string{"rpm_key"}, Run: rpmKey,
		Params: []module.Param{
			{Name: "key", Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "fingerprint", Type: module.List},
			{Name: "validate_certs", Type: module.Boolean, Default: true},
		},
	}
}
