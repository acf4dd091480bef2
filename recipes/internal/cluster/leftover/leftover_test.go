package leftover_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/leftover"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func primitive(id, ip, bits, nic string) string {
	return fmt.Sprintf(`<primitive id=%q class="ocf" provider="heartbeat" type="IPaddr2">
  <nvpair id="a" name="cidr_netmask" value=%q/>
  <nvpair id="b" name="ip" value=%q/>
  <nvpair id="c" name="nic" value=%q/>
</primitive>
`, id, bits, ip, nic)
}

func router(vips, extra string) string {
	return "# Written by hrun; changes are lost.\nvrrp_instance VI_1 {\n  interface eth0\n  virtual_ipaddress {\n    " + vips + "\n  }\n  virtual_ipaddress_excluded {\n    " + extra + "\n  }\n}\n"
}

// The node keeps its own address (.1), today's VIP (.9), one that is still configured
// (.6), and those of a foreign resource (.5), of the network configuration (.4) and of
// nobody known (.3).
func TestGone(t *testing.T) {
	const cib, conf = "/var/lib/pacemaker/cib/", "/etc/keepalived/keepalived.conf"
	live := primitive("main", "192.0.2.9", "24", "eth0") + primitive("hrun-vip-6", "192.0.2.6", "24", "eth0") + primitive("theirs", "192.0.2.5", "24", "eth0")
	files := map[string]string{
		"/etc/network/interfaces": "address 192.0.2.4/24\n",

		cib + "cib-1.raw": primitive("main", "192.0.2.8", "24", "eth0") + primitive("hrun-vip-a", "2001:db8::9", "64", "eth1") + primitive("other", "192.0.2.3", "24", "eth0"),
		cib + "cib-2.raw": primitive("main", "192.0.2.9", "25", "eth0") + primitive("hrun-vip-1", "192.0.2.1", "24", "eth0"),
		cib + "cib-3.raw": primitive("main", "192.0.2.5", "24", "eth0") + primitive("hrun-vip-4", "192.0.2.4", "24", "eth0"),
		cib + "cib.xml":   live,

		conf + ".~1~": strings.TrimPrefix(router("192.0.2.3/24", "192.0.2.5/24"), "# Written by hrun"),
		conf + ".~2~": router("192.0.2.8/24", "2001:db8::9/64 dev eth1 no_track"),
		conf + ".~3~": router("192.0.2.9/25", "192.0.2.4/24 dev eth0\n    192.0.2.6/24 dev eth0"),
		conf:          router("192.0.2.9/24", "192.0.2.6/24 dev eth0"),
	}
	for name, c := range map[string]struct {
		history        sh.Script
		cibadmin, left string
	}{
		"pacemaker":         {leftover.Pacemaker("hrun-vip-", "main"), "printf %s " + sh.Quote(live), "1 3 4 5 6 9"},
		"stopped pacemaker": {leftover.Pacemaker("hrun-vip-", "main"), "exit 102", "1 3 4 5 6 9"},
		"keepalived":        {leftover.Keepalived(false), "", "1 3 4 5 6 9"},
		"leaving router":    {leftover.Keepalived(true), "", "1 3 4 5 9"},
	} {
		for _, shell := range []string{"dash", "ash"} {
			h := taskstest.NewHost(t, shell, map[string]string{"cibadmin": c.cibadmin})
			h.Isolate("-n")
			taskstest.Files(files)(t, h.Root)
			run := func(script sh.Script) string {
				t.Helper()
				r := h.Run(sh.Script(strings.NewReplacer("/etc/", h.Root+"/etc/", "/var/lib/", h.Root+"/var/lib/").Replace(string(script))))
				if err := r.Err(); err != nil {
					t.Fatalf("%s, %s: %v", name, shell, err)
				}
				return r.Stdout
			}
			// The former VIP is the primary address of its subnet.
			run(`set -e; ip link add eth0 type veth peer name eth1; echo 0 >/proc/sys/net/ipv4/conf/all/promote_secondaries; echo 0 >/proc/sys/net/ipv4/conf/eth0/promote_secondaries
for a in 8/24 1/24 3/24 4/24 5/24 6/24 9/24 9/25; do ip addr add 192.0.2.$a dev eth0; done; ip addr add 2001:db8::9/64 dev eth1`)
			task := leftover.Gone{VIPs: []vip.Address{{VIP: netip.MustParsePrefix("192.0.2.9/24"), NIC: "eth0"}}, Own: netip.MustParseAddr("192.0.2.1"), History: c.history}
			change, err := task.Plan(run(task.Probe()))
			if err != nil {
				t.Fatal(err)
			}
			run(change.Script())
			run(change.Script()) // as if the daemon had been faster
			left := run(`ip -o addr show | awk '{ print $4 }' | sed 's|192.0.2.\(.*\)/24|\1|' | sort | xargs`)
			if again := run(task.Probe()); left != c.left+"\n" || again != "" {
				t.Errorf("%s, %s: %q is left, want %q; the probe prints %q", name, shell, left, c.left, again)
			}
		}
	}
}
