//go:build lab && soak

package managers_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// mistake is something that would keep the new cluster from serving.
type mistake struct {
	want      string // in the error
	parameter string // of the new recipe
	proxy     string // parameter of its proxy
	do, undo  string // on node2
}

func sharedMistakes() []mistake {
	return []mistake{
		{want: "'bogus'", proxy: `extra: {defaults: "timeout bogus 1s"}`},
		{want: "/etc/ssl/lost.pem", proxy: `extra: {sections: "listen tls\n  bind *:8443 ssl crt /etc/ssl/lost.pem"}`},
		{want: "no-such-package", parameter: "packages: [no-such-package]"},
		{want: ":22 is in use", proxy: `extra: {sections: "listen ssh\n  bind *:22"}`},
		{want: "firewall would stay on", do: "touch /etc/hrun-firewall.nft", undo: "rm /etc/hrun-firewall.nft"},
	}
}

// A move that cannot succeed leaves the old cluster serving.
func TestSoakMove(t *testing.T) {
	c := cluster{labtest.Start(t, "testdata/lab.yaml")}
	c.Apply(t, "busybox", "vrrp")

	c.move(t, "vrrp", "hapx", "corosync pacemaker corosync-qdevice",
		mistake{want: "fence-agents", parameter: "pacemaker: {fencing: [{id: pdu, agent: fence_bogus}]}"},
		mistake{want: "no fencing device", parameter: "pacemaker: {stonith: true}"},
	)
	c.stray(t)
	for _, node := range nodes() {
		c.On(t, node, "DEBIAN_FRONTEND=noninteractive apt-get -qy purge keepalived")
	}
	c.On(t, "node1", "install -m 755 /bin/true /opt/check")
	c.move(t, "hapx", "vrrp", "keepalived",
		mistake{
			want: "keepalived's configuration would fail", parameter: "router: {scripts: [{name: mine, command: /opt/check}]}",
			do: "install -m 777 /bin/true /opt/check", undo: "rm /opt/check",
		},
	)
}

// move tries the mistakes, and then moves. Only the new packages reveal the late one.
func (c cluster) move(t *testing.T, from, to, daemons string, late mistake, early ...mistake) {
	t.Helper()
	retire := from + "/retire"
	c.healthy(t, from)
	clients := c.Watch(t, "busybox", "https://"+vips()[0]+":6443/healthz", 10*time.Second)
	for i, m := range append(sharedMistakes(), early...) {
		undo := c.make(t, to, m)
		c.refuses(t, m.want, retire, to, "--check")
		if i == 0 {
			c.refuses(t, m.want, to, "--check")
			c.refuses(t, m.want, retire, to, "--yes")
		}
		undo()
	}
	c.refuses(t, "already manages node1", retire, to, "--yes", "--limit", "node2")
	c.Apply(t, retire, to, "--check")

	undo := c.make(t, to, late)
	events, code := c.Events(t, retire, to, "--yes")
	if failures := labtest.Failures(events); code != 2 || !strings.Contains(failures, late.want) {
		t.Fatalf("exit %d, want 2 and %q:\n%s", code, late.want, failures)
	}
	undo()
	for _, node := range nodes() {
		const idle = "ActiveEnterTimestampMonotonic=0\nUnitFileState=disabled"
		for unit := range strings.FieldsSeq(daemons) {
			if got := c.On(t, node, "systemctl show -p UnitFileState -p ActiveEnterTimestampMonotonic "+unit+" | sort"); strings.TrimSpace(got) != idle {
				t.Errorf("%s on %s is not idle: %s", unit, node, got)
			}
		}
	}
	if outage := clients.End(t); outage.Lost > 0 || outage.Asked == 0 {
		t.Errorf("before the move to %s: %+v", to, outage)
	}
	c.healthy(t, from)

	c.Apply(t, retire, to, "--yes")
	c.works(t, to)
	c.unchanged(t, retire, to, "--yes")
	for node, counts := range c.Summary(t, to) {
		if counts.Trips != 1 {
			t.Errorf("%s takes %d round trips on %s", to, counts.Trips, node)
		}
	}
}

// stray checks that apply names the cure for a copy of the VIP on the passive node.
func (c cluster) stray(t *testing.T) {
	t.Helper()
	passive, place := "node1", vips()[0]+"/32 dev eth0"
	if c.holders(t, vips()[0])[0] == passive {
		passive = "node2"
	}
	c.On(t, passive, "ip addr add "+place)
	c.refuses(t, "on "+passive+", run: ip addr del "+place, "hapx")
	c.On(t, passive, "ip addr del "+place)
}

// make makes a mistake, and returns the function that corrects it.
func (c cluster) make(t *testing.T, recipe string, m mistake) (undo func()) {
	t.Helper()
	head, proxy := "    "+recipe+":\n", "      proxy: # of "+recipe+"\n"
	edits := []string{head, head + "      " + m.parameter + "\n", proxy, proxy + "        " + m.proxy + "\n"}
	c.Edit(t, edits...)
	c.On(t, "node2", m.do+"\n")
	return func() {
		t.Helper()
		c.Edit(t, edits[1], edits[0], edits[3], edits[2])
		c.On(t, "node2", m.undo+"\n")
	}
}
