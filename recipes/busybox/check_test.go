package busybox_test

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/busybox"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

func TestFaults(t *testing.T) {
	with := func(change func(*busybox.Parameters)) busybox.Parameters {
		p := parameters()
		change(&p)
		return p
	}
	dhcp := func(change func(*busybox.DHCP)) busybox.Parameters {
		return with(func(p *busybox.Parameters) { change(&p.DHCP) })
	}
	route := func(change func(*busybox.Route)) busybox.Parameters {
		return with(func(p *busybox.Parameters) { change(&p.Routes[0]) })
	}
	address := netip.MustParseAddr
	for want, p := range map[string]busybox.Parameters{
		`home: "home/debian" is not`:                                  with(func(p *busybox.Parameters) { p.Home = "home/debian" }),
		"valid: 5m0s is too short; the certificate must be valid for": with(func(p *busybox.Parameters) { p.Valid = 5 * time.Minute }),
		"names: hapx-node01 is an inventory host":                     with(func(p *busybox.Parameters) { p.Names["hapx-node01"] = address("192.168.4.9") }),
		"names: hapx-node01.kube.demo is an inventory host":           with(func(p *busybox.Parameters) { p.Names["hapx-node01.kube.demo"] = address("192.168.4.9") }),
		`"a b" is not a valid host name`:                              with(func(p *busybox.Parameters) { p.Names["a b"] = address("192.168.4.9") }),
		"invalid IP is not a valid address for x":                     with(func(p *busybox.Parameters) { p.Names["x"] = netip.Addr{} }),
		`"a/b" is not a valid interface`:                              with(func(p *busybox.Parameters) { p.NIC = "a/b" }),
		`"kube..demo" is not a valid domain name`:                     with(func(p *busybox.Parameters) { p.Domain = "kube..demo" }),
		"includes 192.168.4.21, the address of hapx-nod":              dhcp(func(d *busybox.DHCP) { d.To = address("192.168.4.21") }),
		"to 192.168.4.40 is not a range of host addresses in":         dhcp(func(d *busybox.DHCP) { d.To = address("192.168.4.40") }),
		"the MAC address 08:00:27:00:41:15 is assigned to": dhcp(func(d *busybox.DHCP) {
			d.Leases = append(d.Leases, busybox.Lease{MAC: "08:00:27:00:41:15", Name: "hapx-node02"})
		}),
		"192.168.4.22 is assigned to both hapx-node02.kube.demo and x": dhcp(func(d *busybox.DHCP) {
			d.Leases = []busybox.Lease{{MAC: "08:00:27:00:41:16", Name: "x", Address: address("192.168.4.22")}}
		}),
		`of 08:00:27:00:41:17 has no address, and no host is called "y"`: dhcp(func(d *busybox.DHCP) {
			d.Leases = []busybox.Lease{{MAC: "08:00:27:00:41:17", Name: "y"}}
		}),
		"routes: entry 1 needs both":                route(func(r *busybox.Route) { r.Via = netip.Addr{} }),
		"0.0.0.0/0 would route all traffic":         route(func(r *busybox.Route) { r.To = netip.MustParsePrefix("0.0.0.0/0") }),
		"192.168.4.1/27 is not a network":           route(func(r *busybox.Route) { r.To = netip.MustParsePrefix("192.168.4.1/27") }),
		"gateway fd00::1 is not of the same family": route(func(r *busybox.Route) { r.Via = address("fd00::1") }),
		"routes: duplicate route to 192.168.4.0/27": with(func(p *busybox.Parameters) { p.Routes = append(p.Routes, p.Routes[0]) }),
		`"a b" is not a valid interface name`:       route(func(r *busybox.Route) { r.Dev = "a b" }),

		"api_servers: gate is also an inventory host":  {APIServers: map[string]netip.Addr{"gate": address("192.168.4.9")}},
		"api_servers: a needs an IPv4 address":         {APIServers: map[string]netip.Addr{"a": address("fd00::1")}},
		"is used by both gate and a":                   {APIServers: map[string]netip.Addr{"a": address("192.168.4.1")}},
		"10.0.0.1 of a is not in a network of busybox": {APIServers: map[string]netip.Addr{"a": address("10.0.0.1")}},
		`"../a" is not a valid host name`:              {APIServers: map[string]netip.Addr{"../a": address("192.168.4.9")}},
		"gate: door is not an inventory host":          {Gate: "door"},
		`no address on the interface "eth9"`:           {Networks: []busybox.Network{{NIC: "eth9"}}},
		"require forward: true":                        {NAT: []string{"eth0"}},
		`nat: "" is not a valid interface`:             {Forward: true, NAT: []string{""}},
		`filter.forward: "a;" is not`:                  {Forward: true, Filter: busybox.Filter{Forward: []busybox.Direction{{To: "a;"}}}},
		"apt_sources: a: key:":                         {AptSources: []busybox.AptSource{{Name: "a", Key: "missing.asc"}}},
	} {
		_, err := recipes.Build(recipestest.Inventory(t, documents), recipestest.Secrets(), busybox.Recipe{Parameters: p})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// The recipe rejects settings that cannot work on these hosts.
func TestFaultsOfTheInventory(t *testing.T) {
	for want, text := range map[string]string{
		"bastions":                                         "web: {hosts: {a: {}}}",
		"bastion a has no hrun_address":                    "bastions: {hosts: {a: {}}}",
		"bastion a has no login user":                      "bastions: {hosts: {a: {hrun_address: 192.168.4.30/27, hrun_ssh_ca: ssh-ca}}}",
		"the address 192.168.4.30 is used by both a and b": "bastions: {hosts: {a: {hrun_address: 192.168.4.30/27}, b: {hrun_address: 192.168.4.30/27}}}",
		"the group bastions has 2 hosts, but only one can": "bastions: {hosts: {a: {hrun_address: 192.168.4.30/27}, b: {hrun_address: 192.168.4.29/27}}}",
		"there is no secret store":                         strings.ReplaceAll(documents, "hapx-node01", "node"),
	} {
		p := busybox.Parameters{DHCP: busybox.DHCP{From: netip.MustParseAddr("192.168.4.2"), To: netip.MustParseAddr("192.168.4.3")}}
		if _, err := recipes.Build(recipestest.Inventory(t, text), nil, busybox.Recipe{Parameters: p}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
