package hapx

import (
	"fmt"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/firewall"
)

// firewall opens no port for the arbiter, because the nodes connect to it.
func (r Recipe) firewall(nodes []inventory.Host) firewall.Node {
	return firewall.Node{Parameters: r.Firewall, Nodes: nodes, Proxy: r.Proxy, Peers: fmt.Sprintf("udp dport %d", r.Corosync.Port)}
}
