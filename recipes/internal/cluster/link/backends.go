package link

import (
	_ "embed"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// BackendsAttribute is the pacemaker node attribute that [Backends] sets. It is "up" if
// the node reaches a backend server, "isolated" if for a while only other nodes have, "unknown"
// if the check cannot tell, and otherwise "down".
const BackendsAttribute = "hrun-backends"

const backendsCheck = "/usr/local/sbin/hrun-reach"

//go:embed hrun-backends
var backendsWatcher string

// Backends is the role that tells pacemaker whether a node reaches the backend servers.
type Backends struct {
	Check string // text of a program that exits 1 if it reaches none
}

// On installs and starts the watcher, which needs no restart for a new check.
func (b Backends) On(h *recipes.Host) error {
	h.Do(file.Content{Path: backendsCheck, Body: b.Check, Mode: 0o755, Owner: "root:root"})
	install(h, BackendsAttribute, "Report to pacemaker whether the backend servers are reachable", backendsWatcher, " "+backendsCheck)
	return nil
}
