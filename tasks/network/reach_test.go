package network_test

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/hrun-dev/hrun/tasks/network"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// Check predicts whether the kernel accepts a route.
func TestCheckKnowsWhatTheKernelReaches(t *testing.T) {
	const prepare = link + ` && ip link set lo up && /usr/sbin/ip link add w0 type veth peer name w1 && ip addr add 172.16.0.1/24 dev w0 &&
ip route add 10.7.0.0/16 via 192.168.4.1 && ip route add default via 192.168.4.1 && ip -6 route add fd07::/64 via fd00::1`
	cases := []struct {
		to, via, device string
		refused         bool
	}{
		{"10.9.0.0/16", "192.168.4.1", "", false},
		{"10.9.1.0/24", "192.168.4.1", "v0", false},
		{"10.9.2.0/24", "192.168.4.2", "", false}, // the host's own
		{"10.9.3.0/24", "", "v1", false},
		{"10.8.0.0/16", "", "v9", true},
		{"10.8.0.0/16", "", "w0", true}, // which is down
		{"10.8.0.0/16", "172.16.0.2", "", true},
		{"10.8.0.0/16", "172.16.0.2", "w0", true},
		{"10.8.0.0/16", "192.168.4.1", "v1", true},
		{"10.8.0.0/16", "192.168.4.31", "", true}, // which is for all of the network
		{"10.8.0.0/16", "10.7.0.1", "", true},     // behind another gateway
		{"10.8.0.0/16", "203.0.113.1", "", true},  // behind the default one
		{"fd09::/64", "fd00::1", "", false},
		{"fd09:1::/64", "fe80::1", "v0", false},
		{"fd08::/64", "fd00::2", "", true}, // the host's own
		{"fd08::/64", "fd07::1", "", true},
		{"fd08::/64", "fd00::1", "v1", true},
	}
	var script sh.Script
	var want string
	for _, c := range cases {
		r := network.Route{To: netip.MustParsePrefix(c.to), Device: c.device}
		if c.via != "" {
			r.Via = netip.MustParseAddr(c.via)
		}
		change, err := r.Plan("routes\n")
		if err != nil || change.Empty() {
			t.Fatalf("%s: %+v, %v", r, change, err)
		}
		script += "check=planned apply=done\n" +
			sh.Subshell(change.Steps[0].Preview) + " >&2 || check=refused\n" +
			sh.Subshell(change.Script()) + " >&2 || apply=failed\n" +
			`echo "` + sh.Script(fmt.Sprint(c)) + ` $check $apply"` + "\n"
		if c.refused {
			want += fmt.Sprint(c, " refused failed\n")
		} else {
			want += fmt.Sprint(c, " planned done\n")
		}
	}
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		h.Isolate("-n")
		if r := h.Run(prepare + "\n" + script); r.Stdout != want {
			t.Errorf("%s: got\n%s, want\n%s\n%s", kind, r.Stdout, want, r.Stderr)
		}
	}
}
