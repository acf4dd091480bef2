// Package supervise restarts a keepalived that has died or hangs, and lowers the priority
// of a node that reaches no backend. Neither takes the VIPs from the last node that serves.
package supervise

import (
	_ "embed"
	"net/netip"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/helper"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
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

// Keepalived is the role of a router that is restarted if it dies or hangs. None of
// it needs a restart to take effect.
type Keepalived struct {
	Router recipes.Role // installs keepalived, which tracks [HeartbeatPath] and [BackendsPath]
	VIPs   []netip.Addr // the main one first

	Interface  string // carries the advertisements
	ScriptUser string // who runs those programs
}

func (k Keepalived) addresses() string {
	var all []string
	for _, vip := range k.VIPs {
		all = append(all, vip.String())
	}
	return strings.Join(all, " ")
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
	h.Do(systemd.DropIn{Unit: "keepalived.service", Name: "10-hrun", Body: k.settings()})
	return err
}

// settings leaves a keepalived that has crashed to the watchdog, with its VIPs. In any
// other case, systemd deletes them, and restarts it unless someone has stopped it.
//
// NotifyAccess only lets the heartbeat disarm systemd's watchdog after an upgrade. The
// packaged KillMode may leave a frozen VRRP process behind. While the routers may ignore
// each other, one that restarts waits until a peer has taken the VIPs.
func (k Keepalived) settings() string {
	const crashed = "echo died >" + heartbeatsPath
	ended := "rm -f " + heartbeatsPath + "; for vip in " + k.addresses() + "; do ip address flush to $$vip; done"
	return `# Written by hrun; changes are lost.
[Unit]
StartLimitIntervalSec=0

[Service]
Restart=always
RestartPreventExitStatus=SIGKILL SIGSEGV SIGBUS SIGABRT SIGILL SIGFPE
RestartSec=2
NotifyAccess=all
KillMode=mixed
TimeoutStopSec=7
ExecStartPre=/bin/sh -c 'rm -f ` + heartbeatsPath + `; [ ! -s ` + liveness.ContestedPath + ` ] || sleep 12'
ExecStopPost=-/bin/sh -c 'case $$SERVICE_RESULT in signal | core-dump | oom-kill) ` + crashed + ` ;; *) ` + ended + ` ;; esac'
`
}

// Unsupervised is the role of a router without the services of [Keepalived] and [Backends].
// They go first, because the watchdog would miss the heartbeats after the reload. Once
// keepalived has reloaded or stopped, run [NoScripts].
type Unsupervised struct {
	Router recipes.Role // installs keepalived; nil on a node that leaves the cluster
}

// On removes the services and the drop-in.
func (u Unsupervised) On(h *recipes.Host) error {
	h.Do(helper.Absent{
		What:     watchdogName + " or " + backendsName,
		Services: []string{watchdogName, backendsName},
		Files:    []string{reachPath, "/etc/systemd/system/keepalived.service.d/10-hrun.conf"},
	})
	if u.Router == nil {
		return nil
	}
	h.Do(responsive{})
	return u.Router.On(h)
}

// NoScripts returns the task that removes the programs that a supervised keepalived tracks.
func NoScripts() tasks.Task {
	return helper.Absent{What: "scripts for the supervision", Files: []string{BackendsPath, HeartbeatPath}}
}

// Armed succeeds if an earlier version of the heartbeat feeds systemd's watchdog, which
// kills keepalived once that ends. The current version disarms it.
const Armed sh.Script = "{ [ -e " + HeartbeatPath + " ] && grep -q WATCHDOG=1 " + HeartbeatPath + "; }"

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
