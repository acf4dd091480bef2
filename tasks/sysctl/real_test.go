package sysctl

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// This sets real kernel parameters, in a private network namespace, so the machine is not affected.
func TestValueForReal(t *testing.T) {
	value := func(key, value string) func(string) tasks.Task {
		return func(root string) tasks.Task { return Value{Key: key, Value: value, File: root + conf} }
	}
	file := tree(map[string]string{conf: "# mine\n"})
	taskstest.Conform(t,
		taskstest.Case{Name: "switch", Network: true, Task: value("net.ipv4.ip_nonlocal_bind", "1"), Setup: file},
		taskstest.Case{Name: "several numbers", Network: true, Task: value("net.ipv4.ip_local_port_range", "1024 65000"), Setup: file},
		taskstest.Case{Name: "hexadecimal", Network: true, Task: value("net.ipv4.tcp_fastopen", "0x403"), Setup: file},
		taskstest.Case{Name: "ports", Network: true, Task: value(reservedPorts, "10051,80,10050,70-90"), Setup: file},
		taskstest.Case{Name: "no ports", Network: true, Task: value(reservedPorts, ""), Setup: file, Prepare: "echo 80 >/proc/sys/net/ipv4/ip_local_reserved_ports"},
		taskstest.Case{Name: "in sync", Network: true, Task: value("net.ipv4.ip_nonlocal_bind", "1"), InSync: true,
			Setup: tree(map[string]string{conf: "net.ipv4.ip_nonlocal_bind = 1\n"}), Prepare: "echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind"},
	)
}

func TestKernelSpellsTheValueDifferently(t *testing.T) {
	h := configured(t, "dash")
	_, r := h.Apply(Value{Key: "net.ipv4.tcp_rmem", Value: "4096 8192"})
	if r.Status == 0 || !strings.Contains(r.Stderr, `prints it as "4096 8192 `) {
		t.Errorf("exited with %d and said %q", r.Status, r.Stderr)
	}
}

// configured is a host with parameters of its own for the network, and a directory
// of its own in place of /etc/sysctl.d.
func configured(t *testing.T, kind string) *taskstest.Host {
	t.Helper()
	h := taskstest.NewHost(t, kind, nil)
	h.Isolate("-n", "-m")
	if err := h.Run(`mkdir "$ROOT/d" && /bin/mount --bind "$ROOT/d" /etc/sysctl.d`).Err(); err != nil {
		t.Fatal(err)
	}
	return h
}

// Turning forwarding on resets accept_redirects to 0.
func TestForwardingComesFirstAtBoot(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := configured(t, kind)
		tree(map[string]string{
			"/d/60-hrun-net.ipv4.ip_forward.conf":          "net.ipv4.ip_forward = 0\n",
			"/d/60-hrun-net.ipv6.conf.all.forwarding.conf": "# mine\nnet.ipv6.conf.all.forwarding = 0\nnet.ipv4.tcp_ecn = 1",
		})(t, h.Root)
		for _, v := range []Value{
			{Key: "net.ipv4.ip_forward", Value: "1"},
			{Key: "net.ipv6.conf.all.forwarding", Value: "1"},
			{Key: "net.ipv4.conf.all.accept_redirects", Value: "1"},
		} {
			if _, r := h.Apply(v); r.Err() != nil {
				t.Fatal(r.Err())
			}
			if left, err := h.Plan(v); err != nil || !left.Empty() {
				t.Errorf("%s: left to do: %s%v", v, taskstest.Differences(left), err)
			}
		}
		r := h.Run(`cd /proc/sys/net && echo 0 >ipv4/ip_forward && echo 0 >ipv6/conf/all/forwarding && echo 0 >ipv4/tcp_ecn && echo 0 >ipv4/conf/all/accept_redirects &&
for f in /etc/sysctl.d/*.conf; do sysctl -p "$f" >&2 || exit; done
cat ipv4/ip_forward ipv6/conf/all/forwarding ipv4/tcp_ecn ipv4/conf/all/accept_redirects; ls /etc/sysctl.d`)
		want := `1
1
1
1
59-hrun-net.ipv4.ip_forward.conf
59-hrun-net.ipv6.conf.all.forwarding.conf
60-hrun-net.ipv4.conf.all.accept_redirects.conf
60-hrun-net.ipv6.conf.all.forwarding.conf
`
		if r.Stdout != want {
			t.Errorf("%s: after a boot there is\n%s%s, want\n%s", kind, r.Stdout, r.Stderr, want)
		}
	}
}

// A later file wins at boot, which a run would otherwise notice only afterwards.
func TestOverruledAtBoot(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := configured(t, kind)
		tree(map[string]string{
			"/d/10-first.conf": "net.ipv4.conf.all.rp_filter = 2\n",
			"/d/90-later.conf": "-net/ipv4/conf/all/rp_filter=2\nnet.ipv4.conf.all.rp_filter = 0\n",
		})(t, h.Root)
		for value, want := range map[string]string{"0": "", "1": "will be 0, not 1: /etc/sysctl.d/90-later.conf is read after"} {
			c, r := h.Apply(Value{Key: "net.ipv4.conf.all.rp_filter", Value: value})
			if r.Err() != nil || !strings.Contains(c.Warning, want) || (c.Warning == "") != (want == "") {
				t.Errorf("%s: for %s the warning is %q, %v", kind, value, c.Warning, r.Err())
			}
		}
	}
}

// From Debian 13 on, nothing leads from sysctl.d to /etc/sysctl.conf.
func TestFileThatIsNotReadAtBoot(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := configured(t, kind)
		if err := h.Run("/bin/mount -t tmpfs none /run && mkdir -p /run/systemd/system").Err(); err != nil {
			t.Fatal(err)
		}
		if c, err := h.Plan(Value{Key: "net.ipv4.ip_forward", Value: "1", File: "/etc/mine.conf"}); err != nil || c.Empty() || !strings.Contains(c.Warning, "/etc/mine.conf is not read at boot") {
			t.Errorf("%s: %+v, %v", kind, c, err)
		}
		v := Value{Key: "net.ipv4.ip_forward", Value: "1", File: "/etc/sysctl.conf"}
		if _, err := h.Plan(v); err == nil || !strings.Contains(err.Error(), "/etc/sysctl.conf is not read at boot") {
			t.Errorf("%s: %v", kind, err)
		}
		if err := h.Run("ln -s ../sysctl.conf /etc/sysctl.d/99-sysctl.conf").Err(); err != nil {
			t.Fatal(err)
		}
		if _, err := h.Plan(v); err != nil {
			t.Errorf("%s: with a link: %v", kind, err)
		}
	}
}
