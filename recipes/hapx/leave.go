package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/qdevice"
)

// apart is the role of a remaining node while others are removed.
func (r Recipe) apart(member corosync.Member) recipes.Role {
	if len(r.Removed) == 0 {
		return recipes.RoleFunc(func(*recipes.Host) error { return nil })
	}
	return corosync.Apart{Member: member}
}

// leave adds the stage that removes nodes one at a time. It precedes the new
// configuration, because a running node may hold the VIP. Unreachable nodes are
// skipped; if one is still a member, the others refuse to continue.
func (r Recipe) leave(p *recipes.Play, removed []inventory.Host) {
	if len(removed) == 0 {
		return
	}
	s := p.Stage("leave", removed, corosync.Spared{Nodes: r.Removed}, pacemaker.Left{}, qdevice.Left{}, corosync.Left{})
	s.Serial = recipes.Batches{recipes.Hosts(1)}
	s.Unreachable = recipes.SkipUnreachable()
}
