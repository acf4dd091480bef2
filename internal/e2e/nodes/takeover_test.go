//go:build soak

package nodes_test

import (
	_ "embed"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

//go:embed testdata/by-hand.sh
var byHand string

const resourcesByHand = `crm --force configure <<'END'
property stonith-enabled=no no-quorum-policy=ignore
rsc_defaults resource-stickiness=100
primitive virtual-ip-resource ocf:heartbeat:IPaddr2 params ip=192.168.4.20 broadcast=192.168.4.31 nic=enp0s3.41 cidr_netmask=27 meta migration-threshold=2 op monitor interval=20 timeout=60 on-fail=restart
primitive haproxy-resource ocf:heartbeat:haproxy op monitor interval=20 timeout=60 on-fail=restart
primitive foreign ocf:heartbeat:IPaddr2 params ip=192.168.4.18 nic=enp0s3.41 cidr_netmask=27
colocation loc inf: virtual-ip-resource haproxy-resource
order ord Mandatory: virtual-ip-resource haproxy-resource
commit
END
crm_resource --wait`

// takeover applies hapx to a cluster that was set up by hand.
func (l trial) takeover(t *testing.T) {
	for _, n := range first(2) {
		l.On(t, n, "sh -c "+sh.Quote(byHand)+" >/run/by-hand.log 2>&1 </dev/null &") // outlasts the timeout of On
	}
	for _, n := range first(2) {
		labtest.Await(t, 10*time.Minute, n+" is set up", func() (string, bool) {
			out, err := l.Try(t, n, "test -e /run/by-hand.done || { sleep 5; tail /run/by-hand.log; false; }")
			return out, err == nil
		})
	}
	l.Eventually(t, name(1), "crm_mon -1 | grep 'Online: . hapx-node01 hapx-node02 '")
	l.On(t, name(1), resourcesByHand)

	l.nodes(t, first(2), "pacemaker: {address: {id: other}}")
	l.announces(t, 2, "to adopt it, set pacemaker.address.id to virtual-ip-resource")
	l.nodes(t, first(2), `pacemaker: {proxy: {agent: "systemd:haproxy"}}`)
	l.announces(t, 0, "pacemaker restarts haproxy-resource with new settings")
	l.nodes(t, first(2))
	l.announces(t, 0, "corosync restarts in maintenance mode")
	l.lossless(t, "takeover")
	l.managed(t, 2)
	l.Eventually(t, l.active(t, name(1)), "! pgrep -f '^haproxy -D'") // the one that the old agent has started
	for _, n := range first(2) {
		for _, file := range []string{"/etc/corosync/authkey", "/etc/corosync/corosync.conf", "/etc/haproxy/haproxy.cfg", "/usr/lib/ocf/resource.d/heartbeat/haproxy"} {
			l.On(t, n, "grep -q 'made by hand' "+file+".~1~")
		}
	}
	l.On(t, name(1), "crm_resource --resource foreign --locate | grep 'running on'")
}
