//go:build lab && soak

package vrrp_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// Routers with different passwords ignore each other, but only one may hold the VIP.
func TestSoakInterruptedChange(t *testing.T) {
	const url = "https://192.168.1.100:6443/healthz"
	l := pairOf{labtest.Start(t, "../../examples/vrrp.yaml")}
	l.Apply(t, "busybox", "vrrp")
	password := func(text string) string { return "--extra-vars=vrrp.auth=" + text }
	// lb2 reloads first. It would need less than 4 s to take the VIP.
	interrupt := func(t *testing.T, task, change string) {
		l.Interrupt(t, func(e labtest.Event) bool { return e.Host == "lb2" && e.Worked() && e.Task == task }, labtest.Kill(0), "vrrp", change)
	}
	standsBack := func(t *testing.T) {
		t.Helper()
		l.stays(t, "lb1", 10*time.Second, "lb2")
		l.held(t, "unfinished", "lb1")
	}
	finish := func(t *testing.T, change string) {
		t.Helper()
		l.Apply(t, "vrrp", "vrrp/verify", "--lock-wait", "1m", change)
		l.held(t, "finished", "lb1")
		events, _ := l.Events(t, "vrrp", change)
		if c := labtest.Total(events); c.Changed != 0 || c.Trips != 1 {
			t.Errorf("the next run has changed %d in %d trips", c.Changed, c.Trips)
		}
	}

	t.Run("between the reloads", func(t *testing.T) {
		clients := l.Watch(t, "busybox", url, 5*time.Second)
		interrupt(t, "handler "+keepalived.Reload, password("first"))
		standsBack(t)
		l.says(t, 2, "a change is unfinished: lb1 may still run with the old settings", "apply", "vrrp/verify", password("first"))
		finish(t, password("first"))
		if seen := clients.End(t); seen.Lost > 0 {
			t.Errorf("clients saw %+v", seen)
		} else {
			t.Logf("clients saw %+v", seen)
		}
	})
	t.Run("the backup reboots, and the master fails", func(t *testing.T) {
		interrupt(t, "file /etc/keepalived/keepalived.conf", password("second"))
		boot := l.On(t, "lb2", "cat /proc/sys/kernel/random/boot_id; systemd-run -q --on-active=1 systemctl reboot")
		l.Eventually(t, "lb2", "! grep -qF "+boot[:36]+" /proc/sys/kernel/random/boot_id && systemctl is-active keepalived")
		standsBack(t)
		clients := l.Watch(t, "busybox", url, time.Second)
		l.On(t, "lb1", "systemctl stop haproxy")
		l.held(t, "haproxy stopped on lb1", "lb2")
		l.Eventually(t, "busybox", "curl -skf -m 2 "+url)
		t.Logf("clients saw %+v", clients.End(t))
		finish(t, password("second"))
	})
	t.Run("saved plan", func(t *testing.T) {
		plan := l.Beside("change.plan")
		l.says(t, 0, "contested VIPs", "plan", "vrrp", password("third"), "-o", plan)
		l.Apply(t, plan, password("third"))
		l.Apply(t, "vrrp", "vrrp/verify", password("third"), "--assert-idempotent")
	})
}
