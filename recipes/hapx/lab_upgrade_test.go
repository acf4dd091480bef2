//go:build lab

package hapx_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// newer offers a node newer versions of the packages of some sources that it
// has: those that it was made of, with a longer number. Where there is a script
// /tmp/postinst-NAME it is run when that package is installed. A package is an archive
// of ar(5), of which only the second member, the control files, is rebuilt.
const newer = `mkdir -p /srv/newer && cd /srv/newer && rm -f ./*.deb || exit
member() { printf '%-16s%-12s%-6s%-6s%-8s%-10s\140\n' "$1" 0 0 0 100644 "$2"; }
for deb in /srv/repo/*.deb; do
	package=$(dpkg-deb -f "$deb" Package) && source=$(dpkg-deb -f "$deb" Source) && version=$(dpkg-deb -f "$deb" Version) || exit
	source=${source%% *}
	case " $sources " in *" ${source:-$package} "*) ;; *) continue ;; esac
	dpkg-query -W -f '${db:Status-Status}\n' "$package" 2>/dev/null | grep -qx installed || continue
	dpkg-deb -e "$deb" control || exit
	sed -i "s/^Version: .*/&$suffix/; s/(= $version)/(= $version$suffix)/g" control/control
	[ ! -e "/tmp/postinst-$package" ] || cp "/tmp/postinst-$package" control/postinst
	tar -C control -cf control.tar . && rm -r control || exit
	size=$(head -c 130 "$deb" | tail -c 10)
	size=${size%% *}
	{
		printf '!<arch>\n' && member debian-binary 4 && echo 2.0
		member control.tar "$(stat -c %s control.tar)" && cat control.tar && tail -c +$((133 + size + size % 2)) "$deb"
	} >"$package.deb" && rm control.tar || exit
done
for deb in *.deb; do
	dpkg-deb -f "$deb" && printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum "$deb" | cut -d' ' -f1)"
done >Packages
echo 'deb [trusted=yes] file:/srv/newer ./' >/etc/apt/sources.list.d/newer.list`

// offer offers both nodes newer packages, until the test ends.
func offer(t *testing.T, suffix string, sources string) {
	t.Helper()
	nodes := []string{"hapx-node01", "hapx-node02"}
	for _, node := range nodes {
		cluster.On(t, node, fmt.Sprintf("suffix=%s sources='%s'\n%s", suffix, sources, newer))
	}
	t.Cleanup(func() {
		for _, node := range nodes {
			_, _ = cluster.Try(t, node, "rm -rf /srv/newer /etc/apt/sources.list.d/newer.list /tmp/postinst-*")
		}
	})
}

// upgrade applies the recipe with JSON output.
func upgrade(t *testing.T, args ...string) ([]labtest.Event, int) {
	t.Helper()
	return cluster.Events(t, append([]string{"hapx/upgrade", "--lock-wait", "1m", "-e", "hapx.upgrade.outage=30s"}, args...)...)
}

// upgraded returns the nodes whose packages were upgraded, in order.
func upgraded(es []labtest.Event) (nodes []string) {
	for _, e := range es {
		if e.Worked() && strings.HasSuffix(e.Task, " upgraded") {
			nodes = append(nodes, e.Host)
		}
	}
	return nodes
}

// versions returns how many packages of a node have the suffix.
func versions(t *testing.T, node, suffix string) int {
	t.Helper()
	return strings.Count(cluster.On(t, node, "dpkg-query -W -f '${Package} ${db:Status-Status} ${Version}.\\n'"), suffix+".")
}

// whole fails the test unless both nodes serve, and nothing is pending.
func whole(t *testing.T) {
	t.Helper()
	for _, node := range []string{"hapx-node01", "hapx-node02"} {
		if out := cluster.On(t, node, `cibadmin -Q --scope nodes | grep standby; ls -A /var/lib/hrun/owed 2>/dev/null; dpkg-query -W -f '${Package} ${db:Status-Status}\n' | grep -v ' installed$\| config-files$'; systemctl show --value -p MainPID haproxy | grep -vx 0; crm_mon -1 | grep -q 'Online: . hapx-node01 hapx-node02 .' || crm_mon -1`); out != "" {
			t.Errorf("%s: this is left:\n%s", node, out)
		}
	}
	answers(t, cluster.Lab)
}

