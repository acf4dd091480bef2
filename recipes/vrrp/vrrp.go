// Package vrrp sets up a highly available proxy for a Kubernetes control plane:
// haproxy on two or more nodes, behind a VIP that keepalived manages.
package vrrp

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/firewall"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/alert"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/failover"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/instance"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/recipes/preflight"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Recipe describes one proxy. Its nodes are the hosts of Group, each
// with a hrun_address. Zero fields take their defaults.
//
// A node can set host variables: vrrp_interface, to override NIC; vrrp_priority,
// by default 101 for the first node, 100 for the next, and so on; and vrrp_state,
// MASTER or BACKUP. The node with the highest priority is the MASTER and holds the
// VIP, unless it reaches no backend and another node does.
//
// VRRP has no quorum, so a network partition between healthy nodes causes
// split-brain, and every run warns about it. Gateway helps only in some cases. To
// prevent it, use the recipe hapx with an arbiter or three nodes.
//
// If the nodes also run the control plane, their API servers already use port 6443
// on every address, including the VIP. Set another Port, which kubeadm's
// controlPlaneEndpoint then uses. Build rejects a node that is also a server on
// the same port, unless Proxy.Bind names a listen address.
type Recipe struct {
	// Instance names one of several clusters in an inventory; default: none. A named
	// instance has its own generated secrets, and requires VIP and Router.RouterID.
	// On the command line, it is vrrp@NAME.
	Instance string `yaml:"-"`

	Group string // inventory group of the nodes; default: vrrp, or the instance's name

	VIP    netip.Prefix // virtual IP that clients connect to, with its network's prefix length; default 192.168.1.100/24
	NIC    string       // interface for the VIP; default "eno1"
	Port   int          // port that clients connect to; default: 6443, or without a main frontend, that of the first one on the VIP
	Domain string       // domain appended to each node's name to form its hostname, such as "k8s.local"; default: none

	// Addresses lists additional VIPs, which move together with the main one; default:
	// none. Adding or removing one does not interrupt the others.
	Addresses []vip.Address

	// VIPNetworks lists the networks of the VIPs that are outside the network of the
	// nodes' hrun_address; default: none. The nodes need no address in them. A VIP in
	// any other network is rejected as a typo.
	VIPNetworks []netip.Prefix `yaml:"vip_networks"`

	// PeerNIC is the interface that has the nodes' hrun_address and carries VRRP. Set it
	// if the nodes talk over another interface than the VIP's; default: the VIP's.
	PeerNIC string `yaml:"peer_nic"`

	// Removed names the nodes to remove; default: none. On a reachable host of the group,
	// keepalived is stopped and its configuration deleted. Any other must be powered off
	// for good. After one run, delete the node from the group and from this list.
	Removed []string

	// Auth is the VRRP password, 1 to 8 characters; default: letters and digits,
	// generated once and stored next to the inventory.
	Auth sh.Secret

	// Unicast sends advertisements to each node's hrun_address, for networks that drop
	// multicast; default false.
	Unicast bool

	// Gateway is an address that each node pings every two seconds, such as the
	// clients' router; default: none. After six seconds without a reply, a node
	// releases the VIP, even if it sees no other node. An isolated node therefore
	// rejoins without the VIP, and does not accept clients while it cannot reach any
	// server.
	//
	// This is not a quorum: partitioned nodes that can all reach the gateway all hold
	// the VIP. And while the gateway is down, no node holds the VIP, even for local
	// clients. The gateway must not be a node, and a host that cannot ping it is not
	// set up.
	Gateway netip.Addr

	// Router holds the VRRP settings. Its scripts are additional: haproxy is always
	// tracked with weight 0, so a node without a running haproxy never holds the VIP.
	Router keepalived.Router

	// Proxy holds the haproxy settings. The stats page is enabled only if its password is
	// set, and resolvers only if there are nameservers. Binding to the VIP enables
	// net.ipv4.ip_nonlocal_bind on the nodes.
	Proxy haproxy.Proxy

	Clock time.Duration // maximum clock offset of a node from the control node; negative disables the check; default 30s

	// Alert is told when the VIP moves, keepalived stops, or the proxy fails; default: none.
	// It is an http or https URL, which gets a POST request with JSON, or a shell command that
	// starts with an absolute path, which runs on the nodes as root.
	Alert sh.Secret

	// NoSupervision removes hrun's own services from the nodes, which restart a keepalived
	// or haproxy that has died or hangs, and move the VIPs off a node that reaches no
	// backend; default false. Health has its own switch.
	NoSupervision bool

	Health   Health   // periodic health check on each node
	Kubeadm  Kubeadm  // configuration file for kubeadm
	Packages []string // extra packages for the nodes, or an empty list for none; default curl

	Firewall firewall.Parameters // who can reach the nodes; default: no firewall

	// TrustCA configures each node's sshd from its variables hrun_ssh_ca, sshca_revoked
	// and sshca_groups. Otherwise sshd is unchanged.
	TrustCA bool `yaml:"trust_ca"`

	Verify   Verify              // settings for the recipe vrrp/verify
	Failover failover.Parameters // settings for the recipe vrrp/failover
}

