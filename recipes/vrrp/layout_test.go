package vrrp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
)

// buildWeb builds the instance web, next to an unnamed cluster.
func buildWeb(t *testing.T, parameters string) (*recipes.Play, error) {
	t.Helper()
	inv := recipestest.Inventory(t, `all:
  children:
    web: {hosts: {lb1: {hrun_address: 192.168.1.9/24}, lb2: {hrun_address: 192.168.1.10/24, vrrp_interface: eno2}}}
  vars: {vrrp: {}, vrrp_web: {auth: abc, `+parameters+`}}`)
	r := vrrp.Recipe{}.WithDefaults()
	r.SetInstance("web")
	if err := inv.Parameters(r.Variable(), &r); err != nil {
		t.Fatal(err)
	}
	return recipes.Build(inv, nil, r)
}

const webVIP = "vip: 192.168.1.50/24, router: {router_id: 51}, "

func TestLayoutRefusals(t *testing.T) {
	for parameters, want := range map[string]string{
		"router: {router_id: 9}":                   "vip is not set",
		"vip: 192.168.1.50/24":                     "router.router_id is not set",
		webVIP + "addresses: [{vip: 10.0.0.5/24}]": "add its network to vip_networks",
		webVIP + "addresses: [{vip: 10.0.0.255/24}], vip_networks: [10.0.0.0/24]": "broadcast address",
		webVIP + "addresses: [{vip: 192.168.1.3/24}]":                             "the server pc3 is at the VIP itself",
		webVIP + "addresses: [{vip: 192.168.1.51/24, nic: a b}]":                  `"a b" is not the name of an interface`,
	} {
		if _, err := buildWeb(t, parameters); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", parameters, err, want)
		}
	}
}

func TestLayoutFiles(t *testing.T) {
	for parameters, wants := range map[string][]string{
		`peer_nic: eth0, addresses: [{vip: "fd00::5/64"}], vip_networks: ["fd00::/64"]`: {
			"interface eth0\n", "192.168.1.50/24 dev eno2\n", "virtual_ipaddress_excluded", "fd00::5/64 dev eno2\n", "bind [::]:6443\n",
			"web: vrrp also uses the router id 51",
		},
		`proxy: {config: "listen web\n  bind 192.168.1.50:443\n  server a 192.168.1.1:80\n"}`: {
			"net.ipv4.ip_nonlocal_bind", "port=443 listens=\n", `"192.168.1.50:443"`,
		},
	} {
		p, err := buildWeb(t, webVIP+parameters)
		if err != nil {
			t.Fatal(err)
		}
		got := recipestest.Simulate(t, p).Check() + strings.Join(p.Warnings, "\n")
		for _, want := range wants {
			if !strings.Contains(got, want) {
				t.Errorf("%s: %q is missing", parameters, want)
			}
		}
	}
}

func TestLayoutRunFailsWithoutExactlyOneHolder(t *testing.T) {
	const holds, idle = "0\neno1 192.168.1.50/24\n", "0\n\n"
	p, err := buildWeb(t, webVIP)
	if err != nil {
		t.Fatal(err)
	}
	work := p.Stages[len(p.Stages)-2].Hosts[0].Work
	one := work[len(work)-1].Task.(recipes.Deferred)
	for want, printed := range map[string][2]string{"<nil>": {idle, holds}, "no node holds": {idle, idle}, "2 nodes hold": {holds, holds}} {
		made, err := one.Make([]recipes.Answer{{Host: "lb1", Printed: printed[0]}, {Host: "lb2", Printed: printed[1]}})
		if err == nil {
			_, err = made.Task.Plan("")
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
