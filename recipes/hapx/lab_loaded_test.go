//go:build lab

package hapx_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// losesNothing starts clients, and returns the function that stops them and counts their losses.
func losesNothing(t *testing.T) (end func()) {
	clients := cluster.Watch(t, "busybox", "http://admin:admin@192.168.4.20:32700/", 10*time.Second)
	return func() {
		seen := clients.End(t)
		t.Logf("%+v", seen)
		if seen.Asked == 0 || seen.Lost > 0 {
			t.Error("want no lost request")
		}
	}
}

// foundAndRepaired expects that verify, check and apply all report the tasks, and that nothing remains.
func foundAndRepaired(t *testing.T, tasks ...string) {
	t.Helper()
	foundAndRepairedWith(t, nil, tasks...)
}

func foundAndRepairedWith(t *testing.T, flags []string, tasks ...string) {
	t.Helper()
	for _, run := range [][]string{{"failed", "hapx/verify"}, {"planned", "hapx", "-C"}, {"changed", "hapx"}} {
		events, code := cluster.Events(t, slices.Concat(run[1:], flags)...)
		seen := labtest.With(events, run[0])
		if (code != 0) != (run[0] == "failed") || slices.ContainsFunc(tasks, func(task string) bool { return !slices.Contains(seen, task) }) {
			t.Errorf("%q: exit %d with %q, want %q\n%s", run, code, seen, tasks, labtest.Failures(events))
		}
	}
	onNodes(t, "touch /etc/haproxy/haproxy.cfg /etc/corosync/authkey /etc/corosync/corosync.conf")
	cluster.Apply(t, append([]string{"hapx", "--assert-idempotent"}, flags...)...)
}

func TestLabSettingsThatWerePutBackAreLoaded(t *testing.T) {
	defer losesNothing(t)()
	active, passive := cluster.active(t)
	const daemons = "pidof corosync pacemakerd; pgrep -o " + liveness.Processes + " || :"
	before := onNodes(t, daemons)
	onNodes(t, `sed -i.kept 's/token: 3000/token: 5000/; s/connect 4s/connect 9s/' /etc/corosync/corosync.conf /etc/haproxy/haproxy.cfg`)
	cluster.On(t, active, "corosync-cfgtool -R")
	cluster.Eventually(t, passive, "corosync-cmapctl -g totem.token | grep 5000")
	for _, verb := range []string{"reload", "restart"} {
		const newest = "pgrep -n " + liveness.Processes
		worker := cluster.On(t, active, newest)
		onNodes(t, "systemctl "+verb+" haproxy")
		if cluster.On(t, active, newest) == worker {
			t.Errorf("systemctl %s has not reloaded haproxy", verb)
		}
	}
	cluster.On(t, active, "echo nonsense >>/etc/haproxy/haproxy.cfg && ! systemctl reload haproxy")
	onNodes(t, "for f in /etc/corosync/corosync.conf /etc/haproxy/haproxy.cfg; do mv $f.kept $f; done")

	foundAndRepaired(t, active+": haproxy has loaded its files", active+": corosync has loaded its other settings", passive+": corosync has loaded its other settings")
	onNodes(t, "corosync-cmapctl -g runtime.config.totem.token | grep 3000")
	if after := onNodes(t, daemons); after != before {
		t.Errorf("a daemon was started: %q became %q", before, after)
	}
}

func TestLabNewKeyThatWasPutBackIsLoaded(t *testing.T) {
	defer losesNothing(t)()
	active, passive := cluster.active(t)
	onNodes(t, "cp -p /etc/corosync/authkey /root/authkey")
	cluster.Apply(t, "hapx", "-e", "hapx.auth_key="+strings.Repeat("other", 40))
	onNodes(t, "mv /root/authkey /etc/corosync/authkey")
	if out, code := cluster.apply(t, "--limit", passive); code == 0 || !strings.Contains(out, "a change of the key needs all nodes") {
		t.Errorf("with a limit: exit %d\n%s", code, out)
	}
	foundAndRepaired(t, active+": corosync has loaded its key and transport", passive+": corosync has loaded its key and transport")
}

