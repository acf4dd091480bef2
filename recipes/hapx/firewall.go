package hapx

import (
	"net/netip"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/firewall"
)

// firewall opens no port for the arbiter, because the nodes connect to it.
func (r Recipe) firewall(nodes []inventory.Host) firewall.Node {
	links := []firewall.Link{{Port: r.Corosync.Port}}
	for _, l := range r.Corosync.Links {
		link := firewall.Link{Port: l.Port}
		for _, address := range l.Addresses {
			link.From = append(link.From, netip.PrefixFrom(address, address.BitLen()))
		}
		links = append(links, link)
	}
	return firewall.Node{Parameters: r.Firewall, Nodes: nodes, Proxy: r.Proxy, Links: links, VIPNetworks: r.VIPNetworks}
}
