package supervise

import (
	_ "embed"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/helper"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	watchdogName   = "vrrp-watchdog"
	watchdogUnit   = watchdogName + ".service"
	watchdogPath   = "/usr/local/sbin/" + watchdogName
	heartbeatsPath = "/run/" + watchdogName + "/heartbeats"
)

// Beating succeeds if the watchdog runs, and has seen a heartbeat since keepalived started.
const Beating sh.Script = "[ -s " + heartbeatsPath + " ]"

//go:embed vrrp-watchdog
var watchdogScript string

func watchdog() string {
	return strings.Replace(watchdogScript, "@functions@", helper.StopRequested(watchdogName, "keepalived")+"\n"+helper.Disabled, 1)
}

// watch installs and starts the service that restarts a keepalived that has died or hangs.
func (k Keepalived) watch(h *recipes.Host) {
	restart := h.Handler("restart "+watchdogName, systemd.Restart(watchdogName))
	h.DoThen(program(watchdogPath, watchdog()), restart)
	h.DoThen(systemd.UnitFile{Name: watchdogUnit, Body: `[Unit]
Description=Restart keepalived if it dies or hangs
StartLimitIntervalSec=0

[Service]
ExecStart=` + watchdogPath + " " + heartbeatsPath + " " + k.ScriptUser + " " + k.Interface + " " + k.addresses() + `
RuntimeDirectory=` + watchdogName + `
RuntimeDirectoryPreserve=restart
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`}, restart)
	h.Do(systemd.Running(watchdogUnit))
}
