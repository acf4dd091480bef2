package busybox

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/dnsmasq"
)

// records returns the DNS records: first the hosts in inventory order, each
// with its aliases, then the API servers and the remaining Names.
func (p Parameters) records(inv *inventory.Inventory) []dnsmasq.Record {
	var all []dnsmasq.Record
	for _, h := range inv.Hosts() {
		if h.Address.IsValid() {
			all = append(all, dnsmasq.Record{Address: h.Address.Addr(), Names: []string{h.Name}})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.APIServers)) {
		all = append(all, dnsmasq.Record{Address: p.APIServers[name], Names: []string{name}})
	}
	for _, name := range slices.Sorted(maps.Keys(p.Names)) {
		address := p.Names[name]
		i := slices.IndexFunc(all, func(r dnsmasq.Record) bool { return r.Address == address })
		if i < 0 {
			i, all = len(all), append(all, dnsmasq.Record{Address: address})
		}
		all[i].Names = append(all[i].Names, name)
	}
	return all
}

// addressOf returns the address of a name, or the zero Addr if it has none.
func addressOf(records []dnsmasq.Record, name string) netip.Addr {
	for _, r := range records {
		if slices.Contains(r.Names, name) {
			return r.Address
		}
	}
	return netip.Addr{}
}

// full inserts the fully qualified name before each name without a dot, because
// the first name in a hosts(5) line is the canonical one.
func (p Parameters) full(names []string) []string {
	var all []string
	for _, n := range names {
		if !strings.Contains(n, ".") {
			all = append(all, n+"."+p.Domain)
		}
		all = append(all, n)
	}
	return all
}
