//go:build lab && soak

package systems_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	node1, node2, arbiter = "hapx-node01", "hapx-node02", "arbiter"

	healthz = "curl -fksS -m 20 https://192.168.4.20:6443/healthz"
)

// TestSoakRHEL runs both recipes with the real dnf, rpm and firewalld, on machines that
// imitate Rocky Linux 9. Their programs are Debian's, and they have no SELinux.
func TestSoakRHEL(t *testing.T) {
	l := labtest.Start(t, "../../../examples/hapx.yaml",
		"packages: [corosync,", "packages: [createrepo-c, dnf, firewalld, rpm, corosync,",
		"\n    machines:\n", "\n    vrrp: {children: {hapx: {}}}\n    machines:\n      hosts: {arbiter: {hrun_address: 192.168.4.25/27, hrun_via: busybox}}\n",
		"      cluster: haproxy-cluster", "      arbiter: arbiter\n      cluster: haproxy-cluster",
		"\n  vars:\n", "\n  vars:\n    vrrp: {vip: 192.168.4.20/27, nic: enp0s3.41, gateway: 192.168.4.30, proxy: {servers: [{name: api, address: '192.168.4.11:6443'}]}}\n",
	)
	l.Apply(t, "busybox")
	imitateRocky(t, l, node1, node2, arbiter)
	for _, part := range []struct {
		name string
		test func(*testing.T, *labtest.Lab)
	}{{"preflight", rhelPreflight}, {"hapx", rhelHapx}, {"vrrp", rhelVRRP}, {"firewalld", rhelFirewalld}} {
		if !t.Run(part.name, func(t *testing.T) { part.test(t, l) }) {
			break // the next one builds on it
		}
	}
}

// imitateRocky works in the background, because it may take longer than one command may.
func imitateRocky(t *testing.T, l *labtest.Lab, machines ...string) {
	script, err := os.ReadFile("testdata/rocky.sh")
	must(t, err)
	for _, m := range machines {
		l.On(t, m, "printf %s "+sh.Quote(string(script))+" >/root/rocky.sh && setsid -f sh -c 'sh /root/rocky.sh; echo $? >/root/status' >/root/log 2>&1 </dev/null")
	}
	for _, m := range machines {
		labtest.Await(t, 20*time.Minute, m+" is converted", func() (string, bool) {
			out, err := l.Try(t, m, "test -s /root/status || ! sleep 5")
			return out, err == nil
		})
		l.On(t, m, "tail -n 30 /root/log; exit $(cat /root/status)")
	}
}

// rhelPreflight: if one node cannot get pacemaker, no node is changed.
func rhelPreflight(t *testing.T, l *labtest.Lab) {
	l.On(t, node2, "sed -i 's/^.highavailability.$/[other]/' /etc/yum.repos.d/rocky.repo")
	events, code := l.Events(t, "hapx")
	if said := labtest.Failures(events); code != 2 || labtest.Total(events).Changed != 0 || !strings.Contains(said, "no repository of dnf has corosync, pacemaker, corosync-qdevice; cluster packages") {
		t.Errorf("exit %d, changed %q\n%s", code, labtest.With(events, "changed"), said)
	}
	l.On(t, node2, "sed -i 's/^.other.$/[highavailability]/' /etc/yum.repos.d/rocky.repo")
	if out, errs, code := l.Run(t, "plan", "hapx"); code != 0 || !strings.Contains(out+errs, "hrun enables the repository highavailability") {
		t.Errorf("plan: exit %d\n%s%s", code, out, errs)
	}
}

// converges applies a recipe, after which the service answers and nothing is left to do.
func converges(t *testing.T, l *labtest.Lab, recipe string) {
	t.Helper()
	l.Apply(t, recipe)
	l.Eventually(t, "busybox", healthz)
	if events, code := l.Events(t, recipe); code != 0 || labtest.Total(events).Changed != 0 || labtest.Total(events).Trips != 1 {
		t.Errorf("the second run: exit %d, %+v, changed %q", code, labtest.Total(events), labtest.With(events, "changed"))
	}
	l.Apply(t, recipe+"/verify")
	l.Apply(t, labtest.Failover(recipe)...)
}

func rhelHapx(t *testing.T, l *labtest.Lab) {
	converges(t, l, "hapx")
	l.On(t, node1, "! command -v crm && rpm -q curl-minimal nss-tools")
	l.On(t, node1, "test -s /var/log/cluster/corosync.log && test ! -s /var/log/corosync/corosync.log")
	l.On(t, node1, string(systemd.Reload("ssh").Do()))
	l.Eventually(t, node1, "journalctl -u sshd | grep SIGHUP")
	l.Apply(t, "hapx/upgrade", "--yes")
}

func rhelVRRP(t *testing.T, l *labtest.Lab) {
	for _, node := range []string{node1, node2} {
		l.On(t, node, "systemctl disable --now pacemaker corosync-qdevice corosync && dnf -qy remove haproxy && rm -rf /run/haproxy /etc/haproxy")
	}
	converges(t, l, "vrrp")
}

func rhelFirewalld(t *testing.T, l *labtest.Lab) {
	const foreign = `rule family="ipv4" source address="192.0.2.7" drop`
	l.On(t, node1, "firewall-cmd --reload && firewall-cmd --add-rich-rule='"+foreign+"' && ip route replace 192.0.2.0/24 via 192.168.4.30")
	l.On(t, "busybox", "ip address replace 192.0.2.6/32 dev lo && ip address replace 192.0.2.7/32 dev lo")
	reach := func(want string) {
		t.Helper()
		got := l.On(t, "busybox", "for from in 192.168.4.30 192.0.2.6 192.0.2.7; do ! "+healthz+" --interface $from >/dev/null 2>&1 || echo $from; done")
		if got != want {
			t.Errorf("%q reach the proxy, want %q", got, want)
		}
	}
	l.Eventually(t, node1, "ip address | grep 192.168.4.20/")
	reach("192.168.4.30\n")
	l.Apply(t, "vrrp", "-e", `{"vrrp.firewall": {"firewalld": true, "clients": ["0.0.0.0/0"]}}`)
	reach("192.168.4.30\n192.0.2.6\n")

	// Without hrun's rules both nodes claim the VIP, which must not end in success.
	_, code := l.Events(t, "vrrp", "-e", "vrrp.firewall.firewalld=false")
	if code != 2 {
		t.Errorf("the run that causes the split-brain: exit %d", code)
	}
	if got := l.On(t, node1, "firewall-cmd --list-rich-rules; firewall-cmd --permanent --list-rich-rules"); strings.TrimSpace(got) != foreign {
		t.Errorf("the rules left are\n%s", got)
	}
	l.Eventually(t, node2, "ip address | grep 192.168.4.20/")
	if _, code := l.Events(t, "vrrp", "-e", "vrrp.firewall.firewalld=false"); code != 2 {
		t.Errorf("split-brain: exit %d", code)
	}
	l.Apply(t, "vrrp")
	l.On(t, node2, "! ip address | grep 192.168.4.20/")
}
