package link

import (
	_ "embed"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/helper"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Attribute returns the name of the pacemaker node attribute that [Watch] sets to
// "up" or "down".
func Attribute(nic string) string { return "hrun-link-" + nic }

const linksService = "hrun-links"

//go:embed hrun-links
var watcher string

// Watch is the role that tells pacemaker the state of a node's interfaces.
//
// It is a systemd unit and not a cloned resource, so that a passive node still runs
// no resources, and a failure of the watcher cannot get a node fenced.
type Watch struct {
	NICs      []string
	Resources map[string][]string // ids of the VIPs on each interface
}

// On installs and starts the watcher.
func (w Watch) On(h *recipes.Host) error {
	var args string
	for _, nic := range w.NICs {
		args += " " + nic + "=" + strings.Join(w.Resources[nic], ",")
	}
	install(h, linksService, "Report the state of the VIPs' interfaces to pacemaker", watcher, args)
	return nil
}

// install runs a program as a service of the same name.
func install(h *recipes.Host, name, description, body, args string) {
	program, unit := "/usr/local/sbin/"+name, name+".service"
	restart := h.Handler("restart "+name, restarted(unit))
	h.DoThen(file.Content{Path: program, Body: body, Mode: 0o755, Owner: "root:root"}, restart)
	// Unlike systemd.UnitFile, a plain file is probed without starting a process.
	h.DoThen(file.Content{Path: "/etc/systemd/system/" + unit, Mode: 0o644, Owner: "root:root", Body: `# Written by hrun; changes are lost.
[Unit]
Description=` + description + `
StartLimitIntervalSec=0

[Service]
ExecStart=` + program + args + `
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`}, restart)
	h.Do(systemd.Running(unit))
}

// restarted is the action that puts a unit's new file or program into effect.
type restarted string

func (r restarted) Do() sh.Script {
	return "systemctl daemon-reload && " + sh.Cmd("systemctl", "restart", string(r))
}

func (restarted) Paid() sh.Script { return "" }

// Unwatched is the role of a node without [Watch] and [Backends].
type Unwatched struct{ NICs []string }

// On removes the watchers, and what they have told pacemaker, if that runs.
func (u Unwatched) On(h *recipes.Host) error {
	attributes := sh.Word(BackendsAttribute)
	for _, nic := range u.NICs {
		attributes += " " + sh.Word(Attribute(nic))
	}
	h.Do(helper.Absent{
		What:     linksService + " or " + BackendsAttribute,
		Services: []string{linksService, BackendsAttribute},
		Files:    []string{backendsCheck},
		Cleanup:  "for name in " + attributes + `; do timeout 10 attrd_updater --name "$name" --delete >/dev/null 2>&1 || :; done`,
	})
	return nil
}
