package vrrp

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/instance"
	"github.com/hrun-dev/hrun/recipes/preflight"
	"github.com/hrun-dev/hrun/recipes/vip"
)

// WithDefaults returns a copy with defaults in place of zero fields, except the
// fields that are derived from other parameters.
func (r Recipe) WithDefaults() Recipe {
	if !r.VIP.IsValid() && r.Instance == "" {
		r.VIP = netip.MustParsePrefix(instance.VRRPVIP)
	}
	r.NIC = cmp.Or(r.NIC, "eno1")
	r.Port = cmp.Or(r.Port, 6443)
	if r.Packages == nil {
		r.Packages = []string{"curl"}
	}
	id := r.Router.RouterID
	r.Router = r.Router.WithDefaults()
	if r.Instance != "" { // two clusters with the default id would clash
		r.Router.RouterID = id
	}
	r.Proxy = r.proxy()
	r.Clock = cmp.Or(r.Clock, preflight.ClockWithin)
	r.Health = r.Health.withDefaults()
	r.Kubeadm = r.Kubeadm.withDefaults()
	r.Kubeadm.Group = cmp.Or(r.Kubeadm.Group, "vrrp")
	r.Verify = r.Verify.WithDefaults()
	r.Failover = r.Failover.WithDefaults()
	return r
}

// proxy returns haproxy's parameters with the defaults of this recipe.
func (r Recipe) proxy() haproxy.Proxy {
	p := r.Proxy
	if p.Servers == nil {
		p.Servers = []haproxy.Server{
			{Name: "pc1", Address: "192.168.1.1:6443"},
			{Name: "pc3", Address: "192.168.1.3:6443"},
			{Name: "pc5", Address: "192.168.1.5:6443"},
		}
	}
	p.Frontend = cmp.Or(p.Frontend, "k8s-api")
	p.Backend = cmp.Or(p.Backend, "k8s-masters")
	p.Mode = cmp.Or(p.Mode, "tcp")
	p.MaxConnections = cmp.Or(p.MaxConnections, 2000)
	p.ConnectTimeout = cmp.Or(p.ConnectTimeout, 5*time.Second)
	p.ClientTimeout = cmp.Or(p.ClientTimeout, 30*time.Second)
	p.ServerTimeout = cmp.Or(p.ServerTimeout, 30*time.Second)
	p.CheckTimeout = cmp.Or(p.CheckTimeout, 5*time.Second)
	said := p
	p = p.WithDefaults()
	p.Bind, p.Stats.Bind, p.Stats.Password, p.Nameservers = said.Bind, said.Stats.Bind, said.Stats.Password, said.Nameservers
	return p
}

// statsPort is the proxy's default port for the stats page.
const statsPort = "32700"

// Settled returns a copy with defaults and derived values. Call it only after all
// parameters are set.
func (r Recipe) Settled() Recipe {
	r = r.WithDefaults()
	if r.Kubeadm.Group == "vrrp" {
		r.Kubeadm.Group = r.GroupName()
	}
	p := &r.Proxy
	every := "*" // of IPv4 alone, for haproxy
	if slices.ContainsFunc(r.VIPs(), func(a vip.Address) bool { return a.VIP.Addr().Is6() }) {
		every = "::"
	}
	p.Bind = cmp.Or(p.Bind, net.JoinHostPort(every, strconv.Itoa(r.Port)))
	p.Stats.Bind = cmp.Or(p.Stats.Bind, net.JoinHostPort(every, statsPort))
	p.NoResolvers = p.NoResolvers || len(p.Nameservers) == 0
	p.NoStats = p.NoStats || p.Stats.Password.IsZero()
	p.Backup = true
	if len(p.Servers) == 0 { // there is no main frontend
		if ports := health.Ports(r.VIP.Addr(), *p); len(ports) > 0 && !slices.Contains(ports, uint16(r.Port)) {
			r.Port = int(ports[0])
		}
	}
	return r
}

// bindsAll reports whether haproxy listens on every address of a node.
func (r Recipe) bindsAll() bool {
	host, _, err := net.SplitHostPort(r.Proxy.Bind)
	return err == nil && slices.Contains([]string{"", "*", "0.0.0.0", "::"}, host)
}

