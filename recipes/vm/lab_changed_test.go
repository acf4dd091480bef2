//go:build lab

package vm_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/nspawn"
)

// A machine that may hold data is recreated only if that is allowed; it has
// the host key that it had before.
func (b *bench) changed(t *testing.T) {
	before := b.must(t, "cat /etc/ssh/ssh_host_ed25519_key.pub; echo kept >data")
	b.params.Timezone = "Europe/Berlin"
	_, err := b.run(t, vm.Recipe{Parameters: b.params})
	var changed *nspawn.ChangedError
	if !errors.As(err, &changed) || changed.Machine != node {
		t.Fatalf("error %v", err)
	}
	if got := b.must(t, "cat data"); got != "kept" {
		t.Errorf("the data is %q", got)
	}
	b.params.Remake = true
	b.up(t)
	if got := b.must(t, "cat /etc/timezone; cat /etc/ssh/ssh_host_ed25519_key.pub; ls"); !strings.HasPrefix(got, "Europe/Berlin") || !strings.Contains(got, before) || strings.HasSuffix(got, "data") {
		t.Errorf("the recreated machine has %s", got)
	}
}

// Two labs with the same addresses do not meet, and go separately.
func (b *bench) neighbour(t *testing.T) {
	other := newBench(t, "ansible_user: debian", "ansible_user: debian\n        ansible_become: true")
	other.up(t)
	t.Run("grows", other.grows)
	b.must(t, "echo first >which")
	other.must(t, "echo other >which")
	t.Run("certificates only", other.certificatesOnly)
	other.down(t)
	if got := b.must(t, "cat which; ip -br -4 addr show enp0s3.41"); !strings.HasPrefix(got, "first\n") || !strings.Contains(got, "192.168.4.1/27") {
		t.Errorf("the lab that stays has %q", got)
	}
	if out, _ := other.ssh(t, "true"); !strings.Contains(out, "Connection refused") {
		t.Errorf("the lab that was removed still answers: %s", out)
	}
}

// One more host makes one more machine, which hrun reaches by name through the first.
func (b *bench) grows(t *testing.T) {
	const bootID = "cat /proc/sys/kernel/random/boot_id"
	before := b.must(t, bootID)
	b.Edit(t, "        busybox:", "        node01: {hrun_via: busybox, hrun_address: 192.168.4.21/27}\n        busybox:")
	b.load(t, b.Inventory)
	b.up(t)
	if b.must(t, bootID) != before {
		t.Error("the first machine was restarted")
	}
	if c := b.up(t); c.Changed != 0 {
		t.Errorf("a second run changes %d tasks", c.Changed)
	}
}

// The next run completes the machines that a killed run has half created.
func (b *bench) halfMade(t *testing.T) {
	for _, name := range []string{"net", node} {
		// ip-netns(8) makes the file first, and then mounts the namespace on it.
		if out, err := exec.Command("ip", "netns", "add", hypervisor.Namespace(b.Name, name)).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if out, err := exec.Command("umount", "/run/netns/"+hypervisor.Namespace(b.Name, name)).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	upper := filepath.Join(b.params.State, b.Name, "machines", node, "upper/etc")
	if err := os.MkdirAll(upper, 0o700); err != nil {
		t.Fatal(err)
	}
	b.up(t)
	if c := b.up(t); c.Changed != 0 {
		t.Errorf("a second run changes %d tasks", c.Changed)
	}
	b.must(t, "true")
}

// A half-created lab is removed too.
func TestLabHalfGone(t *testing.T) {
	b := newBench(t)
	namespace := hypervisor.Namespace(b.Name, "net")
	if out, err := exec.Command("ip", "netns", "add", namespace).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if out, err := exec.Command("umount", "/run/netns/"+namespace).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	b.down(t)
	if _, err := os.Lstat("/run/netns/" + namespace); !os.IsNotExist(err) {
		t.Errorf("the file of the namespace is left: %v", err)
	}
}
