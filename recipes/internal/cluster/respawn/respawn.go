// Package respawn restarts a corosync that has died or hangs, which neither its unit nor
// pacemaker does. Without fencing, its node would otherwise hold the VIPs for good, next
// to the node that has taken over.
//
// The guard leaves pacemaker's daemons to pacemakerd, and the service to pacemaker: once the
// node has rejoined, that finds it on two nodes, and restarts it on one. Only if someone stops
// the daemons after a crash does the guard stop the service, as pacemaker would have.
package respawn

import (
	_ "embed"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/helper"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	name        = "hrun-guard"
	unit        = name + ".service"
	programPath = "/usr/local/sbin/" + name
	units       = "/etc/systemd/system/"
	written     = "# Written by hrun; changes are lost.\n"
)

//go:embed guard.sh
var logic string

// Guard is the role of a node of a cluster without fencing. Put it after the roles that
// install corosync and pacemaker. It restarts neither.
type Guard struct {
	Token time.Duration // corosync's token timeout
	VIPs  []vip.Address
}

// patience returns how many seconds corosync may hang. After a token timeout, the other
// nodes have given up on this one, and after another they take over.
func (g Guard) patience() int { return max(6, int((2 * g.Token).Seconds())) }

func (g Guard) program() string {
	const heading = "#!/bin/sh\n" + written + "#\n# Restarts corosync if it dies or hangs. Pacemaker does the rest.\n\n"
	var vips []string
	for _, a := range g.VIPs {
		vips = append(vips, a.VIP.Addr().String())
	}
	settings := fmt.Sprintf("patience=%d # seconds\nvips=%s\n", g.patience(), sh.Quote(strings.Join(vips, " ")))
	return heading + strings.Join([]string{settings, helper.StopRequested(name, "corosync", "pacemaker"), helper.Disabled, logic}, "\n")
}

const service = written + `[Unit]
Description=Restart corosync if it dies or hangs
StartLimitIntervalSec=0

[Service]
ExecStart=` + programPath + `
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`

// hooks returns the files of an earlier guard, which the daemons' units also ran.
func hooks() []string {
	return []string{
		units + "corosync.service.d/hrun-guard.conf", units + "pacemaker.service.d/hrun-guard.conf",
		"/run/hrun-guard.units", "/run/hrun-guard.unmanaged",
	}
}

// On installs and starts the service. Unlike those of package systemd, plain files are
// probed without starting a process.
func (g Guard) On(h *recipes.Host) error {
	restart := h.Handler("restart "+name, restarted{})
	h.Do(helper.Absent{What: "hooks of an earlier " + name, Files: hooks()})
	h.DoThen(file.Content{Path: programPath, Body: g.program(), Mode: 0o755, Owner: "root:root"}, restart)
	h.DoThen(file.Content{Path: units + unit, Body: service, Mode: 0o644, Owner: "root:root"}, restart)
	h.Do(systemd.Running(unit))
	return nil
}

// restarted is the action that puts a new unit or a new program into effect.
type restarted struct{}

func (restarted) Do() sh.Script   { return "systemctl daemon-reload && systemctl restart " + unit }
func (restarted) Paid() sh.Script { return "" }

// Gone is the role of a node without a guard.
type Gone struct{}

// On stops and removes the service.
func (Gone) On(h *recipes.Host) error {
	h.Do(helper.Absent{What: name, Services: []string{name}, Files: hooks()})
	return nil
}
