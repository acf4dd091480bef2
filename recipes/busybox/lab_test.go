//go:build lab

package busybox_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func TestLabBastion(t *testing.T) {
	b := labtest.Prepare(t, "testdata/lab.yaml")
	// Before anything is there, a check says what would be done, and does nothing.
	foreseen := b.Summary(t, "vm", "busybox", "--check")
	if foreseen["busybox"].Waiting == 0 || foreseen["localhost"].Planned == 0 {
		t.Errorf("a check of nothing says %+v", foreseen)
	}
	b.Apply(t, "vm")
	foreseen = b.Summary(t, "busybox", "--check")
	if foreseen["busybox"].Planned == 0 {
		t.Errorf("a check of a new machine says %+v", foreseen)
	}
	if left := b.On(t, "busybox", "for f in /etc/dnsmasq.d /etc/ssh/ssh_known_hosts ~debian/.ssh/id_ed25519; do [ ! -e $f ] || echo $f; done"); left != "" {
		t.Errorf("a check left %s", left)
	}
	b.Apply(t, "busybox")
	if again := b.Summary(t, "busybox"); again["busybox"].Changed != 0 || again["busybox"].Trips > 2 {
		t.Errorf("a second run does %+v", again)
	}

	// The user of the bastion goes on by name, and is not asked for anything.
	for _, name := range []string{"hapx-node01", "hapx-node01.kube.demo", "192.168.4.21"} {
		if got := b.On(t, "busybox", "su - debian -c 'ssh -o BatchMode=yes "+name+" hostname'"); got != "hapx-node01\n" {
			t.Errorf("ssh %s: %s", name, got)
		}
	}
	if got := b.On(t, "hapx-node01", "[ ! -e ~debian/.ssh/authorized_keys ] || cat ~debian/.ssh/authorized_keys"); got != "" {
		t.Errorf("the node lets in keys: %s", got)
	}

	// The node asks the bastion for names, and by its address only.
	const ask = "echo nameserver 192.168.4.30 >/etc/resolv.conf && getent ahostsv4 kube-mast01.kube.demo | head -n 1; getent hosts www.example || echo none"
	if got := b.On(t, "hapx-node01", ask); strings.Join(strings.Fields(got), " ") != "192.168.1.21 STREAM kube-mast01.kube.demo none" {
		t.Errorf("the node is told %s", got)
	}
	if got := b.On(t, "busybox", `ss -Hlntu 'sport = 53' | awk '$5 !~ /^\[fe80:/ { print $5 }' | sort -u`); got != "192.168.4.30:53\n" {
		t.Errorf("the bastion listens on %s", got)
	}
	b.On(t, "busybox", "systemctl show -p ExecStartPost dnsmasq | grep 'ip address change.*code=exited ; status=0'")

	// A drop-in that would stop dnsmasq from starting fails the run before the restart.
	b.On(t, "busybox", "echo bind-interfaces >/etc/dnsmasq.d/lxc && echo >>/etc/systemd/system/dnsmasq.service.d/hrun.conf")
	if out, errs, code := b.Run(t, "apply", "busybox"); code != 2 || !strings.Contains(out+errs, "/etc/dnsmasq.d/lxc") {
		t.Errorf("with bind-interfaces: exit %d\n%s%s", code, out, errs)
	}
	b.On(t, "busybox", "systemctl is-active dnsmasq")

	// Handlers cope with a unit at its start limit, and notice one that does not exist.
	b.On(t, "busybox", `printf '[Unit]\nStartLimitIntervalSec=1h\nStartLimitBurst=1\n' >/etc/systemd/system/dnsmasq.service.d/limit.conf && systemctl daemon-reload &&
! systemctl restart dnsmasq && rm /etc/dnsmasq.d/lxc && ! systemctl restart dnsmasq`)
	b.On(t, "busybox", string(systemd.Restart("dnsmasq").Do()))
	missing := systemd.Reload("none")
	if out, err := b.Try(t, "busybox", string(sh.Subshell(missing.Paid())+" || "+sh.Subshell(missing.Do())+" 2>&1")); err == nil || !strings.Contains(out, "there is no unit none.service") {
		t.Errorf("a missing unit: %v, %s", err, out)
	}
}
