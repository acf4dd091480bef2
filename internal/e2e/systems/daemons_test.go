//go:build lab && soak

package systems_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/recipes/vrrp/verify"
	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const agent = "OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=haproxy " + haproxy.AgentPath

// proxy forwards to its own stats page.
func proxy(bind string) haproxy.Proxy {
	return haproxy.Proxy{
		Bind: bind, ManagedBy: haproxy.Pacemaker,
		Servers:     []haproxy.Server{{Name: "stats", Address: "127.0.0.1:32700"}},
		Nameservers: []haproxy.Nameserver{{Name: "dns", Address: netip.MustParseAddrPort("127.0.0.1:53")}},
		Stats:       haproxy.Stats{User: "admin", Password: sh.NewSecret("secret")},
	}
}

// await repeats a script until it succeeds.
func (h host) await(script sh.Script) {
	h.t.Helper()
	labtest.Await(h.t, 3*time.Minute, "the script succeeds", func() (string, bool) {
		r := h.try(script)
		return r.Stdout + r.Stderr, r.Status == 0
	})
}

func serves(address string) sh.Script {
	return sh.Cmd("curl", "-fsS", "-o", "/dev/null", "-u", "admin:secret", "http://"+address+"/")
}

func testHAProxy(t *testing.T, h host) {
	handlers := h.play(proxy("*:6443")).Handlers
	reload := handlers[slices.IndexFunc(handlers, func(h *recipes.Handler) bool { return h.Name == haproxy.Reload })].Action.Do()
	h.run(agent + " start")
	h.await(serves("127.0.0.1:6443"))
	h.apply(verify.Answers("/run/haproxy/admin.sock"))

	h.play(proxy("*:6444"))
	h.run(reload)
	h.await(serves("127.0.0.1:6444"))

	h.play(proxy("192.0.2.99:6445")) // valid, but not an address of this host
	if r := h.try(reload); r.Status == 0 {
		t.Error("a reload that cannot bind has succeeded")
	}
	h.await(serves("127.0.0.1:6444"))
	h.run(agent + " stop && { " + agent + " monitor; [ $? = 7 ]; }")
}

// testCluster runs a cluster of one node.
func testCluster(t *testing.T, h host) {
	nodes := []string{"one"}
	h.play(proxy("*:6443"))
	h.play(corosync.Member{
		Cluster: "test", Key: sh.NewSecret(strings.Repeat("k", 256)),
		Nodes: []corosync.Node{{Name: "one", ID: 1, Address: netip.MustParseAddr("192.0.2.1")}},
	})
	h.run("mkdir -p /var/lib/corosync && corosync >/dev/null 2>&1 && setsid -f pacemakerd >/dev/null 2>&1")
	h.await(pacemaker.Formed(nodes, 0).Holds)

	c, err := pacemaker.Service{Nodes: nodes, Address: pacemaker.VirtualIP{Address: netip.MustParsePrefix("192.0.2.10/24"), NIC: "eth0"}}.Configuration()
	must(t, err)
	c.NeedsQuorum = true
	h.apply(c)
	h.await(pacemaker.Healthy(nodes, 0).Holds)
	h.await(serves("192.0.2.10:6443"))

	// Somebody else's deprecated constraint, and the new name of an option.
	h.run(`cibadmin --create --scope constraints --xml-text '<rsc_order id="old" score="INFINITY" first="virtual-ip-resource" then="haproxy-resource"/>' &&
crm_attribute --name fencing-enabled --update true`)
	c.ResourceDefaults["resource-stickiness"] = "7"
	h.apply(c)
	h.run(`[ "$(crm_attribute --name fencing-enabled --query --quiet)" = no ]`)

	for what, invalid := range map[string]cib.Configuration{
		"fencing without a device": {Properties: cib.Values{"stonith-enabled": "yes"}},
		"a dangling constraint":    {Absent: []string{"haproxy-resource"}},
	} {
		change, err := h.plan(invalid)
		must(t, err)
		if r := h.try(change.Script()); r.Status != 78 {
			t.Errorf("%s: %+v", what, r)
		}
	}

	h.apply(pacemaker.Standby{Node: "one"})
	h.await(pacemaker.Drained(0).Holds)
	h.apply(pacemaker.Standby{Node: "one", Off: true})
	h.await(serves("192.0.2.10:6443"))
}

// journal stands in for systemd, and has what keepalived really logs.
const journal = `printf '#!/bin/sh\n' >/usr/local/sbin/systemctl &&
printf '#!/bin/sh\ncut -c27- /tmp/keepalived.log\n' >/usr/local/sbin/journalctl && chmod +x /usr/local/sbin/*ctl`

func testKeepalived(t *testing.T, h host) {
	gateway := netip.MustParseAddr("192.0.2.254")
	h.run("[ -e /usr/bin/ping ] || ln /bin/ping /usr/bin") // unlike Debian 11's installer, mmdebstrap does not merge /usr
	h.play(keepalived.Router{
		Interface: "eth0", VIPs: []netip.Prefix{netip.MustParsePrefix("192.0.2.10/24")}, Auth: sh.NewSecret("password"),
		Scripts: []keepalived.Script{keepalived.Reaches(gateway)},
	})
	h.run(journal + " && setsid -f keepalived --dont-fork --log-console >/tmp/keepalived.log 2>&1")
	defer func() { t.Log(h.run("cat /tmp/keepalived.log")) }()
	h.await(`grep -E 'VRRP_Script\(gateway\) (failed|timed_out)' /tmp/keepalived.log`)
	h.refuses(verify.Fit("VI_1"), "the script gateway fails")
	h.run("kill -HUP $(cat /run/keepalived.pid)")
	h.await("sed -n '/Reloading/,$p' /tmp/keepalived.log | grep VRRP_Script")
	h.refuses(verify.Fit("VI_1"), "the script gateway fails")

	h.run("ip address add 192.0.2.254/32 dev lo")
	h.apply(vrrp.AnswersUser(gateway, "nobody"))
	h.await("ip address show eth0 | grep 192.0.2.10/")
	h.apply(verify.Fit("VI_1"))
}
