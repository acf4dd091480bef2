// Package image builds base images for machines: root file systems from a
// distribution's packages, and repositories of additional packages to install
// offline.
//
// Unsupported: This package exists for hrun's own use. Programs that import it
// keep working, but new ones should not use it.
package image

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Release is a distribution release. Building its image requires an apt source
// for it on the hypervisor.
type Release struct {
	Distribution string // "debian" or "ubuntu"
	Suite        string // e.g. bookworm
}

func (r Release) String() string { return r.Suite }

// Archive describes a distribution's package archive.
type Archive struct {
	Keyring        string // path of the keys that its packages are signed with
	KeyringPackage string // package that provides the keyring
	Components     []string
	Kernel         string // package of the kernel for virtual machines, of amd64
}

// archives returns all distributions, by name.
func archives() map[string]Archive {
	return map[string]Archive{
		"debian": {
			Keyring: "/usr/share/keyrings/debian-archive-keyring.gpg", KeyringPackage: "debian-archive-keyring",
			Components: []string{"main"}, Kernel: "linux-image-cloud-amd64",
		},
		// ifupdown and the packages of a cluster are in universe.
		"ubuntu": {
			Keyring: "/usr/share/keyrings/ubuntu-archive-keyring.gpg", KeyringPackage: "ubuntu-keyring",
			Components: []string{"main", "universe"}, Kernel: "linux-image-virtual",
		},
	}
}

// Check returns an error if the distribution is not supported.
func (r Release) Check() error {
	if _, known := archives()[r.Distribution]; !known {
		return fmt.Errorf("cannot build images of %s; supported distributions: %s", r.Distribution, strings.Join(slices.Sorted(maps.Keys(archives())), " and "))
	}
	return nil
}

// Archive returns the distribution's archive. [Release.Check] must have
// succeeded.
func (r Release) Archive() Archive { return archives()[r.Distribution] }

// Sources returns the script that prints the lines of sources.list(5) for the
// release: from the hypervisor's own sources of it, or else from the mirrors of
// its other releases of the same distribution, which have this one too. It
// prints nothing if apt knows no source of the distribution, or has no lists.
func (r Release) Sources() sh.Script {
	archive := r.Archive()
	return hypervisor.With(`targets=$(apt-get indextargets --format '$(ORIGIN)|$(SITE)|$(RELEASE)|$(COMPONENT)' 'Created-By: Packages') || exit
printf '%s\n' "$targets" | awk -F '|' -v suite="$suite" -v distribution="$distribution" -v components=" $components " -v keyring="$keyring" '
tolower($1) == distribution && index(components, " " $4 " ") {
	part = match($3, /-(updates|security)$/) ? substr($3, RSTART) : ""
	release = substr($3, 1, length($3) - length(part))
	line = "deb [signed-by=" keyring "] " $2 " " suite part " " $4 "\n"
	if (release == suite) own = own line
	else if (release !~ /-/ && (part == "" || suite !~ /^(sid|unstable)$/)) others = others line
}
END { printf "%s", own != "" ? own : others }' | sort -u`,
		"suite", r.Suite, "distribution", r.Distribution, "components", strings.Join(archive.Components, " "), "keyring", archive.Keyring)
}

// Packages lists the packages in every image: those of a Debian cloud image,
// and those that tests need. See [Release.Packages] for releases that differ.
const Packages = "systemd,systemd-sysv,dbus,openssh-server,sudo,iproute2,iputils-ping,cloud-init," +
	"ifupdown,isc-dhcp-client,ca-certificates,procps,netbase,python3-minimal,locales,curl"

// Packages returns [Packages] as the release names them: Debian has replaced ISC's
// DHCP client after version 13.
func (r Release) Packages() string {
	if r.Distribution != "debian" || slices.Contains([]string{"buster", "bullseye", "bookworm", "trixie"}, r.Suite) {
		return Packages
	}
	return strings.Replace(Packages, "isc-dhcp-client", "dhcpcd-base", 1)
}

// Bootstrap returns a script that builds the root file system $image/new from
// comma-separated packages, passing options to mmdebstrap. It first removes the
// leftovers of a killed run, and uses a private mount namespace so that no
// mounts leak. It uses the hypervisor's sources, and saves them in
// $image/sources.list.
func (r Release) Bootstrap(packages string, options ...string) sh.Script {
	return r.bootstrap(r.Sources(), proxies+" Acquire::Check-Valid-Until", packages, options)
}

// Identity returns the text from which an image's name is derived. Machines
// depend on that name, so it does not include how sources are found.
func (r Release) Identity(packages string, options ...string) string {
	return string(r.bootstrap(`apt-get indextargets --format "deb [signed-by=$keyring]"' $(SITE) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' |
	awk -v s="$suite" -v components=" $components " 'index(components, " " $5 " ") && ($4 == s || $4 == s "-updates" || $4 == s "-security")' |
	sort -u`, proxies, packages, options))
}

// proxies names apt's settings for reaching a mirror.
const proxies = "Acquire::http::Proxy Acquire::https::Proxy"

// bootstrap copies the named settings from the hypervisor's apt: its mirror may be
// behind a proxy, or be a snapshot.
func (r Release) bootstrap(sources, settings sh.Script, packages string, options []string) sh.Script {
	archive := r.Archive()
	arguments := append([]string{"--mode=root", "--format=directory", "--variant=minbase", "--include=" + packages}, options...)
	return hypervisor.Assign("suite", r.Suite, "keyring", archive.Keyring, "components", strings.Join(archive.Components, " ")) +
		`rm -rf --one-file-system "$image/new" || exit
` + sources + ` >"$image/sources.list" || exit
[ -s "$image/sources.list" ] || {
	echo "apt knows no source for $suite here: name a mirror of it in /etc/apt and run apt-get update" >&2
	exit 1
}
trap 'rm -f "$image/proxy.conf"' EXIT
(umask 077 && apt-config --format '%f "%v";%n' dump ` + settings + ` >"$image/proxy.conf") || exit
unshare --mount ` + sh.Cmd("mmdebstrap", arguments...) + ` --aptopt="$image/proxy.conf" "$suite" "$image/new" "$image/sources.list" >&2 || exit
`
}

// Finish turns the root file system in the working directory into a base image:
// no keys, no network configuration, and the lab's repository as the only
// package source. It masks units that would wait for missing services or hold
// apt's lock.
const Finish sh.Script = `rm -f etc/ssh/ssh_host_* etc/apt/apt.conf.d/99mmdebstrap etc/apt/sources.list.d/* &&
: >etc/resolv.conf &&
for unit in systemd-networkd.service systemd-networkd-wait-online.service apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer; do
	ln -sf /dev/null "etc/systemd/system/$unit" || exit
done &&
echo 'datasource_list: [NoCloud, None]' >etc/cloud/cloud.cfg.d/90_hrun.cfg &&
mkdir -p srv/repo &&
echo 'deb [trusted=yes] file:/srv/repo ./' >etc/apt/sources.list`