// check reports the errors that can be found without contacting the nodes.
func (r Recipe) check(nodes []inventory.Host) error {
	vips := r.VIPs()
	if err := cmp.Or(instance.CheckName(r.Instance), vip.Check(vips)); err != nil {
		return err
	}
	var faults *multierror.Error
	fault := func(wrong bool, format string, args ...any) {
		if wrong {
			faults = multierror.Append(faults, fmt.Errorf(format, args...))
		}
	}
	fault(len(nodes) < 2, "VRRP needs at least two nodes, but the group %s has %d", r.GroupName(), len(nodes))
	fault(r.Port < 1 || r.Port > 65535, "port %d, want 1 to 65535", r.Port)
	fault(len(r.Proxy.Servers) > 0 && !strings.HasSuffix(r.Proxy.Bind, ":"+strconv.Itoa(r.Port)), "haproxy is bound to %s, but clients connect to port %d", r.Proxy.Bind, r.Port)
	fault(r.Router.RouterID == 0, "router.router_id is not set: a named instance needs an id from 1 to 255 that no other cluster on its network uses")
	faults = multierror.Append(faults, instance.CheckDomain(r.Domain), health.CheckIPv6(vips, r.Proxy, r.Variable()))
	gateway := r.Gateway.IsValid()
	fault(gateway && (r.Gateway.IsUnspecified() || r.Gateway.IsMulticast() || r.Gateway.IsLoopback() || r.Gateway.Zone() != ""), "the gateway %v cannot show whether a node is isolated: use a unicast address of another machine", r.Gateway)
	for _, n := range nodes {
		fault(gateway && r.Gateway == n.Address.Addr(), "the gateway %v is the node %s itself: if it failed, the others would release the VIP", r.Gateway, n.Name)
		if !n.Address.IsValid() {
			fault(true, "host %s has no hrun_address: set it to the address that its peers connect to", n.Name)
			continue
		}
		for _, s := range r.Proxy.Servers {
			host, port, err := net.SplitHostPort(s.Address)
			fault(err == nil && host == n.Address.Addr().String() && port == strconv.Itoa(r.Port) && r.bindsAll(),
				"host %s is also the API server %s, which already uses port %d: give haproxy another port with %s.port, such as 8443", n.Name, s.Name, r.Port, r.Variable())
		}
	}
	for _, a := range vips {
		r.checkVIP(a.VIP, nodes, fault)
	}
	if r.Kubeadm.Path != none {
		faults = multierror.Append(faults, r.Kubeadm.role("").Validate())
	}
	fault(r.Health.Every < time.Second, "health: every %v is less than 1s", r.Health.Every)
	return faults.ErrorOrNil()
}

// checkVIP reports conflicts of one VIP with the nodes, the gateway and the servers.
func (r Recipe) checkVIP(v netip.Prefix, nodes []inventory.Host, fault func(wrong bool, format string, args ...any)) {
	address, declared := v.Addr(), vip.Within(v, r.VIPNetworks...)
	isBroadcast := func(network netip.Prefix) bool {
		last, _ := vip.Broadcast(network)
		return address == last
	}
	fault(v.Masked().Addr() == address && !v.IsSingleIP(), "the VIP %v is the address of a network", v)
	fault(slices.ContainsFunc(r.VIPNetworks, isBroadcast), "the VIP %v is the broadcast address of its network", address)
	fault(r.Gateway == address, "the gateway %v is the VIP", r.Gateway)
	for _, n := range nodes {
		fault(n.Address.IsValid() && !n.Address.Contains(address) && !declared,
			"the VIP %v is not in the network of host %s, %v: if that is intended, add its network to vip_networks", address, n.Name, n.Address.Masked())
		fault(address == n.Address.Addr(), "the VIP %v is the address of host %s", address, n.Name)
		fault(isBroadcast(n.Address), "the VIP %v is the broadcast address of the network of host %s, %v", address, n.Name, n.Address.Masked())
	}
	for _, s := range r.Proxy.Servers {
		host, _, err := net.SplitHostPort(s.Address)
		fault(err == nil && host == address.String(), "the server %s is at the VIP itself", s.Name)
	}
}
