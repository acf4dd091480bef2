package supervise

import (
	_ "embed"
	"net/netip"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	backendsName = "vrrp-backends"
	backendsUnit = backendsName + ".service"
	watcherPath  = "/usr/local/sbin/" + backendsName
	reachPath    = "/usr/local/sbin/vrrp-reaches-backend"
	statePath    = "/run/" + backendsName + "/state"
)

// The states of a node that has a lower priority. The script vrrp-backends explains them.
const (
	Lost     = "lost"
	None     = "none"
	Regained = "regained"
)

// State sets $backends to the node's state, which is empty while nothing watches it.
const State sh.Script = `{ read -r backends <` + statePath + `; } 2>/dev/null || backends=`

// BackendsPath is a program that fails if the node's state is one of its arguments.
const BackendsPath = scriptDir + "/backends-not"

const backendsCheck = `#!/bin/sh
# Written by hrun; changes are lost.
#
# Fails if ` + backendsUnit + ` reports one of the given states.

` + string(State) + `
for state; do
	[ "$state" != "$backends" ] || exit 1
done
`

//go:embed vrrp-backends
var watcher string

// Backends is the role that keeps the node's [State] up to date. It is a service, because
// keepalived's scripts have no memory, and can only delay a change for all nodes alike.
type Backends struct {
	VIP   netip.Addr // the main one
	Reach string     // text of a program that exits 1 if the node reaches no backend
}

// On installs and starts the service. keepalived waits for its first result, so that a
// node that boots without backends does not take the VIPs.
func (b Backends) On(h *recipes.Host) error {
	restart := h.Handler("restart "+backendsName, systemd.Restart(backendsName))
	h.Do(program(reachPath, b.Reach))
	h.DoThen(program(watcherPath, watcher), restart)
	h.DoThen(systemd.UnitFile{Name: backendsUnit, Body: `[Unit]
Description=Tell keepalived whether this node reaches a backend
Wants=network-online.target
After=network-online.target
Before=keepalived.service
StartLimitIntervalSec=0

[Service]
ExecStart=` + watcherPath + " " + b.VIP.String() + " " + reachPath + " " + statePath + `
ExecStartPost=/bin/sh -c 'until [ -s ` + statePath + ` ]; do sleep 0.1; done'
RuntimeDirectory=` + backendsName + `
RuntimeDirectoryPreserve=restart
CapabilityBoundingSet=
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`}, restart)
	h.Do(systemd.Running(backendsUnit))
	return nil
}
