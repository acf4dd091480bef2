package keepalived

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestWeightedInterfaces(t *testing.T) {
	address := netip.MustParsePrefix
	r := Router{Interface: "eth0", VIPs: []netip.Prefix{address("192.0.2.9/24")}, ExtraWeight: -2,
		Extra: []vip.Address{{VIP: address("192.0.2.8/24"), NIC: "eth0"}, {VIP: address("2001:db8::9/64"), NIC: "eth1"}}}
	text, err := r.Text("a")
	for _, want := range []string{"192.0.2.8/24 dev eth0\n", "/64 dev eth1 no_track\n", "{\n    eth1 weight -2\n  }", "vips-complete 192.0.2.9 eth1=2001:db8::9\""} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing: %v\n%s", want, err, text)
		}
	}
}

func TestCompleteScript(t *testing.T) {
	const main, extra = " 192.0.2.9/24", " 2001:db8::9/64"
	for name, c := range map[string]struct {
		addresses, state, disabled string
		status                     int
	}{
		"complete":  {main + extra, "up", "0", 0},
		"backup":    {"", "up", "0", 0},
		"link down": {main, "down", "0", 0},
		"no IPv6":   {main, "up", "1", 0},
		"vanished":  {main, "up", "0", 1},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"ip": "echo " + sh.Quote(c.addresses)})
		taskstest.Files(map[string]string{"/eth1/operstate": c.state + "\n", "/eth1/disable_ipv6": c.disabled + "\n"})(t, h.Root)
		script := strings.NewReplacer("/sys/class/net", h.Root, "/proc/sys/net/ipv6/conf", h.Root).Replace(complete)
		if r := h.Run(sh.Script("set -- 192.0.2.9 eth1=2001:db8::9\n" + script)); r.Status != c.status {
			t.Errorf("%s: %+v, want status %d", name, r, c.status)
		}
	}
}
