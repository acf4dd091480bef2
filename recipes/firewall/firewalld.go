package firewall

import (
	"net/netip"
	"strconv"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// These priorities mark hrun's rules in firewalld. They are positive, so the rules
// apply after all ordinary rules of a zone, including those that deny.
const (
	nodePriority    = `priority="30100"`
	arbiterPriority = `priority="30101"`
)

// vrrp matches that protocol in a rich rule.
const vrrp = `protocol value="112"`

// firewalld returns the task that opens firewalld for everything but SSH, which it
// already accepts if hrun got this far.
func (n Node) firewalld() richRules {
	r := richRules{Name: "firewalld rules", Priority: nodePriority, Required: n.Firewalld != nil && *n.Firewalld}
	if n.Firewalld != nil && !*n.Firewalld {
		return r
	}
	for _, s := range n.proxyServices() {
		for _, port := range s.Ports {
			r.Rules = append(r.Rules, allow(s.From, toPort(port, "tcp"))...)
		}
	}
	for _, l := range n.Links {
		r.Rules = append(r.Rules, allow(n.sources(l), toPort(strconv.Itoa(l.Port), "udp"))...)
	}
	if n.VRRP {
		r.Rules = append(r.Rules, allow(n.networks(linkLocal()), vrrp)...)
		r.Rules = append(r.Rules, `family="ipv4" destination address="224.0.0.18" `+vrrp+" accept")
	}
	if len(n.Clients) == 0 {
		r.Warning = "hrun opens firewalld only for the cluster's own networks. For other clients, set firewall: {firewalld: true, clients: [NETWORK]}"
	}
	return r
}

// Arbiter is the role that lets a cluster's nodes reach corosync-qnetd, if its host
// runs firewalld. It never removes a rule, because an arbiter may serve other clusters.
type Arbiter struct {
	Parameters                  // only Firewalld counts: if it is false, nothing is opened
	Nodes      []inventory.Host // each with an Address, whose network is let in
	Port       int              // TCP
}

// On adds the rules, now and permanently.
func (a Arbiter) On(h *recipes.Host) error {
	if a.Firewalld == nil || *a.Firewalld {
		rules := allow(Node{Nodes: a.Nodes}.networks(nil), toPort(strconv.Itoa(a.Port), "tcp"))
		h.Do(richRules{Name: "firewalld rules of the arbiter", Priority: arbiterPriority, Rules: rules, Shared: true})
	}
	return nil
}

// linkLocal returns the source of VRRP over IPv6.
func linkLocal() []netip.Prefix { return []netip.Prefix{netip.MustParsePrefix("fe80::/10")} }