// An upgrade comes to its end, if need be by a later run.
func TestLabUpgrade(t *testing.T) {
	tests := []struct {
		name string
		test func(*testing.T)
	}{{"at once", upgradeAtOnce}, {"killed at any moment", upgradeKilled}, {"broken package", upgradeBroken}, {"transient standby", upgradeInStandby}}
	for _, c := range soak.Sample(t, 1, tests...) {
		t.Run(c.name, func(t *testing.T) {
			expectNoEarlyStop(t)
			c.test(t)
		})
	}
}

func upgradeAtOnce(t *testing.T) {
	active, passive := cluster.active(t)
	offer(t, "+hrun1", "corosync pacemaker haproxy")
	state := `dpkg-query -W; cibadmin -Q --scope nodes; find /etc/apt /var/lib/apt /var/lib/hrun /run/hrun -printf '%p %T@\n' 2>/dev/null | sort`
	before := cluster.On(t, active, state)
	es, code := upgrade(t, "--check")
	if code != 0 || cluster.On(t, active, state) != before {
		t.Errorf("check: exit %d, or it has changed something", code)
	}
	for _, node := range []string{active, passive} {
		for _, task := range []string{"packages of the cluster upgraded", node + " in standby"} {
			if !slices.Contains(labtest.With(es, "planned"), node+": "+task) {
				t.Errorf("check does not foresee %q on %s: %q", task, node, labtest.With(es, "planned"))
			}
		}
	}

	clients := watch(t)
	es, code = upgrade(t)
	if order := upgraded(es); code != 0 || !slices.Equal(order, []string{passive, active}) {
		t.Fatalf("exit %d, failed %q, upgraded were %q, want %s first", code, labtest.With(es, "failed"), order, passive)
	}
	clients.lostAtMost(30 * time.Second)
	for _, node := range []string{active, passive} {
		if seen := found(es, node); !strings.Contains(seen, " ms without an answer, ") {
			t.Errorf("%s: it tells clients of %q", node, seen)
		}
		if n := versions(t, node, "+hrun1"); n < 15 {
			t.Errorf("%s: only %d packages are new", node, n)
		}
	}
	whole(t)

	es, code = upgrade(t, "--assert-idempotent")
	if changed := labtest.With(es, "changed", "failed"); code != 0 || len(changed) > 0 {
		t.Errorf("a second run: exit %d, changed %q", code, changed)
	}
	for host, c := range es[len(es)-1].Hosts {
		if c.Trips > 1 {
			t.Errorf("a second run takes %d trips on %s", c.Trips, host)
		}
	}
}

// Whenever a run is killed, the next one goes on, and the last leaves no node in
// standby.
func upgradeKilled(t *testing.T) {
	offer(t, "+hrun2", "haproxy libqb")
	clients := watch(t)
	moments := []struct {
		task  string // that has finished
		pause time.Duration
	}{
		{" in standby", 0},
		{" upgraded", 0},
		{" back from standby", 0},
		{" in standby", 700 * time.Millisecond}, // while dpkg is at work
		{" healthy", 700 * time.Millisecond},    // and again
	}
	// In this order: a run that goes on where another was killed does not reach earlier ones.
	n := soak.Cases(2, len(moments))
	first := soak.Random(t).IntN(len(moments) - n + 1)
	for _, moment := range moments[first : first+n] {
		come := func(e labtest.Event) bool { return e.Result != "planned" && strings.HasSuffix(e.Task, moment.task) }
		es := cluster.Interrupt(t, come, labtest.Kill(moment.pause), "hapx/upgrade", "--lock-wait", "1m")
		t.Logf("killed %s after %q", moment.pause, labtest.With(es, "changed"))
		if failed := labtest.With(es, "failed"); len(failed) > 0 {
			t.Errorf("before it was killed, these failed: %q", failed)
		}
	}
	es, code := upgrade(t)
	if code != 0 {
		t.Fatalf("the last run: exit %d, failed %q", code, labtest.With(es, "failed"))
	}
	clients.lostAtMost(30 * time.Second)
	for _, node := range []string{"hapx-node01", "hapx-node02"} {
		if n := versions(t, node, "+hrun2"); n != 2 {
			t.Errorf("%s: %d packages are new", node, n)
		}
	}
	whole(t)
}

