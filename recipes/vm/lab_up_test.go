//go:build lab

package vm_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// The image and its packages are made even if no machine is to be started.
func TestLabImage(t *testing.T) {
	b := newBench(t)
	b.params.Machine.Start = new(false)
	b.up(t)
	if c := b.up(t); c.Changed != 0 {
		t.Errorf("a second run changes %d tasks", c.Changed)
	}
	if out, err := b.ssh(t, "true"); err == nil {
		t.Errorf("the machine was started: %s", out)
	}
}

// One machine goes through all parts, in this order, because booting is expensive.
func TestLabMachine(t *testing.T) {
	b := newBench(t, "provider: nspawn", "provider: nspawn, networks: [{name: ring1, nic: enp0s8, addresses: {busybox: 10.0.0.1/24}}]")
	type part struct {
		name string
		test func(*testing.T)
	}
	for _, part := range slices.Concat(
		[]part{{"not made", b.notMade}, {"half made", b.halfMade}, {"as described", b.asDescribed}},
		soak.Subset(t, 1, part{"rebooted", b.rebooted}, part{"killed", b.killed}, part{"crashed", b.crashed}, part{"changed", b.changed}, part{"neighbour", b.neighbour}),
		[]part{{"removed", b.removed}},
	) {
		if !t.Run(part.name, part.test) {
			break // the next one builds on it
		}
	}
}

// A machine is as described, and can install packages although nothing leads out of it.
func (b *bench) asDescribed(t *testing.T) {
	for command, want := range map[string]string{
		"hostname -f":                      node + ".kube.demo",
		"getent hosts " + node:             "192.168.4.1     " + node + ".kube.demo " + node,
		"sudo -n id -u":                    "0",
		"systemctl is-system-running":      "running",
		"ip -br -4 addr show enp0s3.41":    "192.168.4.1/27",
		"ip -br -4 addr show enp0s8":       "10.0.0.1/24",
		"ip route show default | wc -l":    "0",
		"cat /etc/ssh/ca.pub":              "ssh-ed25519 ",
		"date +%Z":                         "UTC",
		"sudo sshd -T | grep -i ^password": "passwordauthentication no",
	} {
		if got := b.must(t, command); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
	if c := b.up(t); c.Changed != 0 || c.Trips > 2 {
		t.Errorf("a second run changes %d tasks in %d trips", c.Changed, c.Trips)
	}

	b.must(t, "sudo apt-get -q update && sudo DEBIAN_FRONTEND=noninteractive apt-get -q -y install haproxy")
	if got := b.must(t, "systemctl is-active haproxy"); got != "active" {
		t.Errorf("haproxy is %s", got)
	}
}

// Whichever process of a machine is killed, the next run restores it with its data.
func (b *bench) killed(t *testing.T) {
	b.must(t, "echo kept >data; sudo ip addr add 192.168.4.30/27 dev enp0s3.41; sync")
	machine, forward := "machine/"+node, "forward/"+b.Port+"-"+node
	cases := []struct{ name, killed, ends string }{
		{"nspawn", machine + "/supervisor", machine},
		{"init", machine + "/payload/init.scope", machine},
		{"keeper", machine, machine},
		{"forward", forward, forward},
	}
	for _, c := range soak.Sample(t, 2, cases...) {
		t.Run(c.name, func(t *testing.T) {
			b.kill(t, c.killed)
			labtest.Await(t, time.Minute, c.ends+" has ended", func() (string, bool) {
				left := b.processes(t, c.ends)
				return fmt.Sprint(left), len(left) == 0
			})
			if c, err := b.check(t); err != nil || c.Planned == 0 {
				t.Errorf("check plans %d changes, error %v", c.Planned, err)
			}
			if c := b.up(t); c.Changed == 0 {
				t.Error("nothing was done")
			}
			if got := b.must(t, "cat data"); got != "kept" {
				t.Errorf("the data is %q", got)
			}
			if got := b.must(t, "ip -br -4 addr"); c.ends == machine && strings.Contains(got, "192.168.4.30") {
				t.Errorf("an address survived the crash: %s", got)
			}
			if c := b.up(t); c.Changed != 0 {
				t.Errorf("a second run changes %d tasks", c.Changed)
			}
		})
	}
}

// kill sends SIGKILL to the processes of a control group, not to those of the
// groups below it.
func (b *bench) kill(t *testing.T, group string) {
	t.Helper()
	pids := b.processes(t, group)
	if len(pids) == 0 {
		t.Fatalf("%s has no process", group)
	}
	for _, pid := range pids {
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) { // it may just have ended
			t.Fatal(err)
		}
	}
}

// processes returns those of a control group itself.
func (b *bench) processes(t *testing.T, group string) (pids []int) {
	t.Helper()
	tree := "/sys/fs/cgroup/systemd"
	if _, err := os.Stat(tree); err != nil {
		tree = "/sys/fs/cgroup"
	}
	list, err := os.ReadFile(filepath.Join(tree, "hrun", b.params.Lab, group, "cgroup.procs"))
	if err != nil {
		t.Fatal(err)
	}
	for _, word := range strings.Fields(string(list)) {
		pid, err := strconv.Atoi(word)
		if err != nil {
			t.Fatal(err)
		}
		pids = append(pids, pid)
	}
	return pids
}

// Down leaves nothing behind, even of a broken lab.
func (b *bench) removed(t *testing.T) {
	b.kill(t, "machine/"+node) // the keeper; the container goes on
	b.down(t)
	left := func(format string, args ...any) string {
		out, err := exec.Command("sh", "-c", "lab="+b.Name+"; "+fmt.Sprintf(format, args...)).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	for what, got := range map[string]string{
		"groups":     left("for g in /sys/fs/cgroup/hrun/$lab* /sys/fs/cgroup/*/hrun/$lab*; do [ ! -e \"$g\" ] || echo \"$g\"; done"),
		"namespaces": left("ip netns list | grep hrun-$lab- | cat"),
		"mounts":     left("grep -F %s /proc/self/mountinfo | cat", b.Dir),
		"files":      left("find %s -mindepth 1", b.params.State),
		"processes":  left("cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' ' | grep -o \"hrun-$lab-[a-z0-9]\\+\" | cat"),
	} {
		if got != "" {
			t.Errorf("%s are left: %s", what, got)
		}
	}
	if _, err := os.Stat(b.Beside(".hrun/known_hosts")); !os.IsNotExist(err) {
		t.Errorf("host keys are still known: %v", err)
	}
	if _, err := os.Stat(b.Beside(".hrun/secrets/ssh-ca")); err != nil {
		t.Errorf("the secrets went too: %v", err)
	}
	if c, err := b.run(t, vm.Down{Parameters: b.params}); err != nil || c.Changed != 0 {
		t.Errorf("a second time changes %d tasks, error %v", c.Changed, err)
	}
}