// A reload by hand shows the inventory's value in cmap, while corosync keeps the other.
func TestLabChangedCorosyncSettingThatAReloadHides(t *testing.T) {
	type hidden struct{ parameter, task, inUse string }
	for _, c := range soak.Subset(t, 1,
		hidden{"wait_for_all=false", "startup settings", "corosync-quorumtool -s | grep WaitForAll"},
		hidden{"port=5415", "key and transport", "ss -Huln | grep ':5405 '"},
	) {
		t.Run(c.parameter, func(t *testing.T) {
			defer losesNothing(t)()
			active, passive := cluster.active(t)
			onNodes(t, "cp -p /etc/corosync/corosync.conf /root/corosync.conf")
			cluster.Apply(t, "hapx", "-e", "hapx.corosync."+c.parameter)
			onNodes(t, "mv /root/corosync.conf /etc/corosync/corosync.conf")
			cluster.On(t, active, "corosync-cfgtool -R")
			cluster.Eventually(t, passive, "corosync-cmapctl -g config.reload_status")
			onNodes(t, "! "+c.inUse)
			foundAndRepaired(t, active+": corosync has loaded its "+c.task, passive+": corosync has loaded its "+c.task)
			onNodes(t, c.inUse)
		})
	}
}

func TestLabRemovedCorosyncSettingThatAReloadHides(t *testing.T) {
	defer losesNothing(t)()
	_, passive := cluster.active(t)
	cluster.On(t, passive, `sed -i.kept 's/^totem {/&\n  netmtu: 1400/' /etc/corosync/corosync.conf && systemctl restart corosync`)
	cluster.Eventually(t, passive, "crm_mon -1 | grep 'Online:.*node01.*node02'")
	cluster.On(t, passive, "mv /etc/corosync/corosync.conf.kept /etc/corosync/corosync.conf && corosync-cfgtool -R && ! corosync-cmapctl -g totem.netmtu")
	foundAndRepaired(t, passive+": corosync has loaded its startup settings")
}

func TestLabUnopenableLogIsRefused(t *testing.T) {
	out, code := cluster.apply(t, "-e", "hapx.corosync.log_file=/var/log/corosync")
	if code == 0 || !strings.Contains(out, "corosync cannot open its log") {
		t.Errorf("exit %d\n%s", code, out)
	}
	cluster.Apply(t, "hapx", "--assert-idempotent")
}

func TestLabMissingToolIsNotAStoppedCorosync(t *testing.T) {
	cluster.On(t, "hapx-node02", "mv /usr/sbin/corosync-cmapctl /root")
	defer cluster.On(t, "hapx-node02", "mv /root/corosync-cmapctl /usr/sbin")
	out, code := cluster.apply(t, "--check")
	if code == 0 || !strings.Contains(out, "corosync-cmapctl is missing") {
		t.Errorf("exit %d\n%s", code, out)
	}
}

func TestLabRemovedUserOfCorosync(t *testing.T) {
	defer losesNothing(t)()
	const node, grant = "hapx-node02", `printf 'uidgid {\n  uid: %s\n}\n' `
	defer cluster.On(t, node, "rm /etc/corosync/uidgid.d/own && corosync-cfgtool -R")
	cluster.On(t, node, "cd /etc/corosync && cp -p corosync.conf kept && "+grant+"lp >uidgid.d/own && "+
		grant+"nobody >>corosync.conf && corosync-cfgtool -R && mv kept corosync.conf")
	foundAndRepaired(t, node+": corosync has loaded its other settings")
	cluster.On(t, node, "corosync-cmapctl -g uidgid.config.uid.$(id -u lp) && ! corosync-cmapctl -g uidgid.config.uid.$(id -u nobody)")
}

func TestLabLogInTheUnitsTemporaryDirectory(t *testing.T) {
	const log = "hapx.corosync.log_file=/var/tmp/corosync.log"
	defer cluster.Apply(t, "hapx")
	cluster.Apply(t, "hapx", "-e", log)
	cluster.Apply(t, "hapx", "-e", log, "--assert-idempotent")
	onNodes(t, "test -k /var/tmp && test -f /proc/$(cat /run/corosync.pid)/root/var/tmp/corosync.log")
}

