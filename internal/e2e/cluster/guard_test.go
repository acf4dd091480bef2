//go:build lab && soak

package cluster_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

const (
	killCorosync = "pkill -KILL -x corosync"
	stopCluster  = "systemctl stop pacemaker corosync"
	startCluster = "systemctl start corosync pacemaker"

	// corosync cannot start without its key.
	loseKey, restoreKey = "mv /etc/corosync/authkey /root/", "mv /root/authkey /etc/corosync/"
)

// A node whose daemons fail keeps the VIP until it has rejoined, and for good if no
// other node has taken it.
func TestSoakGuard(t *testing.T) {
	c := &cluster{Lab: labtest.Prepare(t, "../../../examples/hapx.yaml")}
	c.Apply(t, all()...)
	for _, p := range []part{
		{"last node", c.lastNode},
		{"peer comes back", c.peerComesBack},
		{"peer in standby", c.peerInStandby},
		{"unsaved maintenance mode", c.unsavedMaintenance},
		{"frozen daemon", c.frozenDaemon},
		{"last node needs quorum", c.lastNodeNeedsQuorum},
	} {
		c.Eventually(t, first, "crm_mon -1 | grep -F 'Online: [ "+first+" "+second+" ]' && crm_resource --wait")
		c.active = c.holders()
		c.passive = other(c.active)
		if !t.Run(p.name, p.test) {
			t.Log(c.Try(t, c.active, "crm_mon -1rf; journalctl -u corosync -u pacemaker -u hrun-guard -n 150 --no-pager"))
			return
		}
	}
}

// servesThrough breaks a daemon of the active node, and expects the same haproxy to answer
// every request until the new daemons have settled.
func (c *cluster) servesThrough(t *testing.T, fault string) {
	t.Helper()
	before := strings.Fields(c.On(t, c.active, "pidof -s corosync; pgrep -n "+clustertest.ProxyProcesses))
	lost := c.lost(t, func() {
		c.On(t, c.active, fault)
		c.Eventually(t, c.active, "! kill -0 "+before[0]+" && pidof corosync")
		c.Eventually(t, c.active, `crmadmin --status "$(crm_node --name)" | grep -e S_IDLE -e S_NOT_DC`)
		c.Eventually(t, c.active, "crm_resource --wait && corosync-cmapctl -g runtime.config.totem.token")
	})
	if _, err := c.Try(t, c.active, "kill -0 "+before[1]); lost > 0 || err != nil || c.holders() != c.active {
		t.Fatalf("%s: %d requests were lost, %q has the VIP, and the old haproxy: %v", fault, lost, c.holders(), err)
	}
}

func (c *cluster) lastNode(t *testing.T) {
	c.On(t, c.passive, stopCluster)
	for _, fault := range []string{killCorosync, "pkill -STOP -x corosync"} {
		c.servesThrough(t, fault)
	}
	c.On(t, c.passive, startCluster)
}

func (c *cluster) peerComesBack(t *testing.T) {
	c.On(t, c.passive, stopCluster)
	if lost := c.lost(t, func() {
		c.On(t, c.active, loseKey+" && "+killCorosync)
		c.Eventually(t, c.active, "journalctl -u corosync --since -1min | grep -F authkey")
	}); lost > 0 {
		t.Errorf("%d requests were lost", lost)
	}
	c.On(t, c.passive, startCluster)
	c.Eventually(t, c.passive, "ip -o address show to "+vip+" | grep .")
	if out, _, code := c.Run(t, "apply", "hapx/verify"); code != 2 || !strings.Contains(out, "two nodes hold the VIP") {
		t.Errorf("verify exits %d, and does not report two holders:\n%s", code, out)
	}
	c.On(t, c.active, restoreKey)
	labtest.Await(t, 2*time.Minute, "one node has the VIP", func() (string, bool) {
		holders := c.holders()
		return holders, holders == first || holders == second
	})
}

func (c *cluster) peerInStandby(t *testing.T) {
	c.servesThrough(t, "crm_standby --node "+c.passive+" --update on && "+killCorosync)
	c.On(t, c.active, "crm_standby --node "+c.passive+" --delete")
}

// A read-only directory stands in for a full disk.
func (c *cluster) unsavedMaintenance(t *testing.T) {
	const cib = " /var/lib/pacemaker/cib"
	c.On(t, c.active, "mount --bind -o ro"+cib+cib)
	c.servesThrough(t, "crm_attribute --name maintenance-mode --update true && sleep 1 && "+killCorosync)
	c.On(t, c.active, "umount -l"+cib+" && crm_attribute --name maintenance-mode --delete")
}

// pacemakerd replaces the daemon, and nothing else is restarted.
func (c *cluster) frozenDaemon(t *testing.T) {
	const others = "pidof corosync pacemakerd; pgrep " + clustertest.ProxyProcesses
	before := c.On(t, c.active, others)
	lost := c.lost(t, func() {
		frozen := c.On(t, c.active, "pidof pacemaker-attrd && pkill -STOP -x pacemaker-attrd")
		c.Eventually(t, c.active, "pidof pacemaker-attrd && ! kill -0 "+frozen)
	})
	if now := c.On(t, c.active, others); lost > 0 || now != before {
		t.Errorf("%d requests were lost, and the processes %q have become %q", lost, before, now)
	}
}

func (c *cluster) lastNodeNeedsQuorum(t *testing.T) {
	c.On(t, c.active, "crm_attribute --name no-quorum-policy --update stop")
	c.On(t, c.passive, stopCluster)
	c.servesThrough(t, killCorosync)
}
