package vrrp

import (
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// warn warns of split-brain, which no setting prevents, and of an unprotected
// stats page.
func (r Recipe) warn(p *recipes.Play, nodes []inventory.Host) {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Name
	}
	with := ""
	if r.Gateway.IsValid() {
		with = "; the gateway helps only if a node loses contact with it too"
	}
	p.Warn("split-brain risk: if %s lose contact, each claims %v, because VRRP has no quorum%s. To prevent it, use the recipe hapx with an arbiter",
		strings.Join(names, ", "), r.VIP.Addr(), with)
	r.Proxy.Warn(p)
}
