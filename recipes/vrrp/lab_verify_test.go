//go:build lab

package vrrp_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// stranger is another router with the same id, which is heard and never won
// over: what it sends has not come over one link, as it must (RFC 5798, 5.1.1.3).
// Its socket is told the interface by IP_MULTICAST_IF, 32.
const stranger = `use Socket;
socket(my $s, PF_INET, SOCK_RAW, 112) or die $!;
setsockopt($s, 0, 32, inet_aton("192.168.1.30")) or die $!;
while () {
	send $s, pack("CCCCCCnNN2", 0x21, 51, 200, 1, 1, 1, 0, 0xc0a80164, 0, 0), 0, sockaddr_in(0, inet_aton("224.0.0.18"));
	select undef, undef, undef, 0.3;
}`

// fault is something wrong with one of the machines.
type fault struct{ on, inject, cure, want string }

// awaitDown waits until haproxy has noticed that pc3 is down.
const awaitDown = `until perl -MIO::Socket -e '$s = IO::Socket::UNIX->new("/run/haproxy/admin.sock"); print $s "show stat\n"; print <$s>' |
	grep -q ',pc3,.*,DOWN'; do sleep 0.2; done`

// faults are injected in groups; holds is who has the address meanwhile. Every run tries
// the first group, and some of the others.
var faults = []struct {
	name, holds string
	faults      []fault
}{
	{"what no client notices", "lb1", []fault{
		{"lb2", "systemctl disable -q keepalived", "systemctl enable -q keepalived", "lb2: nodes: unit keepalived"},
		{"lb1", "systemctl stop vrrp-health.timer", "systemctl start vrrp-health.timer", "lb1: nodes: unit vrrp-health.timer"},
		{"lb2", "ip addr add 192.168.1.100/32 dev lo", "ip addr del 192.168.1.100/32 dev lo", "lb2 has 192.168.1.100/32 on lo, want 192.168.1.100/24 on eno1"},
		{"busybox", program("stranger", stranger), "systemctl stop stranger", "192.168.1.30 is not one of the nodes, but also uses the router id 51, with the priority 200"},
		{"lb1", "mount -t tmpfs -o size=1m tmpfs /var/tmp && head -c 2000000 /dev/zero >/var/tmp/full || :", "umount /var/tmp", "/var/tmp is full: 100 % of its blocks are used"},
		{"lb2", "cp /etc/haproxy/haproxy.cfg /root/kept && echo nonsense >>/etc/haproxy/haproxy.cfg", "mv /root/kept /etc/haproxy/haproxy.cfg", "haproxy accepts its configuration: it would not start"},
		{"lb2", lateClock, rightClock, "the clock of lb2 is 1h0m"},
		{"busybox", "systemctl stop api3", serve("api3", "6003"), "1 of 3 servers are not up: pc3 DOWN"},
		{"lb1", awaitDown, ":", "pc3 DOWN"},
		{"lb2", awaitDown, ":", "pc3 DOWN"},
	}},
	{"a priority was changed", "lb1", []fault{
		{"lb1", "sed -i.kept 's/priority 101/priority 103/' " + conf + "; systemctl reload keepalived; sleep 1; mv " + conf + ".kept " + conf, "systemctl reload keepalived",
			"lb1 advertises the priority 103, want 101"},
	}},
	{"daemons that do not answer", "lb1", []fault{
		{"lb2", "systemctl stop keepalived", "systemctl start keepalived", "lb2: machines: keepalived takes part: keepalived does not run"},
		{"lb1", "systemctl stop proxy-watchdog && pkill -STOP " + liveness.Processes, "pkill -CONT " + liveness.Processes + " && systemctl start proxy-watchdog", "lb1: machines: haproxy answers: haproxy runs, and does not answer at /run/haproxy/admin.sock"},
	}},
	{"a password differs", "lb1lb2", []fault{
		{"lb2", "sed -i.kept 's/auth_pass .*/auth_pass Zq7xW2/' " + conf + "; systemctl reload keepalived", "mv " + conf + ".kept " + conf + "; systemctl reload keepalived",
			"lb1 and lb2 hold 192.168.1.100, although they can reach each other"},
	}},
	{"haproxy is stopped", "lb2", []fault{
		{"lb1", "systemctl stop haproxy", "systemctl start haproxy", "lb2 holds 192.168.1.100, which belongs to lb1 (priority 101)"},
	}},
}

const conf = "/etc/keepalived/keepalived.conf"

// verified puts the pair out of order, in one way after another: each fault is
// named, and none on a healthy pair.
func verified(t *testing.T, l pairOf) {
	l.well(t, "at first")
	for _, at := range slices.Concat(faults[:1], soak.Sample(t, 1, faults[1:]...)) {
		for _, f := range at.faults {
			l.On(t, f.on, f.inject)
		}
		l.held(t, at.name, at.holds)
		events, code := l.Events(t, "vrrp/verify")
		out := labtest.Findings(events)
		for _, f := range at.faults {
			if code != 2 || !strings.Contains(out, f.want) || strings.Contains(out, "\n  changed  ") {
				t.Errorf("%s: exit %d, want 2, no change, and %q:\n%s", at.name, code, f.want, out)
			}
		}
		for _, f := range slices.Backward(at.faults) {
			l.On(t, f.on, f.cure)
		}
		l.held(t, "mended", "lb1")
	}
	l.On(t, "lb2", "systemctl stop haproxy; sleep 5")
	l.On(t, "lb1", "systemctl stop haproxy")
	l.held(t, "haproxy is stopped on both", "")
	l.says(t, 2, "no node holds 192.168.1.100: the service is down", "apply", "vrrp/verify")
	for _, node := range []string{"lb1", "lb2"} {
		l.On(t, node, "systemctl start haproxy")
	}
	l.held(t, "haproxy runs on both", "lb1")
	l.well(t, "at last")
}

// well waits until nothing is wrong.
func (l pairOf) well(t *testing.T, when string) {
	t.Helper()
	began := time.Now()
	for {
		out, errs, code := l.Run(t, "apply", "vrrp/verify")
		if code == 0 && strings.Contains(out, "warning: split-brain risk: if lb1, lb2 lose contact") {
			return
		}
		if time.Since(began) > time.Minute {
			t.Fatalf("%s: exit %d\n%s%s", when, code, out, errs)
		}
	}
}
