package preflight_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/segmenttest"
	"github.com/hrun-dev/hrun/recipes/preflight"
)

func TestLayoutForeignVIP(t *testing.T) {
	i := preflight.Interface{Name: "eth1", Foreign: []netip.Prefix{netip.MustParsePrefix("10.0.0.5/24")}, Anywhere: netip.MustParseAddr("192.0.2.1")}
	for addresses, want := range map[string]string{
		"eth0 192.0.2.1/24\n":                   "<nil>",
		"eth0 192.0.2.1/24\neth0 10.0.0.5/24\n": "<nil>", // the VIP is about to move
		"eth0 192.0.2.1/24\neth1 10.0.0.1/24\n": "<nil>",
		"eth0 192.0.2.1/24\neth0 10.0.0.1/24\n": "is on the interface eth0, not on eth1",
		"eth0 192.0.2.2/24\n":                   "no interface has the host's hrun_address 192.0.2.1",
	} {
		if _, err := i.Plan("lo\neth0\neth1\n" + addresses); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v, want %s", addresses, err, want)
		}
	}
}

func TestLayoutUnclaimedWithoutAnAddress(t *testing.T) {
	_, ns := segmenttest.New(t, 2)
	ns[0].Run("ip -4 addr flush dev eno1")
	h := ns[0].Host("dash", nil)
	for address, want := range map[string]string{"192.0.2.2": "answers ", "192.0.2.3": "free\n"} {
		r := h.Run(preflight.Unclaimed{Address: netip.MustParseAddr(address), Interface: "eno1", Unrouted: true}.Probe())
		if r.Status != 0 || !strings.HasPrefix(r.Stdout, want) {
			t.Errorf("%s: %+v, want %q", address, r, want)
		}
	}
}
