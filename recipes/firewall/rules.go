package firewall

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
)

// service is TCP ports and the networks that can reach them.
type service struct {
	Ports []string
	From  []netip.Prefix
}

// sshService includes port 22, because ansible_port may be a forwarded port.
func (n Node) sshService(h inventory.Host) service {
	ports := []string{"22", strconv.Itoa(cmp.Or(h.Connection.Port, 22))}
	return service{slices.Compact(ports), n.networks(n.Admins)}
}

// proxyServices returns the ports of the frontends and of the stats page.
func (n Node) proxyServices() []service {
	clients := service{From: n.networks(slices.Concat(n.Clients, n.VIPNetworks))}
	admins := service{From: n.networks(n.Admins)}
	for _, l := range n.Proxy.Listeners() {
		s := &clients
		if l.Stats {
			s = &admins
		}
		if port := strconv.Itoa(int(l.Port)); !l.Address.IsLoopback() && !slices.Contains(s.Ports, port) {
			s.Ports = append(s.Ports, port)
		}
	}
	return slices.DeleteFunc([]service{clients, admins}, func(s service) bool { return len(s.Ports) == 0 })
}

// sources returns the networks that a link's traffic comes from.
func (n Node) sources(l Link) []netip.Prefix {
	if len(l.From) == 0 {
		return n.networks(nil)
	}
	return Node{}.networks(l.From)
}

// networks returns those of the nodes and the given ones, sorted and each once.
func (n Node) networks(more []netip.Prefix) []netip.Prefix {
	var all []netip.Prefix
	for _, node := range n.Nodes {
		all = append(all, node.Address.Masked())
	}
	for _, network := range more {
		all = append(all, network.Masked())
	}
	slices.SortFunc(all, netip.Prefix.Compare)
	return slices.Compact(all)
}

// rules returns the body of the table.
func (n Node) rules(h inventory.Host) string {
	accepted := []string{
		"ct state established,related", // includes the answers of servers and of the arbiter
		`iifname "lo"`,
		"meta l4proto { 1, 2, 58 }",                   // ICMP, IGMP, ICMPv6; names would need /etc/protocols
		"meta nfproto ipv4 udp sport 67 udp dport 68", // DHCP
		"ip6 saddr fe80::/10 udp dport 546",           // DHCPv6
	}
	for _, s := range append([]service{n.sshService(h)}, n.proxyServices()...) {
		accepted = append(accepted, from(s.From, "tcp dport { "+strings.Join(s.Ports, ", ")+" }")...)
	}
	for _, l := range n.Links {
		accepted = append(accepted, from(n.sources(l), "udp dport "+strconv.Itoa(l.Port))...)
	}
	if n.Peers != "" {
		accepted = append(accepted, n.fromPeers(n.Peers)...)
	}
	if n.VRRP {
		accepted = append(accepted, n.fromPeers("meta l4proto 112")...)
	}
	var b strings.Builder
	b.WriteString("\tchain input {\n\t\ttype filter hook input priority 0; policy drop;\n")
	for _, match := range append(accepted, n.Accept...) {
		fmt.Fprintf(&b, "\t\t%s accept\n", match)
	}
	return b.String() + "\t}\n"
}

// fromPeers includes VRRP's multicast group, which routers do not forward: keepalived
// sends from the first address of its interface, which may be in another network.
func (n Node) fromPeers(match string) []string {
	return append(from(n.networks(linkLocal()), match), "ip daddr 224.0.0.18 "+match)
}

// from returns the match once for each network: in a set they could not overlap.
func from(networks []netip.Prefix, match string) []string {
	var all []string
	for _, network := range networks {
		family := "ip"
		if network.Addr().Is6() {
			family = "ip6"
		}
		all = append(all, fmt.Sprintf("%s saddr %s %s", family, network, match))
	}
	return all
}
