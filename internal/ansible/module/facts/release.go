package facts

import (
	"cmp"
	"slices"
	"strings"
)

const (
	osReleaseFile = "/etc/os-release"
	baseProduct   = "/etc/products.d/baseproduct"

	releaseFiles = `/etc/os-release /usr/lib/os-release /etc/lsb-release /etc/debian_version /etc/redhat-release /etc/centos-release
/etc/oracle-release /etc/altlinux-release /etc/slackware-version /etc/openwrt_release /etc/system-release /etc/alpine-release`
)

// origin is the release file that gives a distribution its name.
type origin struct {
	name, variety, file string
	search              string // the words that have identified it, for some varieties
}

// originOf returns the first file that Ansible would recognize. Its file is empty if there is none.
func originOf(r *report) origin {
	os, lsb := r.get(osReleaseFile), r.get("/etc/lsb-release")
	// A derivative keeps its parent's file, and puts its own name first.
	derived := func(variety, file, words string) origin {
		if strings.Contains(r.get(file), words) {
			return origin{variety, variety, file, words}
		}
		return origin{name: field(r.get(file), 0), variety: variety, file: file}
	}
	mentions := func(variety, file, words string) origin {
		return origin{name: either(strings.Contains(r.get(file), words), variety, ""), variety: variety, file: file}
	}
	tencent := mentions("TencentOS", "/etc/centos-release", "TencentOS Server")
	tencent.variety = "CentOS"
	candidates := []origin{
		derived("Altlinux", "/etc/altlinux-release", "ALT"),
		derived("OracleLinux", "/etc/oracle-release", "Oracle Linux"),
		mentions("Slackware", "/etc/slackware-version", "Slackware"),
		mentions("CentOS", "/etc/centos-release", "CentOS Stream"),
		tencent,
		derived("RedHat", "/etc/redhat-release", "Red Hat"),
		mentions("OpenWrt", "/etc/openwrt_release", "OpenWrt"),
		mentions("Amazon", osReleaseFile, "Amazon"),
		mentions("Amazon", "/etc/system-release", "Amazon"),
		mentions("Alpine", "/etc/alpine-release", "."),
		{name: either(r.paths["/etc/arch-release"], "Archlinux", ""), variety: "Archlinux", file: "/etc/arch-release"},
		mentions("Archlinux", osReleaseFile, "Arch Linux"),
		{name: suseName(r), variety: "SUSE", file: osReleaseFile},
		{name: debianName(os), variety: "Debian", file: osReleaseFile},
		{name: debianName(lsb), variety: "Debian", file: "/etc/lsb-release"},
		mentions("Mandriva", "/etc/lsb-release", "Mandriva"),
		mentions("Flatcar", osReleaseFile, "ID=flatcar"),
		{name: either(os != "", cmp.Or(settings(os, "=")["NAME"], "NA"), ""), variety: "NA", file: osReleaseFile},
	}
	if i := slices.IndexFunc(candidates, func(o origin) bool { return o.name != "" }); i >= 0 {
		return candidates[i]
	}
	id := cmp.Or(osRelease(r)["ID"], "otherLinux")
	return origin{name: strings.ToUpper(id[:1]) + id[1:]}
}

// suseName tells the products apart by their variant, or else by the link to the base product.
func suseName(r *report) string {
	text := r.get(osReleaseFile)
	if !strings.Contains(strings.ToLower(text), "suse") {
		return ""
	}
	os := settings(text, "=")
	variant, named := os["VARIANT_ID"]
	switch product := either(named, "", r.links[baseProduct]); {
	case variant == "server-sap" || variant == "sles-sap" || strings.HasSuffix(product, "SLES_SAP.prod"):
		return "SLES_SAP"
	case variant == "transactional" || strings.HasSuffix(product, "SL-Micro.prod"):
		return "SL-Micro"
	}
	return cmp.Or(os["NAME"], "SUSE")
}

// debianName returns the relative of Debian that a release file mentions first in this order, or "".
func debianName(text string) string {
	for _, relative := range [][]string{
		{"Debian", "Debian", "Raspbian"}, {"Ubuntu", "Ubuntu"}, {"SteamOS", "SteamOS"}, {"Kali", "Kali"}, {"Parrot", "Parrot"},
		{"Devuan", "Devuan"}, {"Cumulus Linux", "Cumulus"}, {"Linux Mint", "Mint"}, {"Uos", "UOS", "Uos", "uos"},
		{"Deepin", "Deepin", "deepin"}, {"Linux Mint Debian Edition", "LMDE"},
	} {
		if slices.ContainsFunc(relative[1:], func(word string) bool { return strings.Contains(text, word) }) {
			return relative[0]
		}
	}
	return ""
}

// familyOf goes by the name alone, as Ansible does. A distribution that it does not know is its own family.
func familyOf(name string) string {
	for family, members := range map[string]string{
		"RedHat": "Alibaba,AlmaLinux,Amazon,Amzn,Ascendos,CentOS,CloudLinux,EulerOS,EuroLinux,Fedora,Kylin Linux Advanced Server,MIRACLE," +
			"OEL,openEuler,OracleLinux,OVS,PSBM,RHEL,Rocky,Scientific,SLC,TencentOS,Virtuozzo,XenServer",
		"Debian": "Cumulus Linux,Deepin,Devuan,Kali,KDE neon,Linux Mint,Linux Mint Debian Edition,Neon,OSMC,Pardus GNU/Linux,Parrot," +
			"Pop!_OS,Raspbian,SteamOS,Ubuntu,Univention Corporate Server,Uos",
		"Suse":      "ALP-Dolomite,openSUSE,openSUSE Leap,openSUSE MicroOS,openSUSE Tumbleweed,SL-Micro,SLED,SLES,SLES_SAP,SuSE,SUSE_LINUX",
		"Archlinux": "Antergos,Manjaro", "Mandrake": "Mandriva", "Gentoo": "Funtoo", "ClearLinux": "Clear Linux Mix,Clear Linux OS",
	} {
		if slices.Contains(strings.Split(members, ","), name) {
			return family
		}
	}
	return name
}
