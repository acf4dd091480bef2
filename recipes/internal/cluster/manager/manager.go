// Package manager keeps pacemaker and keepalived off each other's nodes, retires
// either from them, and tries its successor first.
package manager

import (
	"net/netip"

	"github.com/hrun-dev/hrun/internal/script/unitfiles"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Manager is the daemon that decides which node holds the VIPs, and the name of its unit.
type Manager string

// The managers of the recipes hapx and vrrp.
const (
	Pacemaker  Manager = "pacemaker"
	Keepalived Manager = "keepalived"
)

func (m Manager) rival() Manager {
	if m == Pacemaker {
		return Keepalived
	}
	return Pacemaker
}

func (m Manager) recipe() string {
	if m == Pacemaker {
		return "hapx"
	}
	return "vrrp"
}

// config returns the file whose first line tells whether hrun has set the node up.
func (m Manager) config() string {
	if m == Pacemaker {
		return "/etc/corosync/corosync.conf"
	}
	return "/etc/keepalived/keepalived.conf"
}

// ours succeeds if hrun has set the manager up. It starts no process.
func (m Manager) ours() sh.Script {
	return `{ { read -r first <` + sh.Word(m.config()) + `; } 2>/dev/null && [ "${first#'# Written by hrun'}" != "$first" ]; }`
}

// mentions succeeds if the manager's configuration names haproxy or one of the addresses.
func (m Manager) mentions(addresses []netip.Addr) sh.Script {
	file, args := m.config(), []string{"-qswF", "-e", "haproxy"}
	if m == Pacemaker {
		file = maintenance.CIB
	}
	for _, a := range addresses {
		args = append(args, "-e", a.String())
	}
	return "{ [ -e " + sh.Word(file) + " ] && " + sh.Cmd("grep", append(args, file)...) + "; }"
}

// claim sets $claim if the manager runs haproxy or holds one of the VIPs, now or after a
// reboot: to "hrun" if a recipe has set it up, and otherwise to "other". The script leaves
// with status 2 if it cannot tell.
func (m Manager) claim(vips []vip.Address, leave sh.Script) sh.Script {
	var addresses []netip.Addr
	for _, a := range vips {
		if a.VIP.IsValid() {
			addresses = append(addresses, a.VIP.Addr())
		}
	}
	return `claim=
if ` + m.ours() + `; then claim=hrun; elif ` + m.mentions(addresses) + `; then claim=other; fi
if [ -n "$claim" ]; then
	state=` + unitState(sh.Word(string(m))) + ` || ` + leave + ` 2
	case $state in *UnitFileState=enabled*) ;; *ActiveState=inactive*|*ActiveState=failed*) claim= ;; esac
fi
`
}

// unitState expands to the properties of a unit, with the UnitFileState that its links give it.
func unitState(unit sh.Script) sh.Script {
	return `$(s=$(systemctl show -p Id -p ActiveState -p UnitFileState ` + unit + `) || exit
on_disk=
` + unitfiles.Correct("systemctl") + `
printf '%s\n' "$s")`
}

// dismiss is the remedy for a manager that hrun has not set up.
func (m Manager) dismiss() string {
	return "take haproxy and the VIPs out of its configuration, or if it has no other work, " +
		"run on each node: systemctl disable --now " + string(m)
}
