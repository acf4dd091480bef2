// Package supervise keeps the VIPs of a vrrp cluster off a node that cannot serve them:
// one whose keepalived has died or hangs, or that reaches no backend.
package supervise

import (
	_ "embed"
	"net/netip"
	"path"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/liveness"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// ScriptPrefix starts the names under which keepalived tracks this package's programs.
// Their failure only lowers the priority.
const ScriptPrefix = "hrun_"

// scriptDir is where SELinux lets keepalived run programs unconfined.
const scriptDir = "/usr/libexec/keepalived"

// HeartbeatPath is the program that keepalived must run every few seconds.
const HeartbeatPath = scriptDir + "/heartbeat"

//go:embed heartbeat
var heartbeat string

func program(path, body string) file.Content {
	return file.Content{Path: path, Body: body, Mode: 0o755, Owner: "root:root"}
}

// Keepalived is the role of a router that systemd restarts if it dies or hangs. None of
// it needs a restart to take effect.
type Keepalived struct {
	Router recipes.Role // installs keepalived, which tracks [HeartbeatPath] and [BackendsPath]
	VIPs   []netip.Addr

	ScriptUser string // who runs those programs
}

// On resumes a frozen keepalived first, because it could not reload.
func (k Keepalived) On(h *recipes.Host) error {
	h.Do(responsive{})
	k.watch(h)
	h.Do(
		file.Directory{Path: path.Dir(scriptDir), Mode: 0o755},
		file.Directory{Path: scriptDir, Mode: 0o755, Owner: "root:root"},
		program(HeartbeatPath, heartbeat),
		program(BackendsPath, backendsCheck),
	)
	err := k.Router.On(h)
	h.Do(dropIn(k.settings()))
	return err
}

func dropIn(body string) systemd.DropIn {
	return systemd.DropIn{Unit: "keepalived.service", Name: "10-hrun", Body: body, Absent: body == ""}
}

// settings has NotifyAccess only so that the heartbeat can disarm systemd's watchdog after an
// upgrade. The packaged KillMode may leave a frozen VRRP process behind. While the routers may
// ignore each other, one that restarts waits until a peer has taken the VIPs.
func (k Keepalived) settings() string {
	text := `# Written by hrun; changes are lost.
[Unit]
StartLimitIntervalSec=0

[Service]
Restart=always
RestartSec=2
NotifyAccess=all
KillMode=mixed
TimeoutStopSec=7
ExecStartPre=/bin/sh -c '[ ! -s ` + liveness.ContestedPath + ` ] || sleep 12'
`
	for _, vip := range k.VIPs {
		text += "ExecStopPost=-ip address flush to " + vip.String() + "\n"
	}
	return text + "ExecStopPost=-rm -f " + heartbeatsPath + "\n"
}

// Removed is the role of a node that has left the cluster. Stop keepalived first.
type Removed struct{}

// On removes everything that [Keepalived] and [Backends] install.
func (Removed) On(h *recipes.Host) error {
	for _, unit := range []string{watchdogUnit, backendsUnit} {
		h.Do(systemd.Off(unit), systemd.UnitFile{Name: unit, Absent: true})
	}
	h.Do(dropIn(""))
	for _, path := range []string{watchdogPath, watcherPath, reachPath, BackendsPath, HeartbeatPath} {
		h.Do(file.Absent{Path: path})
	}
	return nil
}

// Frozen defines a function that succeeds if a signal has stopped one of the processes of
// keepalived.service. It starts no process.
const Frozen sh.Script = `frozen() {
	for pidfile in /run/keepalived.pid /run/vrrp.pid /run/keepalived/vrrp.pid; do
		{ read -r id <"$pidfile" && read -r id called how rest <"/proc/$id/stat"; } 2>/dev/null || continue
		[ "$called,$how" != '(keepalived),T' ] || return 0
	done
	return 1
}`

// responsive ensures that keepalived, if it runs, is not frozen.
type responsive struct{}

var (
	_ tasks.Questioner = responsive{}
	_ tasks.Sampler    = responsive{}
)

func (responsive) String() string { return "keepalived is responsive" }

// Probe prints "frozen", or nothing.
func (responsive) Probe() sh.Script { return Frozen + "\nif frozen; then echo frozen; fi" }

// Question implements [tasks.Questioner]. It saves the probe's subshell.
func (r responsive) Question() tasks.Question {
	return tasks.Question{Probe: r.Probe(), Answer: r.Probe()}
}

// Plan resumes the processes. If two routers hold the VIPs, one then releases them.
func (responsive) Plan(got string) (c tasks.Change, err error) {
	if got != "" {
		c.Differ("state", "frozen", "responsive", "systemctl kill --signal=CONT keepalived")
	}
	return c, nil
}

// Sample simulates a healthy host.
func (responsive) Sample() (before, after string) { return "", "" }
