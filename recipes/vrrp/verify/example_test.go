package verify_test

import (
	"fmt"
	"net/netip"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/recipes/vrrp/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// node returns a host of the group vrrp that is reached through a bastion.
func node(name, address string) inventory.Host {
	return inventory.Host{
		Name: name, Groups: []string{"vrrp"}, Address: netip.MustParsePrefix(address),
		Connection: inventory.Connection{Via: []string{"busybox"}},
	}
}

func Example() {
	inv, err := inventory.New(inventory.Host{Name: "busybox"}, node("lb1", "192.168.1.9/24"), node("lb2", "192.168.1.10/24"))
	if err != nil {
		fmt.Println(err)
		return
	}
	recipe := verify.Recipe{Recipe: vrrp.Recipe{Auth: sh.NewSecret("42"), Gateway: netip.MustParseAddr("192.168.1.1")}}
	play, err := recipes.Build(inv, nil, recipe)
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, stage := range play.Stages {
		fmt.Printf("--- %s of %s, changes nothing: %v\n", stage.Name, stage.Hosts[0].Name, stage.ReadOnly())
		if stage.Name != "nodes" { // those of vrrp
			fmt.Print(recipestest.Outline(stage.Hosts[0]))
		}
	}
	// Output:
	// --- availability of localhost, changes nothing: true
	// service availability
	// --- preflight of lb1, changes nothing: true
	// pacemaker does not manage the nodes
	// expect that the gateway 192.168.1.1 answers
	// interface eno1
	// address 192.168.1.100 is not a stranger's
	// the clock is right
	// all nodes can take part in the change
	// addresses and ports of haproxy
	// all packages are available
	// --- nodes of lb1, changes nothing: true
	// --- proxy of lb1, changes nothing: true
	// reload of haproxy
	// --- agreement of lb1, changes nothing: true
	// all routers run with the same settings
	// --- election of lb1, changes nothing: true
	// the router takes part in elections
	// --- preferred router of lb1, changes nothing: true
	// wait until 192.168.1.100 is back
	// --- former VIPs of lb1, changes nothing: true
	// no former VIP is left
	// --- machines of lb1, changes nothing: true
	// the interfaces of the VIPs are up
	// room on the file systems
	// keepalived takes part
	// systemd watches keepalived
	// haproxy accepts its configuration
	// haproxy answers
	// duplicate haproxy instances
	// servers of k8s-masters
	// expect that the gateway 192.168.1.1 answers
	// --- router of localhost, changes nothing: true
	// exactly one node holds 192.168.1.100
	// the nodes' clocks are together
	// --- service of busybox, changes nothing: true
	// expect that port 6443 of 192.168.1.100 is open
	// passive nodes admit clients of 192.168.1.100
	// expect that port 6443 of 192.168.1.9 is open
	// expect that port 6443 of 192.168.1.10 is open
}
