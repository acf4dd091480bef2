package busybox_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/busybox"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestSeparateGateServesDHCPAndRoutes(t *testing.T) {
	address := netip.MustParseAddr
	play := recipestest.Build(t, recipestest.Inventory(t, documents), busybox.Recipe{Parameters: busybox.Parameters{
		Gate: "gate", Forward: true, NAT: []string{"wan"},
		Filter: busybox.Filter{Input: []string{}, Forward: []busybox.Direction{{From: "eth1", To: "wan"}}},
		Networks: []busybox.Network{{
			NIC: "eth1", Subnet: netip.MustParsePrefix("10.0.0.0/24"),
			DHCP: busybox.DHCP{From: address("10.0.0.2"), To: address("10.0.0.9"), Nameservers: []netip.Addr{address("10.0.0.53")}},
		}},
	}})
	files := map[string]string{}
	for _, stage := range play.Stages {
		for _, h := range stage.Hosts {
			for _, w := range h.Work {
				if f, ok := w.Task.(file.Content); ok {
					files[h.Name] += f.Body
				}
			}
		}
	}
	for _, line := range []string{
		"interface=eth1", "10.0.0.2,10.0.0.9,255.255.255.0", "option:dns-server,10.0.0.53",
		`oifname "wan" masquerade`, `iifname "eth1" oifname "wan" accept`, "tcp dport 22 accept",
	} {
		if !strings.Contains(files["gate"], line) || strings.Contains(files["busybox"], line) {
			t.Errorf("want %q on the gate, and only there", line)
		}
	}
}
