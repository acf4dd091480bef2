package link

import (
	_ "embed"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Attribute returns the name of the pacemaker node attribute that [Watch] sets to
// "up" or "down".
func Attribute(nic string) string { return "hrun-link-" + nic }

const (
	unit    = "hrun-links.service"
	program = "/usr/local/sbin/hrun-links"
)

//go:embed hrun-links
var watcher string

// Watch is the role that tells pacemaker the state of a node's interfaces.
//
// It is a systemd unit and not a cloned resource, so that a passive node still runs
// no resources, and a failure of the watcher cannot get a node fenced.
type Watch struct {
	NICs      []string            // that of the main VIP first
	Resources map[string][]string // ids of the VIPs on each interface
}

// On installs and starts the watcher.
func (w Watch) On(h *recipes.Host) error {
	command := program
	for _, nic := range w.NICs {
		command += " " + nic + "=" + strings.Join(w.Resources[nic], ",")
	}
	restart := h.Handler("restart hrun-links", restarted{})
	h.DoThen(file.Content{Path: program, Body: watcher, Mode: 0o755, Owner: "root:root"}, restart)
	// Unlike systemd.UnitFile, a plain file is probed without starting a process.
	h.DoThen(file.Content{Path: "/etc/systemd/system/" + unit, Mode: 0o644, Owner: "root:root", Body: `# Written by hrun; changes are lost.
[Unit]
Description=Report the state of the VIPs' interfaces to pacemaker
StartLimitIntervalSec=0

[Service]
ExecStart=` + command + `
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`}, restart)
	h.Do(systemd.Running(unit))
	return nil
}

// restarted is the action that puts a new unit file or program into effect.
type restarted struct{}

func (restarted) Do() sh.Script   { return "systemctl daemon-reload && systemctl restart " + unit }
func (restarted) Paid() sh.Script { return "" }

// Unwatched is the role of a node that has left the cluster.
type Unwatched struct{}

// On stops and disables the watcher.
func (Unwatched) On(h *recipes.Host) error {
	h.Do(systemd.Off(unit))
	return nil
}
