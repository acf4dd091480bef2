package hapx

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/link"
	"github.com/hrun-dev/hrun/tasks/cib"
)

// watch is the role that reports the VIPs' interfaces to pacemaker.
func (r Recipe) watch() recipes.Role {
	w := link.Watch{NICs: link.Of(r.VIPs()), Resources: map[string][]string{}}
	for _, v := range r.VirtualIPs() {
		w.Resources[v.NIC] = append(w.Resources[v.NIC], v.ID)
	}
	return w
}

// linkBans keeps each VIP off the nodes that report its interface as down. A node
// that reports nothing is eligible, so adding these constraints moves nothing. Their
// ids start with prefix.
//
// The proxy follows its additional VIPs only if that leaves it a node, so one whose
// interface is down everywhere stops alone. The proxy shares the ban of the main
// VIP, which would otherwise lose a conflict with an additional one.
func (r Recipe) linkBans(prefix string) []cib.Location {
	ban := func(id, nic string) cib.Location {
		return cib.Location{ID: prefix + "link-" + id, Score: "-INFINITY", Resource: id, Attribute: link.Attribute(nic), Value: "down"}
	}
	bans := []cib.Location{ban(r.Pacemaker.Proxy.ID, r.NIC)}
	for _, v := range r.VirtualIPs() {
		bans = append(bans, ban(v.ID, v.NIC))
	}
	return bans
}
