package vrrp

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/instance"
	"github.com/hrun-dev/hrun/recipes/keepalived"
)

// warn warns of split-brain, which no setting prevents, of a shared router id, and
// of an unprotected stats page.
func (r Recipe) warn(p *recipes.Play, nodes []inventory.Host) {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Name
	}
	with := ""
	if r.Gateway.IsValid() {
		with = "; the gateway helps only if a node loses contact with it too"
	}
	p.Warn(warning.SplitBrain.Label("split-brain risk: if %s lose contact, each claims %v, because VRRP has no quorum%s. To prevent it, use the recipe hapx with an arbiter"),
		strings.Join(names, ", "), r.VIP.Addr(), with)
	for _, o := range instance.Others(nodes[0], "vrrp", r.Instance) {
		id, _ := o.Router.ID.Int64() // 0 if it is not set
		other := Recipe{Instance: o.Instance, VIP: o.VIP, Router: keepalived.Router{RouterID: int(id)}}.WithDefaults()
		if o.Recipe == "vrrp" && other.Router.RouterID == r.Router.RouterID && (other.VIP.Overlaps(r.VIP) || other.VIP.Overlaps(nodes[0].Address)) {
			p.Warn("%s", warning.SharedRouterID.Labelf("%s also uses the router id %d: clusters on the same link need different ones; set %s.router.router_id", o.Variable(), r.Router.RouterID, r.Variable()))
		}
	}
	r.Proxy.WarnUnder(p, r.Variable()+".proxy")
}
