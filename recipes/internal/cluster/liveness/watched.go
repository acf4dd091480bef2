package liveness

import (
	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/helper"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Watched is the role of a proxy that does not stay hung.
type Watched struct {
	Proxy recipes.Role // installs haproxy

	// Agent means that the resource agent runs haproxy, and monitors it. The recipe must
	// then end by making pacemaker start what has died. Otherwise the systemd unit runs
	// it, and gets a watchdog: systemd and pacemaker only see that the process exists.
	Agent bool

	NoWatchdog bool // remove the watchdog; only a run then repairs the unit's haproxy
}

const (
	watchdog     = "proxy-watchdog" // a name that "pkill haproxy" does not match
	watchdogPath = "/usr/local/sbin/" + watchdog
	watchdogUnit = `[Unit]
Description=Restart haproxy if it hangs

[Service]
ExecStart=` + watchdogPath + `
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
`
)

// kill waits for the processes to end, so that later probes do not see them.
const kill sh.Script = `kill -s KILL $processes 2>/dev/null
for _ in 1 2 3 4 5 6 7 8 9 10; do [ ! -e "/proc/$master" ] || sleep 0.5; done`

// On repairs a hanging haproxy first, because it could not reload.
func (w Watched) On(h *recipes.Host) error {
	function, err := examine(configPath, pidPath)
	if err != nil {
		return err
	}
	if w.NoWatchdog {
		h.Do(helper.Absent{What: watchdog, Services: []string{watchdog}})
	}
	if w.Agent {
		h.Do(answering{Examine: function, PIDFile: pidPath, Replace: kill})
		return w.Proxy.On(h)
	}
	h.Do(answering{Examine: function, PIDFile: pidPath, Replace: restartUnit})
	err = w.Proxy.On(h)
	if err != nil || w.NoWatchdog {
		return err
	}
	body, err := files.Render(watchdog, struct{ Examine, Restart sh.Script }{function, restartUnit})
	if err != nil {
		return err
	}
	restart := h.Handler("restart "+watchdog, systemd.Restart(watchdog))
	h.DoThen(file.Content{Path: watchdogPath, Body: body, Mode: 0o755, Owner: "root:root"}, restart)
	h.DoThen(systemd.UnitFile{Name: watchdog + ".service", Body: watchdogUnit}, restart)
	h.Do(systemd.Running(watchdog))
	return nil
}
