//go:build lab

package vrrp_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// putBack restores both daemons' files behind their backs. The routers must agree on their
// password, so a repair in the wrong order would give the VIP to both.
func putBack(t *testing.T, l pairOf) {
	onBoth := func(script string) string { return l.On(t, "lb1", script) + l.On(t, "lb2", script) }
	const (
		each   = "for f in /etc/haproxy/haproxy.cfg /etc/keepalived/keepalived.conf; do "
		stable = "systemctl show -p MainPID haproxy keepalived; journalctl -u keepalived | grep -c 'Entering MASTER' || :"
		page   = "vrrp.proxy.stats.password=admin"
	)
	l.Apply(t, "vrrp", "-e", page)
	onBoth(each + "cp -p $f $f.kept; done")
	l.Apply(t, "vrrp", "-e", page, "-e", "vrrp.auth=Zq7xW2")
	l.moves(t, "another password", "lb1")
	before := onBoth(stable)
	clients := l.Watch(t, "busybox", "http://admin:admin@192.168.1.100:32700/", 10*time.Second)
	onBoth("echo >>/etc/haproxy/haproxy.cfg && systemctl reload haproxy && " + each + "mv $f.kept $f; done")

	l.says(t, 2, "the password cannot change while the limit leaves out lb1", "apply", "vrrp", "-e", page, "--limit", "lb2")
	for _, run := range [][]string{{"failed", "vrrp/verify"}, {"planned", "vrrp", "-C"}, {"changed", "vrrp"}} {
		events, code := l.Events(t, append(run[1:], "-e", page)...)
		seen := labtest.With(events, run[0])
		for _, task := range []string{"haproxy has loaded its files", "keepalived has loaded its configuration"} {
			if (code != 0) != (run[0] == "failed") || !slices.Contains(seen, "lb1: "+task) || !slices.Contains(seen, "lb2: "+task) {
				t.Errorf("%q: exit %d with %q, want %q\n%s", run, code, seen, task, labtest.Failures(events))
			}
		}
	}
	onBoth(each + "touch $f; done")
	l.Apply(t, "vrrp", "-e", page, "--assert-idempotent")
	seen := clients.End(t)
	t.Logf("%+v", seen)
	if after := onBoth(stable); seen.Asked == 0 || seen.Lost > 0 || after != before {
		t.Errorf("want no lost request, restart or election: %q became %q", before, after)
	}
	l.Apply(t, "vrrp")
}