// A package that cannot be installed stops the rolling at the first node, which
// stays in standby, and the other one goes on as it is.
func upgradeBroken(t *testing.T) {
	active, passive := cluster.active(t)
	cluster.On(t, passive, "printf '#!/bin/sh\\necho the disk is gone >&2\\nexit 1\\n' >/tmp/postinst-haproxy")
	offer(t, "+hrun3", "haproxy")
	clients := watch(t)
	es, code := upgrade(t)
	if failed := labtest.With(es, "failed"); code != 2 || len(failed) != 1 || !strings.HasPrefix(failed[0], passive+": packages of the cluster") {
		t.Errorf("exit %d, failed %q", code, failed)
	}
	if why := errorOf(es, passive); !strings.Contains(why, "the disk is gone") {
		t.Errorf("it says %q", why)
	}
	if n := versions(t, active, "+hrun3"); n != 0 {
		t.Errorf("%s: %d packages are new", active, n)
	}
	if out := cluster.On(t, active, "crm_mon -1"); !strings.Contains(out, "Node "+passive+": standby") || !strings.Contains(out, "Started "+active) {
		t.Errorf("the cluster is\n%s", out)
	}
	cluster.On(t, passive, "printf '#!/bin/sh\\n' >/var/lib/dpkg/info/haproxy.postinst")
	es, code = upgrade(t)
	if order := upgraded(es); code != 0 || !slices.Equal(order, []string{passive, active}) {
		t.Errorf("when it can be installed: exit %d, failed %q, upgraded %q", code, labtest.With(es, "failed"), order)
	}
	clients.lostAtMost(30 * time.Second)
	whole(t)
}

// A standby that would end with the restart of pacemaker is kept, even by a resumed run.
// It leaves the active node nowhere to go.
func upgradeInStandby(t *testing.T) {
	active, passive := cluster.active(t)
	const transient, daemon = "crm_attribute --quiet --lifetime reboot --name standby", "pidof pacemakerd"
	cluster.On(t, passive, transient+" --update on")
	before := cluster.On(t, passive, daemon)
	offer(t, "+hrun4", "haproxy")
	clients := watch(t)
	come := func(e labtest.Event) bool {
		return e.Worked() && strings.HasSuffix(e.Task, "restart pacemaker")
	}
	cluster.Interrupt(t, come, labtest.Kill(0), "hapx/upgrade", "--lock-wait", "1m")
	es, code := upgrade(t)
	if why := errorOf(es, active); code != 2 || !strings.Contains(why, "no other node is online and free") {
		t.Errorf("exit %d, failed %q: %s", code, labtest.With(es, "failed"), why)
	}
	if versions(t, passive, "+hrun4") == 0 || cluster.On(t, passive, daemon) == before || versions(t, active, "+hrun4") != 0 {
		t.Errorf("want only %s upgraded and restarted", passive)
	}
	cluster.On(t, passive, `[ "$(`+transient+` --query)" = on ] && ! cibadmin --query --scope nodes | grep standby`)
	if now, _ := cluster.active(t); now != active {
		t.Errorf("the service has moved to %s", now)
	}
	cluster.On(t, passive, transient+" --delete")
	es, code = upgrade(t)
	if code != 0 || !slices.Equal(upgraded(es), []string{active}) {
		t.Errorf("after the standby: exit %d, failed %q, upgraded %q", code, labtest.With(es, "failed"), upgraded(es))
	}
	clients.lostAtMost(30 * time.Second)
	whole(t)
}

// found returns what clients have seen during a node's upgrade.
func found(es []labtest.Event, node string) string {
	for _, e := range es {
		if e.Host == node && e.Task == "clients are answered during the turn of "+node {
			return e.Found
		}
	}
	return ""
}

func errorOf(es []labtest.Event, host string) string {
	for _, e := range es {
		if e.Host == host && e.Result == "failed" {
			return e.Error + e.Stderr
		}
	}
	return ""
}
