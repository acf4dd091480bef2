package guard

import (
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/segmenttest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The node asks real neighbors, and has a second interface on the same link.
func TestYieldsOnlyToAnotherMachine(t *testing.T) {
	for _, prefix := range []string{"192.0.2.9/24", "198.51.100.9/32", "2001:db8::9/64"} {
		t.Run(prefix, func(t *testing.T) {
			t.Parallel()
			bridge, nodes := segmenttest.New(t, 2)
			node, peer := nodes[0], nodes[1]
			bridge.Run("ip link add second type veth peer name eno2 netns " + strconv.Itoa(node.PID) + " && ip link set second master br0 up")
			node.Run("ip link set eno2 up")
			vip, _, _ := strings.Cut(prefix, "/")
			add := "ip address add " + prefix + " dev eno1"
			if strings.Contains(vip, ":") {
				add += " nodad\nuntil ip -6 address show dev eno1 scope link -tentative | grep -q fe80; do sleep 0.1; done"
			}
			yield := "set +e; vips=" + vip + " cib=/dev/null handover=20\nstop_proxy() { echo stopped; }\n" +
				"holder() { perl -e " + sh.Quote(holder) + ` "$@"; }` + "\n" + vips
			node.Run(add + "\nip address add " + vip + " dev lo") // where it cannot ask
			if out := node.Run(yield + "yield"); out != "" || !node.Holds(vip) {
				t.Fatalf("the only holder has released the VIP, or failed to ask: %s", out)
			}
			node.Run("ip address del " + vip + " dev lo")
			peer.Run(add)
			mac := strings.Fields(peer.Run("ip -brief link show eno1"))[2]
			want := "releasing " + prefix + ": its new holder is " + mac + "\nstopped\n"
			if out := node.Run(yield + "hand_over"); out != want || node.Holds(vip) || !peer.Holds(vip) {
				t.Errorf("printed %q, want %q", out, want)
			}
		})
	}
}
