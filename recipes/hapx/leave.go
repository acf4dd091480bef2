package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/respawn"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/qdevice"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// apart is the role of a remaining node while others are removed.
func (r Recipe) apart(member corosync.Member) recipes.Role {
	if len(r.Removed) == 0 {
		return recipes.RoleFunc(func(*recipes.Host) error { return nil })
	}
	return corosync.Apart{Member: member}
}

// leave adds the stages that drain the removed nodes and then stop them, in
// maintenance mode, because the others may lack quorum until they have reloaded.
// Unreachable nodes are skipped; if one is still a member, the others refuse to
// continue.
func (r Recipe) leave(p *recipes.Play, staying []string, removed []inventory.Host) {
	if len(removed) == 0 {
		return
	}
	drain := p.Stage("drain", removed, pacemaker.Relieved{Staying: staying})
	drain.MaxFail = recipes.Hosts(0)
	drain.Unreachable = recipes.SkipUnreachable()

	r.Alert = sh.Secret{}
	// The copy of the configuration goes last: it tells a resumed run that quorum is
	// not needed.
	s := p.Stage("leave", removed, only(pacemaker.Pause{Leaving: r.Removed}), corosync.Spared{Nodes: r.Removed, Unless: pacemaker.Passive},
		respawn.Gone{}, pacemaker.Stopped{}, link.Unwatched{NICs: link.Of(r.VIPs())}, qdevice.Left{}, corosync.Left{}, pacemaker.Left{},
		maintenance.Unwatched{}, r.alerts())
	s.Serial = recipes.Batches{recipes.Hosts(1)}
	s.Unreachable = recipes.SkipUnreachable()
}
