package hapx

import (
	"net/netip"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/partition"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/preflight"
)

// preflight adds the read-only stages. The arbiter's clock is checked too, because
// skew makes it reject certificates.
func (r Recipe) preflight(p *recipes.Play, nodes, removed []inventory.Host, member corosync.Member) {
	all := slices.Concat(nodes, removed)
	preflight.First(p, nodes, r.sole(all, member), r.fit(all), corosync.Membership{Member: member, Removed: r.Removed},
		pacemaker.Takeover{Service: r.service()}, r.Proxy.Preflight(), r.Proxy.Bindable(r.kernel()), r.firewall(nodes).Preflight())
	r.participants(p, nodes, removed, member)
	split := partition.Check{Nodes: nodes, VIPs: r.VIPs(), Tries: 2, Repairs: true, Addresses: map[string]netip.Addr{}}
	for _, n := range member.Nodes {
		split.Addresses[n.Name] = n.Address
	}
	split.Stage(p, "preflight of the cluster")
	if host, known := p.Inventory.Host(r.Arbiter); known && r.Clock >= 0 {
		s := preflight.First(p, []inventory.Host{host}, recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(preflight.Clock{Within: r.Clock})
			return nil
		}))
		s.Name = "preflight of the arbiter"
	}
}

// participants adds the stages that refuse a change in which a node cannot take part.
func (r Recipe) participants(p *recipes.Play, nodes, removed []inventory.Host, member corosync.Member) {
	all := corosync.Participants{Member: member, Nodes: nodes, Removed: removed}
	all.Arbiter, _ = p.Inventory.Host(r.Arbiter)
	preflight.First(p, nodes, all).Name = "preflight of the change"
	if len(removed) > 0 {
		s := preflight.First(p, removed, all)
		s.Name, s.Unreachable = "preflight of the removal", recipes.SkipUnreachable()
	}
}