// VIPs returns all VIPs with their interfaces, the main one first.
func (r Recipe) VIPs() []vip.Address {
	r = r.WithDefaults()
	return vip.All(vip.Address{VIP: r.VIP, NIC: r.NIC}, r.Addresses)
}

// Build adds a read-only preflight stage, a stage for removed nodes if there are any,
// two for the nodes, one for kubeadm's file if that goes to other hosts, and two that
// check the result.
func (r Recipe) Build(p *recipes.Play) error {
	p.RefuseUndo()
	binding.WarnOfUnbound(p.Context(), p.Inventory, "vrrp", r, func(w string) { p.Warn("%s", w) })
	nodes, removed, err := r.Nodes(p.Inventory)
	if err != nil {
		return err
	}
	r.Proxy, err = r.Proxy.Load(p.Inventory)
	if err != nil {
		return err
	}
	r = r.Settled()
	if err := cmp.Or(r.check(nodes), alert.Check(r.Alert), instance.CheckApart(p, "vrrp", r.Instance, nodes), instance.CheckVIPs(p, r.Variable(), nodes, r.VIPs())); err != nil {
		return err
	}
	if r.Auth.IsZero() && r.VIP.Addr().Is4() {
		r.Auth, err = r.password(p.Secrets)
		if err != nil {
			return err
		}
	}
	routers, err := r.Routers(nodes)
	if err != nil {
		return err
	}
	r.warn(p, nodes)
	filter := firewall.Node{Parameters: r.Firewall, Nodes: nodes, Proxy: r.Proxy, VRRP: true, VIPNetworks: r.VIPNetworks}
	from := len(p.Stages)
	all := slices.Concat(nodes, removed)
	sole := r.sole(all, routers)
	preflight.First(p, nodes, sole, of(routers, func(n keepalived.Named) recipes.Role { return r.fit(n, all) }),
		agreement{r, routers, all}, r.Proxy.Preflight(), r.Proxy.Bindable(r.kernel()), filter.Preflight(), r.disarmed())
	r.leave(p, removed)
	p.Stage("nodes", nodes, r.gateway(), haproxy.RHEL{}, r.node(nodes, routers), r.trust(p), of(routers, r.contest),
		r.proxyRole(nodes, filter), r.withAlerts(r.routerRole(routers)), r.health(), r.kubeadmOf(r.GroupName()))
	r.rollback(nodes).Stage(p)
	r.reconcile(p, nodes, routers)
	r.unsupervised(p, nodes)
	preferred(p, nodes, routers)
	leftovers(p, nodes, routers)
	if r.Kubeadm.Group != r.GroupName() && r.Kubeadm.Path != none {
		others, err := p.Inventory.Group(r.Kubeadm.Group)
		if err != nil {
			return err
		}
		p.Stage("endpoint", others, r.kubeadmOf(r.Kubeadm.Group))
	}
	r.holders(p, nodes, routers)
	preflight.Packages(p.Stages[from:])
	r.successor(sole, nodes, routers, filter.Preflight(), r.trust(p)).Precede(p, from)
	return nil
}

// of builds a separate role for each host.
func of(routers []keepalived.Named, role func(keepalived.Named) recipes.Role) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		for _, n := range routers {
			if n.Host == h.Name {
				return role(n).On(h)
			}
		}
		return nil
	})
}

// fit is a node's preflight role.
func (r Recipe) fit(n keepalived.Named, nodes []inventory.Host) recipes.Role {
	look := preflight.Layout{Nodes: nodes, VIPs: n.Addresses(), PeerNIC: n.Interface, Networks: r.VIPNetworks, Decided: keepalived.Decides, Clock: r.Clock}
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if r.Gateway.IsValid() {
			h.Do(Answers(r.Gateway))
		}
		return look.On(h)
	})
}

// node is the base role: the hostname and its /etc/hosts entry, the record of the
// members, packages, and kernel parameters.
func (r Recipe) node(nodes []inventory.Host, routers []keepalived.Named) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(hostname.Name{Name: instance.HostsEntry(h.Host, r.Domain).Names[0]})
		for _, n := range nodes {
			h.Do(instance.HostsEntry(n, r.Domain))
		}
		h.Do(r.roster(routers))
		if len(r.Packages) > 0 {
			h.Do(packages.Portable(r.Packages...))
		}
		return r.kernel().On(h)
	})
}
