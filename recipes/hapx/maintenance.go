package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// maintenance returns how corosync's handlers keep the service running.
func (r Recipe) maintenance(nodes []inventory.Host) *corosync.Maintenance {
	m := &corosync.Maintenance{
		Enter:   pacemaker.Pause{}.Script(),
		Leave:   resumeOwn{pacemaker.Resume{Nodes: names(nodes), Removed: r.Removed}},
		Passive: pacemaker.Passive,
	}
	if len(r.Removed) > 0 {
		m.Purge = pacemaker.Purge{Removed: r.Removed}
	}
	return m
}

// resumeOwn does not claim to leave an administrator's maintenance mode. The stage
// that [Recipe.resume] adds finishes such a change.
type resumeOwn struct{ pacemaker.Resume }

// Paid reports whether hrun's own maintenance mode is already off.
func (r resumeOwn) Paid() sh.Script { return r.Resume.Paid() + " || " + maintenance.Borrowed }

// watchdog adds the stage that lets the nodes end maintenance mode without a run. It
// precedes all stages that enter it.
func (r Recipe) watchdog(p *recipes.Play, nodes []inventory.Host, vip maintenance.VIP) {
	var watchdog recipes.Role = maintenance.Watchdog{VIP: vip, Timeout: r.Pacemaker.MaintenanceTimeout}
	if r.NoSupervision {
		watchdog = maintenance.Unwatched{}
	}
	p.Stage("maintenance watchdog", nodes, watchdog, only(maintenance.Saved{})).Tags = []string{recipes.Always}
}

// resume adds the stage that ends hrun's maintenance mode if no handler has, as
// after an interrupted removal that was then taken out of the inventory.
func (r Recipe) resume(p *recipes.Play, nodes []inventory.Host) {
	s := p.Stage("maintenance mode", nodes, only(pacemaker.Resume{Nodes: names(nodes), Removed: r.Removed}))
	s.Serial = recipes.Batches{recipes.Hosts(1)}
	s.Tags = []string{recipes.Always}
}
