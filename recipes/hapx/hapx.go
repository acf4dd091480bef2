// Package hapx sets up a highly available proxy: haproxy on two or more nodes,
// behind a VIP that corosync and pacemaker manage.
package hapx

import (
	"net/netip"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/firewall"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/failover"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/instance"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/qdevice"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Recipe describes one cluster. Its nodes are the hosts of Group, each
// with a hrun_address. Zero fields take their defaults, which describe a proxy for
// a Kubernetes control plane.
//
// Two nodes without fencing are prone to split-brain: both hold the VIP during a
// network partition. With three or more nodes, or a quorum device and
// Corosync.TwoNode off, the minority stops instead, unless Pacemaker.QuorumPolicy
// overrides that.
type Recipe struct {
	// Instance names one of several clusters in an inventory; default: none. A named
	// instance has its own generated secrets, and requires VIP.
	// On the command line, it is hapx@NAME.
	Instance string `yaml:"-"`

	Group string // inventory group of the nodes; default: hapx, or the instance's name

	Cluster string       // corosync's cluster name, at most 15 bytes; default: haproxy-cluster, or the instance's name
	VIP     netip.Prefix // virtual IP that clients connect to, with its network's prefix length; default 192.168.4.20/27
	NIC     string       // interface for the VIP, the same on every node; default "enp0s3.41"

	// Addresses lists additional VIPs, which move together with the main one; default:
	// none. Adding or removing one does not interrupt the others.
	Addresses []vip.Address

	// VIPNetworks lists the networks of the VIPs that are outside the network of the
	// nodes' hrun_address; default: none. The nodes need no address in them. A VIP in
	// any other network is rejected as a typo.
	VIPNetworks []netip.Prefix `yaml:"vip_networks"`

	// Domain is appended to each node's name in /etc/hosts, such as "kube.demo". Default:
	// existing fully qualified names are kept.
	Domain string

	AuthKey sh.Secret // corosync's key, 128 to 4096 bytes; default: generated once and stored next to the inventory

	// NodeIDs maps node names to corosync ids; default: the position in the group,
	// starting at 1. hrun refuses to change a node's id, so set them before you delete a
	// node from the group or insert one anywhere but at the end.
	NodeIDs map[string]int `yaml:"node_ids"`

	// Removed names the nodes to remove from the cluster; default: none. A reachable
	// node is drained and stopped, and its cluster configuration is deleted. An
	// unreachable one is left alone, and must be powered off. Once the cluster has
	// dropped the node, delete it from the group and from this list. Until then it
	// keeps its position, so the other ids do not change.
	Removed []string

	// SSHCA is the SSH CA that the nodes trust for user logins: public keys, one per line,
	// or the path of a file with them, relative to the inventory's directory. If hrun logs
	// in with a CA, it must be included. On a node without any CA, sshd is unchanged.
	// Default: each node's hrun_ssh_ca.
	SSHCA string `yaml:"ssh_ca"`

	Corosync  corosync.Member   // corosync settings; the recipe sets the cluster name, the nodes, the key and the rolling update
	Proxy     haproxy.Proxy     // haproxy settings; pacemaker always manages the service
	Pacemaker pacemaker.Service // cluster resources and policies; the address comes from vip and nic
	Packages  []string          // extra packages for the nodes, or an empty list for none; default curl
	Clock     time.Duration     // maximum clock offset of a node or the arbiter from the control node; negative disables the check; default 30s

	// Arbiter is a host outside the cluster, usually the bastion, whose vote prevents
	// split-brain by choosing the node that continues during a network partition; default:
	// none. It runs corosync-qnetd, needs an hrun_address that the nodes can reach, and
	// must not fail together with a node. If you change it, corosync-qnetd keeps running
	// on the previous arbiter.
	Arbiter string
	Device  qdevice.Settings // quorum device settings, used if Arbiter is set

	// Alert is told when the VIP moves, a node is lost or fenced, or the proxy fails; default: none.
	// It is an http or https URL, which gets a POST request with JSON, or a shell command that
	// starts with an absolute path, which runs on the nodes as hacluster.
	Alert sh.Secret

	// NoSupervision removes hrun's own services from the nodes, which restart a corosync that
	// has died or hangs, move the VIPs off a node that has lost a link or its backends, and end
	// the maintenance mode of an interrupted run; default false.
	NoSupervision bool

	Kubeadm  Kubeadm             // configuration file for kubeadm
	Firewall firewall.Parameters // who can reach the nodes; default: no firewall

	Verify   Verify              // settings for the recipe hapx/verify
	Failover failover.Parameters // settings for the recipe hapx/failover
	Upgrade  Upgrade             // settings for the recipe hapx/upgrade
}

// The length in bytes of a generated authkey, as in corosync-keygen(8).
const keySize = 256

// VIPs returns all VIPs with their interfaces, the main one first.
func (r Recipe) VIPs() []vip.Address {
	r = r.WithDefaults()
	return vip.All(vip.Address{VIP: r.VIP, NIC: r.NIC}, r.Addresses)
}

// VirtualIPs returns the cluster resources of all VIPs, the main one first.
func (r Recipe) VirtualIPs() []pacemaker.VirtualIP { return r.WithDefaults().service().VirtualIPs() }

// Nodes returns the cluster's nodes, and the hosts of the group that are listed in
// Removed.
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

// node is the base role: a hostname that matches the cluster node name, peers
// that resolve without DNS, and the kernel parameters for the VIPs.
func (r Recipe) node(nodes []inventory.Host) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(hostname.Name{Name: h.Name})
		for _, n := range nodes {
			h.Do(instance.HostsEntry(n, r.Domain))
		}
		if len(r.Packages) > 0 {
			h.Do(packages.Portable(r.Packages...))
		}
		return r.kernel().On(h)
	})
}

// IDs returns the corosync id of each node, by name.
func (r Recipe) IDs(inv *inventory.Inventory) map[string]int {
	ids := map[string]int{}
	all, _ := inv.Group(r.GroupName()) // empty is what Nodes calls an error
	for i, n := range all {
		id, given := r.NodeIDs[n.Name]
		if !given {
			id = i + 1
		}
		if !slices.Contains(r.Removed, n.Name) {
			ids[n.Name] = id
		}
	}
	return ids
}

func (r Recipe) service() pacemaker.Service {
	s := r.Pacemaker
	s.Address.Address, s.Address.NIC, s.Extra = r.VIP, r.NIC, r.VIPs()[1:]
	return s
}

func names(nodes []inventory.Host) []string {
	var all []string
	for _, n := range nodes {
		all = append(all, n.Name)
	}
	return all
}
