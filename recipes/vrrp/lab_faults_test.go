//go:build lab && soak

package vrrp_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// stays fails if any other node gets the VIP, or this one loses it, for the given time.
func (l pairOf) stays(t *testing.T, holder string, d time.Duration, nodes ...string) {
	t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		for _, node := range nodes {
			addresses, err := l.Addresses(node)
			if err != nil || slices.Contains(addresses, netip.MustParsePrefix("192.168.1.100/24")) != (node == holder) {
				t.Fatalf("%s has %v, and only %s should hold the VIP: %v", node, addresses, holder, err)
			}
		}
	}
}

// stall freezes systemd and all services for 18 s, as a snapshot of a virtual machine does.
const stall = `cat >/run/stall <<'END' && systemd-run -q --slice=stall sh /run/stall
root=/sys/fs/cgroup; [ ! -d $root/unified ] || root=$root/unified
freeze() { for group in system.slice init.scope; do echo $1 >$root/$group/cgroup.freeze || return; done; }
sleep 2
freeze 1 && sleep 18 && : >/run/stalled
freeze 0
END
`

func TestSoakSupervision(t *testing.T) {
	l := pairOf{labtest.Start(t, "../../examples/vrrp.yaml")}
	l.Apply(t, "busybox", "vrrp")
	const main, vrrp = "$(cat /run/keepalived.pid)", "$(cat /run/vrrp.pid)"

	for name, fault := range map[string]string{
		"killed":              "kill -STOP " + main + " && kill -KILL " + vrrp + " " + main,
		"main process killed": "kill -KILL " + main,
		"frozen":              "kill -STOP " + main + " " + vrrp,
		"VRRP process frozen": "kill -STOP " + vrrp,
	} {
		t.Run(name, func(t *testing.T) {
			was := strings.TrimSpace(l.On(t, "lb1", "echo "+main+"; "+fault))
			l.Eventually(t, "lb1", "systemctl is-active keepalived && [ "+main+" != "+was+" ]")
			l.held(t, name, "lb1")
		})
	}
	t.Run("the last node waits for its peer", func(t *testing.T) {
		l.On(t, "lb2", "systemctl stop keepalived")
		l.On(t, "lb1", "kill -STOP "+main+" && kill -KILL "+vrrp+" "+main)
		l.stays(t, "lb1", 20*time.Second, "lb1", "lb2")
		l.On(t, "lb2", "systemctl start keepalived")
		l.Eventually(t, "lb1", "systemctl is-active keepalived")
		l.held(t, "restarted", "lb1")
	})
	t.Run("the machines stall", func(t *testing.T) {
		was := l.On(t, "lb1", "echo "+main)
		for _, node := range []string{"lb2", "lb1"} {
			l.On(t, node, stall)
		}
		l.stays(t, "lb1", 20*time.Second, "lb1")
		l.held(t, "resumed", "lb1")
		l.stays(t, "lb1", 15*time.Second, "lb1", "lb2")
		if now := l.On(t, "lb1", "test -e /run/stalled && echo "+main); now != was {
			t.Errorf("keepalived was process %s, and is %s", was, now)
		}
	})
	t.Run("upgraded from the watchdog of systemd", func(t *testing.T) {
		const timeout = "$(systemctl show --value -p WatchdogUSec keepalived)"
		l.On(t, "lb1", "systemctl disable --now vrrp-watchdog && sed -i 's/USEC=0/USEC=15000000/' /usr/libexec/keepalived/heartbeat")
		l.Eventually(t, "lb1", "[ "+timeout+" = 15s ]")
		was := l.On(t, "lb1", "echo "+main)
		l.Apply(t, "vrrp")
		l.stays(t, "lb1", 25*time.Second, "lb1", "lb2")
		if now := l.On(t, "lb1", "[ "+timeout+" != 15s ] && echo "+main); now != was {
			t.Errorf("keepalived was process %s, and is %s", was, now)
		}
	})
	t.Run("released without a restart", func(t *testing.T) {
		l.On(t, "lb1", "mv "+conf+" /root/kept && kill -STOP "+main+" "+vrrp)
		l.held(t, "keepalived cannot start", "lb2")
		l.On(t, "lb1", "mv /root/kept "+conf+" && systemctl start keepalived")
		l.held(t, "started", "lb1")
	})
	t.Run("frozen without a watchdog", func(t *testing.T) {
		l.On(t, "lb1", "echo '#!/bin/sh' >/usr/libexec/keepalived/heartbeat && systemctl restart keepalived")
		l.held(t, "restarted", "lb1")
		l.says(t, 2, "no heartbeat reaches vrrp-watchdog", "apply", "vrrp/verify")
		l.On(t, "lb1", "kill -STOP "+main+" "+vrrp)
		l.held(t, "frozen", "lb1lb2")
		l.says(t, 2, "keepalived has been stopped by a signal", "apply", "vrrp/verify")
		l.Apply(t, "vrrp")
		l.held(t, "repaired", "lb1")
	})
	t.Run("the VIP is deleted", func(t *testing.T) {
		for range 6 {
			l.On(t, "lb1", "ip address del 192.168.1.100/24 dev eno1")
			l.held(t, "deleted", "lb1")
		}
	})
	t.Run("a second holder outside the limit", func(t *testing.T) {
		l.On(t, "lb2", "ip address add 192.168.1.100/24 dev eno1")
		l.says(t, 2, "2 nodes hold 192.168.1.100", "apply", "vrrp", "--limit", "lb1")
		l.On(t, "lb2", "systemctl restart keepalived")
		l.held(t, "restarted", "lb1")
	})
	t.Run("backends", func(t *testing.T) {
		routes := func(node, verb string) {
			l.On(t, node, "for n in 1 3 5; do ip route "+verb+" unreachable 192.168.1.$n; done")
		}
		apart := func(verb, first, second, holder string) {
			routes(first, verb)
			l.stays(t, holder, 4*time.Second, "lb1", "lb2")
			routes(second, verb)
			l.stays(t, holder, 30*time.Second, "lb1", "lb2")
		}
		apart("add", "lb1", "lb2", "lb1")
		l.says(t, 2, "the service is down: lb1 reaches no backend", "apply", "vrrp/verify")
		l.Apply(t, "vrrp/verify", "-e", "vrrp.verify.backends=none")
		apart("del", "lb2", "lb1", "lb1")

		routes("lb1", "add")
		l.held(t, "lb1 reaches no backend", "lb2")
		l.Apply(t, "vrrp")
		l.says(t, 2, "the service cannot fail over: lb1 reaches no backend", "apply", "vrrp/verify")
		routes("lb2", "add")
		l.stays(t, "lb2", 30*time.Second, "lb1", "lb2")
		routes("lb1", "del")
		l.held(t, "only lb1 reaches the backends", "lb1")
	})
}

// A new node knows neither the old password nor the old port.
func TestSoakNewNode(t *testing.T) {
	const second = "hrun_address: 192.168.1.10/24\n"
	const third = second + "        lb3:\n          hrun_address: 192.168.1.11/24\n"
	l := pairOf{labtest.Start(t, "../../examples/vrrp.yaml", second, third)}
	l.Edit(t, third, second)
	l.Apply(t, "busybox", "vrrp")
	l.Edit(t, second, third)
	change := []string{"vrrp", "--lock-wait", "1m", "-e", "vrrp.auth=other", "-e", "vrrp.port=8443"}
	started := func(e labtest.Event) bool {
		return e.Host == "lb3" && e.Worked() && strings.HasSuffix(e.Task, " of keepalived.service")
	}
	l.Interrupt(t, started, labtest.Kill(0), change...)
	l.stays(t, "lb1", 15*time.Second, "lb1", "lb2", "lb3")
	l.Apply(t, change...)
	l.stays(t, "lb1", 5*time.Second, "lb1", "lb2", "lb3")
}
