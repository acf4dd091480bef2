// Package guard makes a node hand over its VIPs when corosync or pacemaker dies or hangs,
// and rejoin the cluster when it can.
//
// systemd restarts the daemons, and runs the hooks. Neither daemon supports its watchdog,
// so a small service kills those that hang.
//
// The node keeps a VIP until it hears on the link that another machine has it. Whether one
// will take over depends on quorum, standby, maintenance mode, rules and failures, and any
// record of those is out of date once pacemaker has died.
package guard

import (
	_ "embed"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/maintenance"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	unit        = "hrun-guard.service"
	programPath = "/usr/local/sbin/hrun-guard"
	units       = "/etc/systemd/system/"
	written     = "# Written by hrun; changes are lost.\n"

	dependentsPath = "/run/hrun-guard.units"     // lists the units to start once corosync is back
	unmanagedPath  = "/run/hrun-guard.unmanaged" // exists from a daemon's death until pacemaker has rejoined
)

var (
	//go:embed processes.sh
	processes string
	//go:embed holder.pl
	holder string
	//go:embed vips.sh
	vips string
	//go:embed guard.sh
	logic string
)

// Guard is the role of a cluster node. Put it after the roles that install corosync and
// pacemaker. It restarts neither.
type Guard struct {
	VIPs           []netip.Addr
	Address, Proxy string        // resource ids of the main VIP and of haproxy
	Extra          string        // what the ids of the other VIPs start with
	Unit           bool          // pacemaker runs haproxy through systemd, not through its agent
	Token          time.Duration // corosync's token timeout
}

// patience returns how many seconds a daemon may hang. After a token timeout, the other
// nodes have given up on this one, and after another they take over.
func (g Guard) patience() int { return max(6, int((2 * g.Token).Seconds())) }

// handover returns how many seconds the daemons stay down while the node has a VIP. If it
// rejoined during a takeover, pacemaker would find the service on two nodes, and restart it.
// systemd allows a hook 90 seconds.
func (g Guard) handover() int { return min(60, 2*g.patience()) }

func (g Guard) program() string {
	var addresses []string
	for _, a := range g.VIPs {
		addresses = append(addresses, a.String())
	}
	stop := "OCF_RESOURCE_INSTANCE=$proxy /usr/lib/ocf/resource.d/heartbeat/haproxy stop"
	if g.Unit {
		stop = "systemctl stop --no-block haproxy"
	}
	return fmt.Sprintf(`#!/bin/sh
%s#
# Hands over the VIPs when corosync or pacemaker dies, and kills those that hang.

vips=%s
address=%s proxy=%s extra=%s
patience=%d handover=%d
cib=%s
dependents=`+dependentsPath+` unmanaged=`+unmanagedPath+`
stop_proxy() { %s; }
holder() { LC_ALL=C perl -e %s "$@"; }

%s
%s
%s`, written, sh.Quote(strings.Join(addresses, " ")), sh.Quote(g.Address), sh.Quote(g.Proxy), sh.Quote(g.Extra),
		g.patience(), g.handover(), maintenance.CIB, stop, sh.Quote(holder), processes, vips, logic)
}

const service = written + `[Unit]
Description=Restart corosync and pacemaker if they hang
StartLimitIntervalSec=0

[Service]
ExecStart=` + programPath + ` watch
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`

// dropIn extends a daemon's unit.
type dropIn struct{ daemon, service string }

func dropIns() []dropIn {
	return []dropIn{
		{"corosync", "Restart=on-failure\nRestartSec=2\nExecStartPost=-" + programPath + " corosync-started\n" +
			"ExecStop=\nExecStop=-/usr/sbin/corosync-cfgtool -H --force\n" + // it fails after a clean exit, which must not cause a restart
			"ExecStopPost=-" + programPath + " corosync-stopped\n"},
		{"pacemaker", "ExecStopPost=-" + programPath + " pacemaker-stopped\n"},
	}
}

func (d dropIn) directory() string { return units + d.daemon + ".service.d" }
func (d dropIn) path() string      { return d.directory() + "/hrun-guard.conf" }

// On installs the hooks and starts the service. Unlike those of package systemd, plain
// files are probed without starting a process.
func (g Guard) On(h *recipes.Host) error {
	restart := h.Handler("restart hrun-guard", restarted{})
	h.DoThen(file.Content{Path: programPath, Body: g.program(), Mode: 0o755, Owner: "root:root"}, restart)
	for _, d := range dropIns() {
		body := written + "[Unit]\nStartLimitIntervalSec=0\n\n[Service]\n" + d.service
		h.Do(file.Directory{Path: d.directory(), Mode: 0o755, Owner: "root:root"})
		h.DoThen(file.Content{Path: d.path(), Body: body, Mode: 0o644, Owner: "root:root"}, restart)
	}
	h.DoThen(file.Content{Path: units + unit, Body: service, Mode: 0o644, Owner: "root:root"}, restart)
	h.Do(systemd.Running(unit))
	return nil
}

// restarted is the action that puts new units or a new program into effect.
type restarted struct{}

func (restarted) Do() sh.Script   { return "systemctl daemon-reload && systemctl restart " + unit }
func (restarted) Paid() sh.Script { return "" }

// Gone is the role of a node that has left the cluster. Put it after the roles that stop
// corosync and pacemaker.
type Gone struct{}

// On stops the service, and removes the hooks and their state.
func (Gone) On(h *recipes.Host) error {
	h.Do(systemd.Off(unit), file.Absent{Path: dependentsPath}, file.Absent{Path: unmanagedPath})
	for _, d := range dropIns() {
		h.Do(systemd.DropIn{Unit: d.daemon + ".service", Name: "hrun-guard", Absent: true})
	}
	return nil
}
