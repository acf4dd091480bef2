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
	proxy := n.Proxy.WithDefaults()
	services := []service{n.sshService(h), {[]string{port(proxy.Bind)}, n.networks(n.Clients)}}
	if !proxy.NoStats {
		services = append(services, service{[]string{port(proxy.Stats.Bind)}, n.networks(n.Admins)})
	}
	for _, s := range services {
		accepted = append(accepted, from(s.From, "tcp dport { "+strings.Join(s.Ports, ", ")+" }")...)
	}
	if n.Peers != "" {
		linkLocal := []netip.Prefix{netip.MustParsePrefix("fe80::/10")} // the source of VRRP over IPv6
		accepted = append(accepted, from(n.networks(linkLocal), n.Peers)...)
		// keepalived multicasts from the first address of its interface, which may be
		// in another network. Routers do not forward this group.
		accepted = append(accepted, "ip daddr 224.0.0.18 "+n.Peers)
	}
	var b strings.Builder
	b.WriteString("\tchain input {\n\t\ttype filter hook input priority 0; policy drop;\n")
	for _, match := range append(accepted, n.Accept...) {
		fmt.Fprintf(&b, "\t\t%s accept\n", match)
	}
	return b.String() + "\t}\n"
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

// port returns the port of haproxy's ADDRESS:PORT.
func port(bind string) string { return bind[strings.LastIndexByte(bind, ':')+1:] }
