//go:build lab && soak

package cluster_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

const (
	killCorosync = "pkill -KILL -x corosync"
	stopCluster  = "systemctl stop pacemaker corosync"
	startCluster = "systemctl start corosync pacemaker"

	// corosync cannot start without its key.
	loseKey, restoreKey = "mv /etc/corosync/authkey /root/", "mv /root/authkey /etc/corosync/"
)

// A node whose daemons fail keeps the VIP exactly as long as no other node takes it.
func TestSoakGuard(t *testing.T) {
	c := &cluster{Lab: labtest.Prepare(t, "../../../examples/hapx.yaml")}
	c.Apply(t, all()...)
	for _, p := range []part{
		{"last node", c.lastNode},
		{"peer comes back", c.peerComesBack},
		{"peer in standby", c.peerInStandby},
		{"unsaved maintenance mode", c.unsavedMaintenance},
		{"past maintenance window", c.pastWindow},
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
	before := strings.Fields(c.On(t, c.active, "pidof -s pacemakerd; pidof -s haproxy"))
	lost := c.lost(t, func() {
		c.On(t, c.active, fault)
		c.Eventually(t, c.active, "! kill -0 "+before[0]+" && pidof pacemaker-controld")
		c.Eventually(t, c.active, "[ ! -e /run/hrun-guard.unmanaged ] && crm_resource --wait && corosync-cmapctl -g runtime.config.totem.token")
	})
	if _, err := c.Try(t, c.active, "kill -0 "+before[1]); lost > 0 || err != nil || c.holders() != c.active {
		t.Fatalf("%s: %d requests were lost, %q has the VIP, and the old haproxy: %v", fault, lost, c.holders(), err)
	}
}

// handsOver waits until only the passive node has the VIP, while the other's daemons stay down.
func (c *cluster) handsOver(t *testing.T) {
	t.Helper()
	var both time.Duration
	for start, last := time.Now(), time.Now(); c.holders() != c.passive; time.Sleep(20 * time.Millisecond) {
		if strings.Contains(c.holders(), " ") {
			both += time.Since(last)
		}
		if last = time.Now(); both > 30*time.Second || time.Since(start) > 2*time.Minute {
			t.Fatalf("the VIP is on %q, and was on both nodes for %v", c.holders(), both)
		}
	}
	t.Logf("two holders for %v", both)
	c.Eventually(t, c.active, "! pidof haproxy")
	c.Eventually(t, arbiter, "curl -fs -m 2 -u admin:admin http://"+vip+":32700/")
	c.On(t, c.active, restoreKey)
}

func (c *cluster) lastNode(t *testing.T) {
	c.On(t, c.passive, stopCluster)
	for _, fault := range []string{killCorosync, "pkill -STOP -x corosync", "pkill -STOP pacemaker-fence"} {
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
	c.handsOver(t)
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

func (c *cluster) pastWindow(t *testing.T) {
	c.On(t, c.active, `cibadmin --create --scope crm_config --xml-text '<cluster_property_set id="window" score="1">
<rule id="window-rule" score="INFINITY"><date_expression id="window-end" operation="lt" end="2024-01-01"/></rule>
<nvpair id="window-on" name="maintenance-mode" value="true"/></cluster_property_set>'`)
	c.lost(t, func() {
		c.On(t, c.active, loseKey+" && "+killCorosync)
		c.handsOver(t)
	})
	c.On(t, c.passive, `cibadmin --delete --xml-text '<cluster_property_set id="window"/>'`)
}

func (c *cluster) lastNodeNeedsQuorum(t *testing.T) {
	c.On(t, c.active, "crm_attribute --name no-quorum-policy --update stop")
	c.On(t, c.passive, stopCluster)
	c.servesThrough(t, killCorosync)
}
