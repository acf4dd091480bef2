package vrrp

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/leftover"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/supervise"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Nodes returns the nodes, and the hosts of the group that are listed in Removed.
func (r Recipe) Nodes(inv *inventory.Inventory) (nodes, removed []inventory.Host, err error) {
	all, err := inv.Group(r.GroupName())
	for _, h := range all {
		if slices.Contains(r.Removed, h.Name) {
			removed = append(removed, h)
		} else {
			nodes = append(nodes, h)
		}
	}
	return nodes, removed, err
}

// roster returns the record of the members, with sorted names.
func (r Recipe) roster(routers []keepalived.Named) roster {
	record := roster{Removed: r.Removed}
	for _, n := range routers {
		record.Nodes = append(record.Nodes, n.Host)
	}
	slices.Sort(record.Nodes)
	return record
}

// leave adds the stage that stops the removed nodes, while the others still listen to
// them. The configuration goes last: it tells a resumed run which VIPs to look for.
func (r Recipe) leave(p *recipes.Play, removed []inventory.Host) {
	if len(removed) == 0 {
		return
	}
	r.Health.Off, r.Alert = true, sh.Secret{}
	s := p.Stage("leave", removed, r.health(), supervise.Unsupervised{}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(systemd.Off("keepalived"), leftover.Gone{Own: h.Address.Addr(), History: leftover.Keepalived(true)}, supervise.NoScripts(), file.Absent{Path: configPath})
		return nil
	}), r.alerts())
	s.MaxFail, s.Unreachable = recipes.Hosts(0), recipes.SkipUnreachable()
}

// leftovers adds the stage that removes the former VIPs that keepalived no longer knows,
// as after it has crashed in the middle of a change.
func leftovers(p *recipes.Play, nodes []inventory.Host, routers []keepalived.Named) {
	p.Stage("former VIPs", nodes, of(routers, func(n keepalived.Named) recipes.Role {
		return recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(leftover.Gone{VIPs: n.Addresses(), Own: h.Address.Addr(), History: leftover.Keepalived(false)})
			return nil
		})
	}))
}
