//go:build lab

package cluster_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/qdevice"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// expectConverged expects a second run to change nothing, and the cluster to be healthy.
func (c *cluster) expectConverged(t *testing.T) {
	t.Helper()
	events, code := c.Events(t, "hapx")
	if sum := labtest.Total(events); code != 0 || sum.Changed+sum.Failed+sum.Waiting > 0 {
		t.Errorf("a second run: exit %d, %+v", code, sum)
	}
	c.expectHealthy(t)
}

// expectHealthy expects hapx/verify to find nothing.
func (c *cluster) expectHealthy(t *testing.T) {
	t.Helper()
	if out, errs, code := c.Run(t, "apply", "hapx/verify"); code != 0 {
		t.Errorf("verify: exit %d\n%s%s", code, out, errs)
	}
}

// The half that has the address keeps it, whichever that is, and the other half
// knows that it has lost.
func (c *cluster) cut(t *testing.T) {
	if soak.Random(t).IntN(2) == 0 {
		c.move(t)
	}
	for range soak.Cases(1, 2) {
		holder := c.holders()
		w := c.watch(t)
		c.Cut(t, first, second)
		for node, peer := range map[string]string{first: "192.168.4.22", second: "192.168.4.21"} {
			c.On(t, node, "reaches() { timeout 2 bash -c \"</dev/tcp/$1/22\"; }; ! reaches "+peer+" && reaches 192.168.4.30")
		}
		c.Eventually(t, other(holder), "corosync-quorumtool -s | grep '^Quorate: *No'")
		c.On(t, holder, "corosync-quorumtool -s | grep '^Quorate: *Yes'")
		c.expectFindings(t, other(holder)+": quorum device: vote of the arbiter", "the cluster is split")
		c.expectRefusals(t, other(holder)+" sees only itself, without quorum", vip+" is on "+holder)
		c.Mend(t, first, second)
		c.Eventually(t, other(holder), "corosync-quorumtool -s | grep '^Quorate: *Yes'")
		c.Eventually(t, first, "crm_mon -1 | grep 'Online: . "+first+" "+second+" .'")
		w.stayed(t)
		c.move(t)
	}
	c.expectHealthy(t)
}

// move has the other node hold the address.
func (c *cluster) move(t *testing.T) {
	t.Helper()
	holder := c.holders()
	c.On(t, holder, "crm_standby -v on && crm_resource --wait --timeout 30 && crm_standby -D && crm_resource --wait --timeout 30")
	if now := c.holders(); now != other(holder) {
		t.Fatalf("the address did not move: %q", now)
	}
}

func (c *cluster) arbiterDown(t *testing.T) {
	w := c.watch(t)
	c.On(t, arbiter, "systemctl stop corosync-qnetd")
	time.Sleep(10 * time.Second)
	c.On(t, first, "corosync-quorumtool -s | grep '^Quorate: *Yes'")
	c.expectFindings(t, "busybox: arbiter: nodes at the arbiter: corosync-qnetd does not answer", "busybox: arbiter: unit corosync-qnetd", first+": quorum device: vote of the arbiter: the arbiter at 192.168.4.30:5403 does not vote")
	c.On(t, arbiter, "systemctl start corosync-qnetd")
	for _, m := range []string{first, second} {
		c.Eventually(t, m, "corosync-quorumtool -s | grep 'A,V,.*(local)'")
	}
	w.stayed(t)
	c.expectHealthy(t)
}

// expiryDates returns those of the certificates on all three machines.
func (c *cluster) expiryDates(t *testing.T) string {
	t.Helper()
	look := func(m, db, nick string) string {
		return c.On(t, m, "certutil -L -d sql:"+db+" -n '"+nick+"' | grep 'Not After'")
	}
	const node = "/etc/corosync/qdevice/net/nssdb"
	return look(arbiter, "/etc/corosync/qnetd/nssdb", "QNetd Cert") + look(first, node, "Cluster Cert") + look(second, node, "Cluster Cert")
}

func (c *cluster) renewed(t *testing.T) {
	was := c.expiryDates(t)
	c.Edit(t, arbiterLine, arbiterLine+"      device: {valid: 100h}\n")
	w := c.watch(t)
	c.Apply(t, "hapx")
	w.stayed(t)
	if now := c.expiryDates(t); now == was {
		t.Errorf("the certificates are the old ones: %s", was)
	}
	c.expectConverged(t)
}

// A new secret makes a new CA, which no machine trusts yet.
func (c *cluster) replaced(t *testing.T) {
	if err := os.Remove(filepath.Join(c.Dir, ".hrun/secrets", qdevice.AuthoritySecret)); err != nil {
		t.Fatal(err)
	}
	c.expectFindings(t, "busybox: arbiter: certificates in /etc/corosync/qnetd/nssdb")
	w := c.watch(t)
	c.Apply(t, "hapx")
	w.stayed(t)
	c.expectConverged(t)
}

func (c *cluster) wrongCertificate(t *testing.T) {
	const db = "/etc/corosync/qdevice/net/nssdb"
	c.On(t, second, "cd "+db+" && certutil -L -d sql:. -n 'Cluster Cert' -a >/root/c && certutil -F -d sql:. -f pwdfile.txt -n 'Cluster Cert' && certutil -A -d sql:. -f pwdfile.txt -n 'Cluster Cert' -t ,, -a -i /root/c && systemctl restart corosync-qdevice || :")
	c.expectFindings(t, second+": quorum device: certificates in "+db, second+": quorum device: vote of the arbiter", "busybox: arbiter: nodes at the arbiter: only 1 of 2")
	if out, _, code := c.Run(t, "apply", "hapx", "--check", "--diff"); code != 0 || !strings.Contains(out, "its key is missing") {
		t.Errorf("check: exit %d\n%s", code, out)
	}
	w := c.watch(t)
	c.Apply(t, "hapx")
	w.stayed(t)
	c.expectConverged(t)
}

// A cluster that runs goes on without the arbiter, of which nothing is left on the
// nodes.
func (c *cluster) switchedOff(t *testing.T) {
	w := c.watch(t)
	c.Edit(t, arbiterLine, "")
	c.Apply(t, "hapx")
	w.stayed(t)
	c.expectConverged(t)
	for _, m := range []string{first, second} {
		c.On(t, m, "! systemctl is-active -q corosync-qdevice && ! systemctl is-enabled -q corosync-qdevice && ! [ -e /etc/corosync/qdevice ] && ! grep -q device /etc/corosync/corosync.conf")
		c.On(t, m, "corosync-quorumtool -s | grep '^Flags:.*2Node'")
	}
}

func (c *cluster) switchedOn(t *testing.T) {
	w := c.watch(t)
	c.Edit(t, "      cluster: haproxy-cluster\n", "      cluster: haproxy-cluster\n"+arbiterLine)
	c.Apply(t, "hapx")
	w.stayed(t)
	c.expectConverged(t)
}

// failsOverWithArbiter leaves the cluster without one, as it was.
func (c *cluster) failsOverWithArbiter(t *testing.T) {
	c.switchedOn(t)
	c.failsOver(t)
	c.switchedOff(t)
}
