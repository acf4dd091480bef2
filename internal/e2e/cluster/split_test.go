//go:build lab && soak

package cluster_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

const third, extraVIP = "hapx-node03", "192.168.4.19"

// Three nodes with two VIPs are split, broken and repaired.
func TestSoakSplitsAndRepairs(t *testing.T) {
	c := &cluster{Lab: labtest.Prepare(t, "../../../examples/hapx.yaml",
		"192.168.4.22/27\n", "192.168.4.22/27\n        "+third+":\n          hrun_address: 192.168.4.23/27\n",
		"      cluster: haproxy-cluster\n", "      cluster: haproxy-cluster\n      addresses: [{vip: "+extraVIP+"/27}]\n")}
	c.Apply(t, all()...)
	c.splitsAndRepairs(t)
}

func (c *cluster) splitsAndRepairs(t *testing.T) {
	for _, p := range []part{
		{"serves at once", c.expectHealthy},
		{"active node cut off", c.activeCutOff},
		{"wrong key", c.wrongKey},
		{"broken haproxy.cfg", c.brokenEverywhere},
		{"passive node banned", c.passiveBanned},
		{"pacemaker is mistaken", c.mistaken},
		{"cannot start", c.cannotStart},
		{"failover and upgrade", c.maintained},
		{"two nodes", c.shrunkAndSplit},
	} {
		if !t.Run(p.name, p.test) {
			t.Log(c.Try(t, first, "corosync-quorumtool -s; crm_mon -1rf"))
			return
		}
	}
}

// roles returns the active node of three, and the others.
func (c *cluster) roles(t *testing.T) (active string, passive []string) {
	t.Helper()
	active = strings.TrimSpace(c.On(t, first, "crm_resource --wait && crm_resource --quiet --locate --resource haproxy-resource"))
	return active, slices.DeleteFunc([]string{first, second, third}, func(n string) bool { return n == active })
}

// lost returns how many requests fail while f runs.
func (c *cluster) lost(t *testing.T, f func()) int {
	t.Helper()
	clients := c.Watch(t, arbiter, "http://admin:admin@"+vip+":32700/", 5*time.Second)
	f()
	seen := clients.End(t)
	t.Logf("clients: %+v", seen)
	return seen.Lost
}

const served = "curl -fsk -m 5 https://" + vip + ":6443/healthz && curl -fsk -m 5 https://" + extraVIP + ":6443/healthz"

func (c *cluster) activeCutOff(t *testing.T) {
	active, passive := c.roles(t)
	c.lost(t, func() {
		c.Cut(t, active, passive[0])
		c.Cut(t, active, passive[1])
		c.Eventually(t, active, "! ip -o address | grep -F "+vip)
		c.Eventually(t, arbiter, served)
	})
	if c.lost(t, func() {
		c.expectRefusals(t, active+" sees only itself, without quorum", strings.Join(passive, ", ")+" see each other, with quorum", extraVIP+" is on hapx-")
	}) > 0 {
		t.Error("requests were lost")
	}
	c.Mend(t, first, second, third)
	c.await(t, 0)
}

func (c *cluster) wrongKey(t *testing.T) {
	_, passive := c.roles(t)
	c.On(t, passive[0], "head -c 256 /dev/urandom >/etc/corosync/authkey && systemctl restart corosync")
	c.expectFindings(t, "the cluster is split", "file /etc/corosync/authkey")
	if c.lost(t, func() { c.Apply(t, "hapx") }) > 0 {
		t.Error("requests were lost")
	}
	c.expectConverged(t)
}

func (c *cluster) brokenEverywhere(t *testing.T) {
	c.givenUp(t, first, second, third)
	c.On(t, arbiter, served)
}

// A node that could not take over is repaired, and the active one is left alone.
func (c *cluster) passiveBanned(t *testing.T) {
	active, _ := c.roles(t)
	c.On(t, active, "echo nonsense >>/etc/haproxy/haproxy.cfg && crm_resource --fail --resource haproxy-resource --node "+active)
	c.Eventually(t, active, "crm_mon -1 --failcounts | grep fail-count=1000000 && crm_resource --wait")
	c.Eventually(t, arbiter, served)
	if c.lost(t, func() { c.Apply(t, "hapx") }) > 0 {
		t.Error("requests were lost")
	}
	c.expectConverged(t)
}

// apply does not rely on a monitor that has yet to notice a fault.
func (c *cluster) mistaken(t *testing.T) {
	active, _ := c.roles(t)
	c.On(t, active, "kill -9 $(pgrep "+clustertest.ProxyProcesses+")")
	c.lost(t, func() { c.Apply(t, "hapx") })
	c.On(t, arbiter, served)
	_, passive := c.roles(t)
	c.On(t, passive[0], "ip address add "+extraVIP+"/27 dev enp0s3.41")
	c.lost(t, func() { c.Apply(t, "hapx") })
	c.On(t, arbiter, served)
	c.On(t, first, "crm_resource --cleanup && crm_resource --wait") // in case a monitor was faster
	c.expectConverged(t)
}

// A fault that hrun cannot repair fails the run until it is gone.
func (c *cluster) cannotStart(t *testing.T) {
	expectFailure := func(want string) {
		t.Helper()
		out, errs, code := c.Run(t, "apply", "hapx")
		t.Log(out + errs)
		if code != 2 || !strings.Contains(out+errs, want) {
			t.Errorf("exit %d, want 2 and %q", code, want)
		}
	}
	const start = "crm_resource --resource haproxy-resource --meta --delete-parameter target-role"
	c.On(t, first, "crm_resource --resource haproxy-resource --meta -p target-role -v Stopped && crm_resource --wait")
	expectFailure(start)
	for _, n := range []string{first, second, third} {
		c.On(t, n, "systemd-run --quiet --collect --unit=squatter systemd-socket-activate --accept --listen=0.0.0.0:6443 /bin/true")
	}
	c.On(t, first, start)
	expectFailure("Failed Resource Actions")
	for _, n := range []string{first, second, third} {
		c.On(t, n, "systemctl stop squatter")
	}
	c.Apply(t, "hapx")
	c.On(t, arbiter, served)
}

func (c *cluster) maintained(t *testing.T) {
	out := c.Apply(t, labtest.Failover("hapx")...) + c.Apply(t, "hapx/upgrade")
	for _, want := range []string{"/healthz answers 200 OK", "no newer packages are available"} {
		if !strings.Contains(out, want) {
			t.Errorf("want %q in\n%s", want, out)
		}
	}
	for line := range strings.Lines(out) {
		if strings.Contains(line, "requests lost") {
			t.Log(line)
		}
	}
}

// Two nodes have quorum on both sides of a split. A dead peer is not a split.
func (c *cluster) shrunkAndSplit(t *testing.T) {
	c.Edit(t, "      addresses:", "      removed: ["+third+"]\n      addresses:")
	c.Apply(t, "hapx")
	// One run also brings back a cluster that is stopped everywhere.
	c.On(t, first, "systemctl stop pacemaker")
	c.On(t, second, "systemctl stop pacemaker")
	c.Apply(t, "hapx")
	c.split(t)
	c.elect(t)
	c.On(t, c.passive, "systemctl stop corosync")
	c.Cut(t, arbiter, c.passive)
	if out := c.Apply(t, "hapx", "--limit", c.active, "--timeout", "3", "-e", "hapx.pacemaker.stickiness=150"); !strings.Contains(out, "may be split") {
		t.Errorf("no warning:\n%s", out)
	}
	c.Mend(t, arbiter, c.passive)
	c.Apply(t, "hapx")
	c.expectConverged(t)
}
