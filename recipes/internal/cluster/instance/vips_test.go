package instance_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const hosts = `all:
  children:
    hapx: {hosts: {a: {hrun_address: 192.168.4.21/27}, b: {hrun_address: 192.168.4.22/27}}}
    edge: {hosts: {c: {hrun_address: 192.168.4.23/27}, d: {hrun_address: 192.168.4.24/27}}, vars: {%s}}
    others: {hosts: {e: {hrun_address: 192.168.4.30/27, ansible_host: 192.168.4.29}}}
    astride: {hosts: {b: {}, c: {}}}
    wider: {hosts: {a: {}, b: {}, c: {}}}
  vars: {%s}
`

func TestCheckVIPs(t *testing.T) {
	key, vip := sh.NewSecret(strings.Repeat("k", 128)), netip.MustParsePrefix
	main := hapx.Recipe{AuthKey: key}
	edge := hapx.Recipe{Instance: "edge", AuthKey: key, VIP: vip("192.168.4.20/28")}
	on := func(group string) vrrp.Recipe {
		return vrrp.Recipe{Group: group, Auth: sh.NewSecret("abc"), VIP: vip("192.168.4.20/27")}
	}
	router := on("edge")
	for _, c := range []struct {
		group, all string
		recipes    []recipes.Recipe
		want       string
	}{
		{"", "hapx_edge: {vip: 192.168.4.20/28}", []recipes.Recipe{main}, "192.168.4.20 is also a VIP of hapx_edge"},
		{"hapx_edge: {vip: 192.168.4.20/27}", "", []recipes.Recipe{main}, "a VIP of hapx_edge"},
		{"", `x: 192.168.4.20, hapx_edge: {vip: "{{ x }}/27"}`, []recipes.Recipe{main}, "a VIP of hapx_edge"},
		{"", "vrrp_edge: {vip: 192.168.4.9/27, addresses: [{vip: 192.168.4.20/32}]}", []recipes.Recipe{main}, "a VIP of vrrp_edge"},
		{"", "vrrp: {group: edge, vip: 192.168.4.20/27}", []recipes.Recipe{main}, "a VIP of vrrp"},
		{"", "", []recipes.Recipe{edge}, "a VIP of hapx"},
		{"", "", []recipes.Recipe{router}, "a VIP of hapx"},
		{"", "hapx: {vip: 192.168.4.9/27}", []recipes.Recipe{main, edge}, "a VIP of the cluster of a"},
		{"", "", []recipes.Recipe{hapx.Recipe{AuthKey: key, VIP: vip("192.168.4.30/27")}}, "the address of host e"},
		{"", "", []recipes.Recipe{hapx.Recipe{AuthKey: key, VIP: vip("192.168.4.29/27")}}, "the ansible_host of host e"},
		{"", "hapx: {corosync: {links: [{addresses: {b: 192.168.4.20}}]}}", []recipes.Recipe{main}, "host b in hapx.corosync.links"},
		{"", "hapx: {vip: 192.168.4.9/27, corosync: {links: [{addresses: {b: 192.168.4.20}}]}}", []recipes.Recipe{router}, "corosync.links"},
		{"", "vrrp: {group: astride, vip: 192.168.4.20/27}", []recipes.Recipe{main}, "host b is also a node of vrrp"},
		{"", "", []recipes.Recipe{on("astride")}, "host b is also a node of hapx"},
		{"", "", []recipes.Recipe{main, on("hapx")}, "host a is also a node of another cluster in this run"},
		{"", "", []recipes.Recipe{on("hapx"), main}, "host a is also a node of another cluster in this run"},
		{"", "", []recipes.Recipe{on("wider")}, ""},
		{"", "hapx: {vip: 192.168.4.9/27}", []recipes.Recipe{edge, edge}, ""},
		{"", "vrrp: {group: hapx, vip: 192.168.4.20/27}", []recipes.Recipe{main}, ""}, // alternatives
		{"", "hapx_gone: {vip: 192.168.4.20/27}", []recipes.Recipe{main}, ""},
		{"vrrp_priority: 5", "hapx_edge: {vip: 192.168.4.9/27}", []recipes.Recipe{main}, ""},
	} {
		_, err := recipes.Build(recipestest.Inventory(t, fmt.Sprintf(hosts, c.group, c.all)), nil, c.recipes...)
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s%s: %v, want %q", c.group, c.all, err, c.want)
		}
	}
}
