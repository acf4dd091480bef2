package link

import (
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Kept is the role that keeps systemd-networkd, and so netplan, from deleting the VIPs
// when it reconfigures their interfaces. It does nothing for an interface that networkd
// does not manage, or that has a policy already, from KeepConfiguration or the older
// CriticalConnection.
type Kept struct {
	NICs []string

	// Fragile is a VIP that its holder would lose in a reload of networkd, as keepalived's
	// does. The drop-in then takes effect there at networkd's next reload.
	Fragile netip.Addr
}

// On adds a drop-in to each interface's .network file.
func (k Kept) On(h *recipes.Host) error {
	h.DoThen(keeping{k.NICs}, h.Handler("reload systemd-networkd", reloaded{k.Fragile}))
	return nil
}

const (
	networks = "/etc/systemd/network/"
	netif    = "/run/systemd/netif/"
	keepName = "hrun-vip.conf"
	keepBody = "# Written by hrun, so that the VIPs survive a reconfiguration.\n[Network]\nKeepConfiguration="

	// unusedBody replaces a drop-in that would override another policy. The file stays, so that
	// [reloaded] still spares the interface's DHCP lease.
	unusedBody = "# Written by hrun, and unused: another setting decides which addresses are kept.\n"
)

// managed defines a function that sets $network to the file that networkd has applied to
// the interface with an index, and fails if there is none.
const managed sh.Script = `managed() {
	network=
	[ -r "` + netif + `links/$1" ] || return
	while IFS='=' read -r key value; do [ "$key" != NETWORK_FILE ] || network=$value; done <"` + netif + `links/$1"
	[ -n "$network" ]
}
set +f
`

// keeping is the task of [Kept].
type keeping struct{ NICs []string }

var (
	_ tasks.Questioner = keeping{}
	_ tasks.Sampler    = keeping{}
)

func (keeping) String() string { return "systemd-networkd keeps the VIPs" }

// policies defines two functions. decides succeeds if one of the files says which addresses
// networkd keeps, and sets $value. remote succeeds if the root file system is on the network:
// a recent networkd then keeps all addresses by default, so the drop-in must too.
const policies sh.Script = `decides() {
	for file; do
		[ -r "$file" ] || continue
		while IFS='= 	' read -r key value || [ -n "$key" ]; do
			case $key=$value in KeepConfiguration=* | CriticalConnection=[1yYtT]* | CriticalConnection=[oO][nN]) return 0 ;; esac
		done <"$file"
	done
	return 1
}
remote() {
	{ while read -r _ target kind _; do
		case $target,$kind in /,nfs* | /,cifs | /,smb* | /,ceph | /,*glusterfs | /,lustre) return 0 ;; esac
	done </proc/mounts
	while read -r line; do case $line in *'TARGET=/ '*_netdev*) return 0 ;; esac; done </run/mount/utab; } 2>/dev/null
	return 1
}
`

// Probe prints "HAS WANTED NAME" for each .network file whose drop-in has the wrong policy;
// "none" stands for no setting. It starts no process.
func (k keeping) Probe() sh.Script {
	return managed + policies + "for nic in " + sh.Cmd(k.NICs[0], k.NICs[1:]...) + `; do
	{ read -r index <"/sys/class/net/$nic/ifindex"; } 2>/dev/null && managed "$index" || continue
	name=${network##*/} ours=` + networks + `${network##*/}.d/` + keepName + ` has=none wanted=static
	if decides "$ours"; then has=$value; fi
	if remote; then wanted=yes; fi
	for path in "$network" ` + networks + `"$name".d/*.conf /run/systemd/network/"$name".d/*.conf /usr/lib/systemd/network/"$name".d/*.conf; do
		if [ "$path" != "$ours" ] && decides "$path"; then wanted=none; fi
	done
	[ "$has" = $wanted ] || echo "${has:-none} $wanted $name"
done`
}

// Question implements [tasks.Questioner].
func (k keeping) Question() tasks.Question {
	return tasks.Question{Probe: k.Probe(), Answer: k.Probe()}
}

// Plan writes the drop-ins.
func (keeping) Plan(got string) (c tasks.Change, err error) {
	for _, line := range slices.Compact(slices.Sorted(strings.Lines(got))) {
		words := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 3)
		if len(words) != 3 {
			return tasks.Change{}, fmt.Errorf("the probe printed %q", line)
		}
		has, wanted, dir := words[0], words[1], networks+words[2]+".d"
		file, body := path.Join(dir, keepName), keepBody+wanted+"\n"
		if wanted == "none" {
			body = unusedBody
		}
		write := "umask 022 && " + sh.Cmd("mkdir", "-p", dir) + " && " + sh.Cmd("printf", "%s", body) + " >" + sh.Word(file)
		c.Differ(file, setting(has, "absent"), setting(wanted, "no setting"), write)
	}
	return c, nil
}

func setting(policy, ifNone string) string {
	if policy == "none" {
		return ifNone
	}
	return "KeepConfiguration=" + policy
}

// Sample simulates a host without networkd.
func (keeping) Sample() (before, after string) { return "", "" }

// reloaded is the action that makes networkd read the drop-ins.
type reloaded struct{ Fragile netip.Addr }

func (reloaded) Do() sh.Script { return "networkctl reload" }

// Paid leaves the drop-ins to networkd's next start or reload if one now could cut the
// node off: it would drop a DHCP lease, or apply someone's unfinished edits.
func (r reloaded) Paid() sh.Script {
	var holds sh.Script
	if r.Fragile.IsValid() {
		holds = `[ -z "$(` + sh.Cmd("ip", "-o", "address", "show", "to", r.Fragile.String()) + `)" ] || exit 0` + "\n"
	}
	return managed + holds + `systemctl is-active --quiet systemd-networkd || exit 0
for lease in ` + netif + `leases/*; do
	if managed "${lease##*/}" && [ -e "` + networks + `${network##*/}.d/` + keepName + `" ]; then exit 0; fi
done
[ -n "$(find ` + networks + ` /run/systemd/network -type f ! -name ` + keepName + ` -newer ` + netif + `state 2>/dev/null)" ]`
}
