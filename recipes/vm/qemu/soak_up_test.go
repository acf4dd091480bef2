//go:build soak

package qemu_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// The whole way on virtual machines: an image is built, three machines
// configure themselves, the bastion and the cluster are set up with nothing but
// certificates, its address answers, and all of it is removed.
func TestSoakClusterOnQemu(t *testing.T) {
	c := newCluster(t)
	example := func(more ...string) []string { return append(patiently("vm", "busybox", "hapx"), more...) }

	if s := c.Summary(t, example("--check")...); s["localhost"].Planned == 0 || s["hapx-node01"].Waiting == 0 {
		t.Errorf("check from nothing says %+v", s)
	}
	if _, err := os.Stat(c.state()); !os.IsNotExist(err) {
		t.Errorf("check has made machines: %v", err)
	}

	c.Interrupt(t, func(e labtest.Event) bool { return e.Task == "disks of machine busybox" && e.Result == "changed" }, labtest.Kill(0), example()...)
	c.Apply(t, example()...)
	c.isUp(t)
	c.Apply(t, example("--assert-idempotent")...)
	c.memory(t)

	c.Apply(t, "vm/down", "--yes")
	// A control group that is gone had no process left in it.
	left := fmt.Sprintf("ls -d /run/netns/hrun-%[1]s-* /sys/fs/cgroup/hrun/%[1]s /sys/fs/cgroup/*/hrun/%[1]s %s 2>/dev/null", c.Name, c.state())
	if out, _ := exec.Command("sh", "-c", left).Output(); len(out) > 0 {
		t.Errorf("these are left:\n%s", out)
	}
}

// isUp looks at the cluster from outside of hrun.
func (c cluster) isUp(t *testing.T) {
	t.Helper()
	if got := c.ssh(t, "busybox", `curl -s -m 20 -o /dev/null -w '%{http_code}' -u admin:admin http://192.168.4.20:32700/`); got != "200" {
		t.Errorf("the cluster's address answers %q", got)
	}
	status := c.ssh(t, "hapx-node01", "crm_mon -1")
	if !strings.Contains(status, "Online: [ hapx-node01 hapx-node02 ]") {
		t.Errorf("the cluster is not whole:\n%s", status)
	}
	for _, node := range []string{"hapx-node01", "hapx-node02"} {
		for script, want := range map[string]string{
			"find /root /home -name authorized_keys -size +0":        "",
			"ip -d -o link show enp0s3.41 | grep -o 'vlan .* id 41'": "vlan protocol 802.1Q id 41",
			"ip route show default":                                  "",
			"cloud-init status":                                      "status: done",
			"systemctl --failed --no-legend":                         "",
		} {
			if got := c.ssh(t, node, script+" || :"); got != want {
				t.Errorf("%s: %s: %q, want %q", node, script, got, want)
			}
		}
	}
}

// memory gives the bastion more, which is refused while it is on, unless it may
// be switched off and on.
func (c cluster) memory(t *testing.T) {
	t.Helper()
	c.Edit(t, "        busybox:\n", "        busybox:\n          vm_machine: {memory: 1280}\n")
	out, errs, code := c.Run(t, patiently("apply", "vm")...)
	out += errs
	if code != 2 || !strings.Contains(out, "busybox is running with memory 1024 MiB but is now configured with memory 1280 MiB") {
		t.Errorf("exit %d: %s", code, out)
	}
	before := c.ssh(t, "busybox", "cat /proc/sys/kernel/random/boot_id && touch /root/kept")
	c.Apply(t, patiently("vm", "-e", "vm.restart=true")...)
	if after := c.ssh(t, "busybox", "ls /root/kept && cat /proc/sys/kernel/random/boot_id && awk '/MemTotal/ && $2 > 1024 * 1100 { print \"more\" }' /proc/meminfo"); after == before || !strings.HasPrefix(after, "/root/kept\n") || !strings.HasSuffix(after, "\nmore") {
		t.Errorf("after it was switched off and on: %q, before: %q", after, before)
	}
}