func TestLabCorosyncSettingThatOutlastsItsRemoval(t *testing.T) {
	const (
		conf   = " /etc/corosync/corosync.conf"
		reload = " && corosync-cfgtool -R"
		back   = " && cp /root/kept" + conf
	)
	thereAndBack := func(edit string) string { return "sed -i '" + edit + "'" + conf + reload + back + reload }
	type retained struct{ name, task, cause, inUse string }
	for _, c := range soak.Subset(t, 2,
		retained{"compression", "startup", thereAndBack(`s/^totem {/&\nknet_compression_model: zlib/`), "corosync-cmapctl -m stats | grep 'tx_.*compressed_packets.* = [1-9]'"},
		retained{"version", "startup", thereAndBack(`s/^totem {/&\nconfig_version: 4/`), "corosync-cmapctl | grep 'config_version.* = 4'"},
		retained{"monitor", "startup", thereAndBack(`$a resources {\nsystem {\nmemory_used {\nmax: 100\npoll_period: 2000\nrecovery: none\n}\n}\n}`), "corosync-cmapctl resources. | grep running"},
		retained{"link timers", "other", thereAndBack("s/token: 3000/token: 9000/"), "corosync-cmapctl | grep 'ping_timeout.* = 4500'"},
		retained{"token on one node", "other", "sed -i 's/token: 3000/token: 9000/'" + conf + reload + reload + back, "corosync-cmapctl | grep 'ping_timeout.* = 4500'"},
		retained{
			"failed reload", "other",
			`sed -i 's/^totem {/&\njoin: 70/'` + conf + reload + " && sed 's/token: 3000/token: 1/' /root/kept >" + conf + " && ! corosync-cfgtool -R" + back,
			"corosync-cmapctl | grep 'totem.join .* = 70'",
		},
		retained{"votes", "other", "corosync-quorumtool -v 2 -n 2", "corosync-quorumtool -s | grep 'Total votes: *3'"},
		retained{"expected votes", "other", "corosync-quorumtool -e 3", "corosync-quorumtool -s | grep 'Expected votes: *3'"},
	) {
		t.Run(c.name, func(t *testing.T) {
			defer losesNothing(t)()
			active, passive := cluster.active(t)
			const pid = "pidof corosync"
			own, other := cluster.On(t, active, pid), cluster.On(t, passive, pid)
			cluster.On(t, active, "cp"+conf+" /root/kept && "+c.cause)
			cluster.Eventually(t, active, c.inUse)
			foundAndRepaired(t, active+": corosync has loaded its "+c.task+" settings")
			cluster.On(t, active, "! "+c.inUse)
			if cluster.On(t, passive, pid) != other || c.task == "other" && cluster.On(t, active, pid) != own {
				t.Error("corosync has restarted needlessly")
			}
		})
	}
}

func TestLabArbiterSettingsThatWerePutBackAreLoaded(t *testing.T) {
	defer losesNothing(t)()
	defer cluster.converge(t)
	arbiter := []string{"-e", "hapx.arbiter=busybox"}
	cluster.Apply(t, append([]string{"hapx"}, arbiter...)...)
	cluster.On(t, "busybox", `f=/etc/default/corosync-qnetd; sed -i.kept 's/-s req/-s on/' $f && systemctl restart corosync-qnetd && mv $f.kept $f`)
	cluster.On(t, "hapx-node01", `f=/etc/corosync/corosync.conf; sed -i.kept 's/tls: required/&\nconnect_timeout: 2000/' $f &&
corosync-cfgtool -R && systemctl restart corosync-qdevice && mv $f.kept $f && corosync-cfgtool -R`)
	cluster.On(t, "hapx-node02", "cd /etc/corosync/qdevice/net && mv nssdb old && cp -a old nssdb && rm -r old")
	const device = ": corosync-qdevice has loaded its other settings"
	foundAndRepairedWith(t, arbiter, "busybox: corosync-qnetd has loaded its options", "hapx-node01"+device, "hapx-node02"+device)
}
