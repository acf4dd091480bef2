//go:build lab

// Package cluster_test tries what is promised of a cluster of two nodes, with an
// arbiter and without one: that faults are named, that the service fails over, and that
// the nodes survive a cut link.
package cluster_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

const (
	first, second = "hapx-node01", "hapx-node02"
	arbiter       = "busybox"
	vip           = "192.168.4.20"
)

// arbiterLine is the inventory's line that names the arbiter.
const arbiterLine = "      arbiter: busybox\n"

// cluster is the lab of these tests.
type cluster struct {
	*labtest.Lab
	active, passive string // nodes; see elect
}

// part is a test of the cluster. It finds it healthy, and leaves it so.
type part struct {
	name string
	test func(*testing.T)
}

// One cluster goes through all parts, in this order.
//
// The servers behind the proxy are on the bastion, which alone knows their names.
// An address that no name server confirms is used for two seconds.
func TestLabCluster(t *testing.T) {
	c := &cluster{Lab: labtest.Prepare(t, "../../../examples/hapx.yaml",
		"      cluster: haproxy-cluster\n", "      cluster: haproxy-cluster\n"+arbiterLine,
		"{user: admin, password: admin}", "{user: admin, password: admin}\n        resolver: {hold_valid: 1s, hold_failed: 2s}")}
	withArbiter := []part{
		{"link cut", c.cut}, {"arbiter away", c.arbiterDown},
		{"certificates renewed", c.renewed}, {"another CA", c.replaced}, {"wrong certificate", c.wrongCertificate},
	}
	without := slices.Concat(
		[]part{{"names", c.names}},
		c.faults(),
		[]part{
			{"no quorum", c.noQuorum}, {"unreachable", c.unreachable}, {"split", c.split},
			{"broken haproxy.cfg", func(t *testing.T) { c.givenUp(t, first, second) }},
			{"failover checked", c.check}, {"failover too slow", c.tooSlow}, {"node in standby", c.standby},
		},
		c.interrupted(),
		[]part{{"failover", c.failsOver}, {"failover with an arbiter", c.failsOverWithArbiter}},
	)
	parts := slices.Concat(
		[]part{{"brought up", c.broughtUp}},
		soak.Subset(t, 1, withArbiter...),
		[]part{{"without the arbiter", c.switchedOff}, {"healthy", c.healthy}},
		soak.Subset(t, 2, without...),
		[]part{{"converged", c.expectConverged}, {"removed", c.removed}},
	)
	for i, p := range parts {
		if !t.Run(p.name, p.test) {
			for _, rest := range parts[i+1:] {
				t.Logf("not tried: %s", rest.name)
			}
			for _, m := range []string{first, second, arbiter} {
				t.Log(c.Try(t, m, "corosync-quorumtool -s; crm_mon -1; corosync-qdevice-tool -sv; corosync-qnetd-tool -lv; journalctl -u corosync-qdevice -u corosync-qnetd -n 20 --no-pager"))
			}
			return
		}
	}
}
