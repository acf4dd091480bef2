// Package pacemaker provides the roles that run the resource manager on every
// node, and configure the cluster's resources from one node.
package pacemaker

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// RestartHandler is the name of the handler that restarts pacemaker.
const RestartHandler = "restart pacemaker"

// Manager runs pacemaker on a member of a corosync cluster. Put it after the
// role that configures corosync: Debian's packages start a cluster of one node
// as soon as they find no configuration, and the handlers must run in the
// order corosync, pacemaker.
type Manager struct {
	// Rolling restarts pacemaker one node at a time; see [Rolling]. Share it with
	// corosync's handler, so that each node restarts both together. Nil restarts all
	// nodes at once.
	Rolling *recipes.Rolling
}

// On installs pacemaker, the agent of the VIPs and, except on RHEL, crmsh. It starts
// pacemaker, now and at boot, and declares the handler.
func (m Manager) On(h *recipes.Host) error {
	software := packages.Portable("pacemaker", "crmsh")
	software.DNF.Instead = map[string][]string{"crmsh": nil} // RHEL has none, and only administrators use it
	h.Do(software, addressAgent(), systemd.Running("pacemaker"))
	Restart(h).Rolling = m.Rolling
	return nil
}

// Restart returns the handler that restarts pacemaker. Restarting corosync also
// restarts pacemaker, in which case the pending handler is no longer needed.
func Restart(h *recipes.Host) *recipes.Handler {
	return h.Handler(RestartHandler, systemd.Restart("pacemaker"))
}
