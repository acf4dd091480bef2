package facts

import (
	"cmp"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

func distributionSubset() subset {
	return subset{
		names: "distribution distribution_version distribution_major_version distribution_release os_family", minimal: true, parse: distribution,
		files: releaseFiles, paths: "/etc/arch-release", links: baseProduct,
	}
}

// osRelease returns the settings of os-release(5).
func osRelease(r *report) map[string]string {
	return settings(cmp.Or(r.get("/etc/os-release"), r.get("/usr/lib/os-release")), "=")
}

var (
	parenthesized = lazyregexp.New(`\(([^)]+)\)`)
	pointRelease  = lazyregexp.New(`\d+\.(\d+)`)
)

func distribution(r *report, facts object) {
	os, from := osRelease(r), originOf(r)
	if system := field(r.get("uname"), 0); system != "" && system != "Linux" {
		from, os["VERSION_ID"] = origin{name: system}, cmp.Or(os["VERSION_ID"], field(r.get("uname"), 2))
	}
	id, version := os["ID"], cmp.Or(os["VERSION_ID"], "NA")
	release, named := os["VERSION_CODENAME"]
	if !named {
		release = cmp.Or(os["UBUNTU_CODENAME"], "NA")
		m := parenthesized().FindStringSubmatch(os["VERSION"] + r.get("/etc/redhat-release"))
		if m != nil && id != "ol" && release == "NA" {
			release = m[1]
		}
	}
	debian := pointRelease().FindStringSubmatch(r.get("/etc/debian_version"))
	if id == "debian" && (debian != nil || version == "NA") {
		version = cmp.Or(r.get("/etc/debian_version"), version)
	}
	switch {
	case from.name == "Debian" && debian != nil:
		facts["distribution_minor_version"] = debian[1]
	case from.name == "Alpine":
		version = r.get("/etc/alpine-release")
	case from.name == "CentOS" && from.variety == "CentOS":
		release = "Stream"
	case id == "centos":
		version = cmp.Or(pointRelease().FindString(r.get("/etc/redhat-release")), version)
	case from.name == "Amazon":
		_, minor, _ := strings.Cut(version, ".")
		release, facts["distribution_minor_version"] = "NA", cmp.Or(minor, "NA")
	case from.variety == "SUSE":
		_, pack, _ := strings.Cut(version, ".")
		if text := strings.ToLower(r.get(osReleaseFile)); strings.Contains(text, "open") {
			release = pack
		} else if strings.Contains(text, "enterprise") {
			release = cmp.Or(pack, "0")
		}
	}
	facts["distribution"], facts["os_family"] = from.name, familyOf(from.name)
	facts["distribution_version"], facts["distribution_release"] = version, release
	facts["distribution_major_version"], _, _ = strings.Cut(version, ".")
	if from.file != "" {
		facts["distribution_file_variety"], facts["distribution_file_path"] = from.variety, from.file
	}
	if from.file != "" && from.file != "/etc/arch-release" {
		facts["distribution_file_parsed"] = true
	}
	if from.search != "" {
		facts["distribution_file_search_string"] = from.search
	}
}

// lsbSubset runs lsb_release only where its answer is not in a file: on Debian it starts a
// dozen processes, or Python.
func lsbSubset() subset {
	return subset{
		names: "lsb", minimal: true, parse: lsb, files: "/etc/lsb-release /etc/os-release",
		script: `if ! has lsb_release; then :
elif [ -e /etc/debian_version ]; then section lsb-debian
else section lsb; limited lsb_release -a
fi
`}
}

func lsb(r *report, facts object) {
	all := object{}
	set := func(from map[string]string, id, release, codename, description string) {
		for name, key := range map[string]string{"id": id, "release": release, "codename": codename, "description": description} {
			if from[key] != "" {
				all[name] = from[key]
			}
		}
	}
	if _, installed := r.text["lsb-debian"]; installed {
		os := osRelease(r)
		os["VERSION_ID"] = cmp.Or(os["VERSION_ID"], "n/a")
		if id := os["ID"]; id != "" {
			os["ID"] = strings.ToUpper(id[:1]) + id[1:]
		}
		set(os, "ID", "VERSION_ID", "VERSION_CODENAME", "PRETTY_NAME")
	}
	set(settings(r.get("/etc/lsb-release"), "="), "DISTRIB_ID", "DISTRIB_RELEASE", "DISTRIB_CODENAME", "DISTRIB_DESCRIPTION")
	set(settings(r.get("lsb"), ":"), "Distributor ID", "Release", "Codename", "Description")
	if release, ok := all["release"].(string); ok {
		all["major_release"], _, _ = strings.Cut(release, ".")
	}
	facts["lsb"] = all
}

// packageManagers has each manager's program, name and family. Without a family of its own,
// a host has the first that is installed.
func packageManagers() [][3]string {
	return [][3]string{
		{"/usr/bin/apt-get", "apt", "Debian"},
		{"/run/ostree-booted", "atomic_container", "RedHat"}, {"/usr/bin/dnf", "dnf", "RedHat"}, {"/usr/bin/microdnf", "dnf", "RedHat"},
		{"/usr/bin/dnf5", "dnf5", "RedHat"}, {"/usr/bin/yum", "yum", "RedHat"},
		{"/usr/bin/zypper", "zypper", "Suse"}, {"/sbin/apk", "apk", "Alpine"}, {"/usr/bin/pacman", "pacman", "Archlinux"},
		{"/usr/bin/emerge", "portage", "Gentoo"}, {"/bin/opkg", "opkg"}, {"/usr/bin/xbps-install", "xbps"}, {"/usr/sbin/pkg", "pkgng"},
		{"/usr/sbin/urpmi", "urpmi"}, {"/usr/bin/swupd", "swupd"},
	}
}

func packageManagerSubset() subset {
	s := subset{names: "pkg_mgr", minimal: true, needs: "distribution", links: "/usr/bin/dnf /usr/bin/microdnf"}
	for _, m := range packageManagers() {
		s.paths += " " + m[0]
	}
	s.parse = func(r *report, facts object) {
		name := either(facts["os_family"] == "Debian", "apt", "")
		for _, own := range []bool{true, false} {
			for _, m := range packageManagers() {
				if name == "" && r.paths[m[0]] && (!own || m[2] == facts["os_family"]) {
					name = either(path.Base(r.links[m[0]]) == "dnf5", "dnf5", m[1])
				}
			}
		}
		if name == "apt" && facts["os_family"] == "Altlinux" {
			name = "apt_rpm"
		}
		facts["pkg_mgr"] = cmp.Or(name, "unknown")
	}
	return s
}

func serviceManagerSubset() subset {
	return subset{
		names: "service_mgr", minimal: true, needs: "platform distribution", parse: serviceManager,
		files: "/proc/1/comm", paths: "/run/systemd/system /sbin/openrc /etc/init /etc/init.d /etc/dinit.d", links: "/sbin/init",
		programs: "systemctl initctl",
	}
}

func serviceManager(r *report, facts object) {
	name := r.get("/proc/1/comm")
	switch {
	case name == "procd":
		name = "openwrt_init"
	case name == "svscan":
		name = "svc"
	case name != "" && name != "init" && !strings.HasSuffix(name, "sh"): // a shell is a container's
		name = either(name == "openrc-init" || name == "runit-init", strings.TrimSuffix(name, "-init"), name)
	case r.paths["/run/systemd/system"] && r.has("systemctl"):
		name = "systemd"
	case r.paths["/etc/init"] && r.has("initctl"):
		name = "upstart"
	case r.paths["/sbin/openrc"]:
		name = "openrc"
	case path.Base(r.links["/sbin/init"]) == "systemd" && r.has("systemctl"):
		name = "systemd"
	case r.paths["/etc/init.d"]:
		name = "sysvinit"
	default:
		name = either(r.paths["/etc/dinit.d"], "dinit", "service")
	}
	facts["service_mgr"] = name
}
