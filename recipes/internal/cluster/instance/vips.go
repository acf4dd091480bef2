package instance

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/leftover"
	"github.com/hrun-dev/hrun/recipes/vip"
)

// The default VIPs of the unnamed clusters.
const (
	HapxVIP = "192.168.4.20/27"
	VRRPVIP = "192.168.1.100/24"
)

// CheckVIPs rejects a VIP that the inventory gives to a host, as its address, for logins or
// on a corosync link. It also rejects a VIP of a cluster with other nodes in the inventory
// or the play. variable names this cluster.
func CheckVIPs(p *recipes.Play, variable string, nodes []inventory.Host, vips []vip.Address) error {
	isNode := func(name string) bool {
		return slices.ContainsFunc(nodes, func(n inventory.Host) bool { return n.Name == name })
	}
	owners := map[netip.Addr]string{}
	for _, s := range p.Stages {
		if slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool { return isNode(h.Name) }) {
			continue
		}
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				gone, _ := w.Task.(leftover.Gone) // every cluster has one, with its VIPs
				for _, a := range gone.VIPs {
					owners[a.VIP.Addr()] = "a VIP of the cluster of " + s.Hosts[0].Name
				}
			}
		}
	}
	for other, host := range clusters(p.Inventory) {
		c := describe(other, host)
		members, _ := p.Inventory.Group(c.group) // without a group, there is no cluster
		if len(members) > 0 {
			for address, node := range c.links {
				owners[address] = "the address of host " + node + " in " + other + ".corosync.links"
			}
		}
		if other != variable && len(members) > 0 && !slices.ContainsFunc(members, func(h inventory.Host) bool { return isNode(h.Name) }) {
			for _, address := range c.vips {
				owners[address] = "a VIP of " + other
			}
		}
	}
	for _, h := range p.Inventory.Hosts() {
		if login, err := netip.ParseAddr(h.Connection.Address); err == nil {
			owners[login] = "the ansible_host of host " + h.Name
		}
		if h.Address.IsValid() && !isNode(h.Name) {
			owners[h.Address.Addr()] = "the address of host " + h.Name
		}
	}
	for _, a := range vips {
		if owner, taken := owners[a.VIP.Addr()]; taken {
			return fmt.Errorf("the VIP %v is also %s: choose an unused address", a.VIP.Addr(), owner)
		}
	}
	return nil
}

// clusters yields, in order, the variables that may describe a cluster, each with the
// host that [inventory.Inventory.Parameters] reads it from. The unnamed clusters need
// no variable.
func clusters(inv *inventory.Inventory) iter.Seq2[string, inventory.Host] {
	hosts := map[string]inventory.Host{"hapx": {}, "vrrp": {}}
	for _, h := range slices.Backward(inv.Hosts()) {
		for variable := range h.Vars {
			if recipe, _, _ := strings.Cut(variable, "_"); recipe == "hapx" || recipe == "vrrp" {
				hosts[variable] = h
			}
		}
	}
	return func(yield func(string, inventory.Host) bool) {
		for _, variable := range slices.Sorted(maps.Keys(hosts)) {
			if members, _ := inv.Group(variable); len(members) > 0 {
				hosts[variable] = members[0]
			}
			if !yield(variable, hosts[variable]) {
				return
			}
		}
	}
}

// description holds a cluster's nodes and addresses.
type description struct {
	group string
	vips  []netip.Addr
	links map[netip.Addr]string // to the names of their nodes
}

// describe reads the cluster in one of a host's variables. The description is empty if the
// variable is not a cluster, such as vrrp_priority, or is one whose own run fails.
func describe(variable string, host inventory.Host) (d description) {
	var c struct {
		Group, VIP string
		Addresses  []struct{ VIP string }
		Corosync   struct {
			Links []struct{ Addresses map[string]string }
		}
	}
	decode := func(v inventory.Value) bool {
		text, err := v.MarshalJSON()
		return err == nil && json.Unmarshal(text, &c) == nil
	}
	if v, set := host.Vars[variable]; set {
		// Evaluating may fetch the other cluster's secrets, so it is the last resort.
		if !decode(v) || strings.Contains(fmt.Sprint(c.Group, c.VIP, c.Addresses, c.Corosync), "{{") {
			if v, err := host.Evaluate(variable); err != nil || !decode(v) {
				return d
			}
		}
	}
	written := []string{cmp.Or(c.VIP, map[string]string{"hapx": HapxVIP, "vrrp": VRRPVIP}[variable])}
	for _, a := range c.Addresses {
		written = append(written, a.VIP)
	}
	for _, text := range written {
		if prefix, err := netip.ParsePrefix(text); err == nil {
			d.vips = append(d.vips, prefix.Addr())
		}
	}
	d.links = map[netip.Addr]string{}
	for _, l := range c.Corosync.Links {
		for node, text := range l.Addresses {
			if address, err := netip.ParseAddr(text); err == nil {
				d.links[address] = node
			}
		}
	}
	recipe, name, _ := strings.Cut(variable, "_")
	d.group = cmp.Or(c.Group, name, recipe)
	return d
}
