package link

import (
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
// does not manage, or whose files already set KeepConfiguration.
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
	keepBody = "# Written by hrun, so that the VIPs survive a reconfiguration.\n[Network]\nKeepConfiguration=static\n"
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

// Probe prints the names of the .network files that need the drop-in. It starts no process.
func (k keeping) Probe() sh.Script {
	return managed + "for nic in " + sh.Cmd(k.NICs[0], k.NICs[1:]...) + `; do
	{ read -r index <"/sys/class/net/$nic/ifindex"; } 2>/dev/null && managed "$index" || continue
	name=${network##*/}
	for file in "$network" ` + networks + `"$name".d/*.conf /run/systemd/network/"$name".d/*.conf; do
		[ -r "$file" ] || continue
		while read -r line || [ -n "$line" ]; do case $line in KeepConfiguration*) continue 3 ;; esac; done <"$file"
	done
	echo "$name"
done`
}

// Question implements [tasks.Questioner].
func (k keeping) Question() tasks.Question {
	return tasks.Question{Probe: k.Probe(), Answer: k.Probe()}
}

// Plan writes the drop-ins.
func (keeping) Plan(got string) (c tasks.Change, err error) {
	for _, name := range slices.Compact(slices.Sorted(strings.Lines(got))) {
		dir := networks + strings.TrimSuffix(name, "\n") + ".d"
		file := path.Join(dir, keepName)
		write := "umask 022 && " + sh.Cmd("mkdir", "-p", dir) + " && " + sh.Cmd("printf", "%s", keepBody) + " >" + sh.Word(file)
		c.Differ(file, "absent", "KeepConfiguration=static", write)
	}
	return c, nil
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
