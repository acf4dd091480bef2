package yum

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Settings are those of dnf.conf that the module overrides, also with its defaults. As in Ansible,
// a repository's own gpgcheck and sslverify still win.
type Settings struct{ Signatures, Certificates, WeakDependencies, SkipBroken bool }

// FindDNF sets $dnf to the program or to nothing, and defines dnf5 and yum3 to test for those versions.
func (t transaction) FindDNF() sh.Script {
	find := sh.Script("command -v dnf || command -v dnf5 || command -v yum")
	switch t.Version {
	case 4:
		find = "command -v dnf-3 || " + find
	case 5:
		find = "command -v dnf5"
	}
	return `dnf=$(` + find + `)
dnf5() { case $(readlink -f "$dnf") in */dnf5) ;; *) false ;; esac; }
yum3() { case $(readlink -f "$dnf") in */yum) ;; *) false ;; esac; }
`
}

// options returns the options that precede the command of dnf 4 or, if five is set, of dnf 5.
func (t transaction) options(five bool) sh.Script {
	all, s := slices.Clone(t.Options), t.Settings
	set := func(name string, value any) { all = append(all, fmt.Sprint("--setopt=", name, "=", value)) }
	set("gpgcheck", s.Signatures)
	set("localpkg_gpgcheck", s.Signatures)
	set("sslverify", s.Certificates)
	set("install_weak_deps", s.WeakDependencies)
	set("clean_requirements_on_remove", t.Autoremove)
	if five {
		set("skip_broken", s.SkipBroken)
		if t.Filters != nil {
			set("skip_unavailable", true)
		}
		if t.DownloadOnly && t.Directory != "" {
			set("destdir", t.Directory)
		}
		if i := slices.Index(all, "--setopt=disable_excludes=all"); i >= 0 {
			all[i] = "--setopt=disable_excludes=*"
		}
	} else if s.SkipBroken {
		set("strict", false)
	}
	if t.Root == "" {
		return installer.Words(all)
	}
	// The command would take its configuration from that root, but the module uses the host's.
	all = append(all, "--installroot="+t.Root)
	if five {
		return installer.Words(append(all, "--use-host-config"))
	}
	set("reposdir", "/etc/yum.repos.d,/etc/yum/repos.d,/etc/distro.repos.d")
	given := func(option string) bool {
		return slices.ContainsFunc(t.Options, func(o string) bool { return strings.HasPrefix(o, option) })
	}
	if !given("--config=") {
		all = append(all, "--config=/etc/dnf/dnf.conf")
	}
	if !given("--releasever=") {
		all = append(all, "--releasever=/") // that of the host
	}
	return installer.Words(all)
}
