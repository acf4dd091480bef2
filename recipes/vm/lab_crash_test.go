//go:build lab

package vm_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
)

// powered is a recipe that crashes the machine or starts it again, as others do
// it: by what the inventory says.
type powered struct {
	on     bool
	script *string // where the script is left that starts it
}

func (p powered) Build(play *recipes.Play) error {
	h, known, err := vm.Of(play)
	if err != nil || !known {
		return err
	}
	crash, err := h.Crash(node)
	if err != nil {
		return err
	}
	start, err := h.Start(node)
	if err != nil {
		return err
	}
	script, err := h.StartScript(node)
	*p.script = string(script)
	play.Stage("power", []inventory.Host{h.Host}, recipes.RoleFunc(func(h *recipes.Host) error {
		if p.on {
			h.Do(start...)
		} else {
			h.Do(crash)
		}
		return nil
	}))
	return err
}

func (b *bench) notMade(t *testing.T) {
	if _, err := b.run(t, powered{script: new(string)}); err == nil || !strings.Contains(err.Error(), node+": hrun did not create this machine") {
		t.Errorf("crashing a machine that does not exist: %v", err)
	}
}

// A machine that crashes is off the network in the same moment; it is started
// again by a script or by tasks, and has lost nothing that was on its disk.
func (b *bench) crashed(t *testing.T) {
	var script string
	b.must(t, "echo kept >data; sudo ip addr add 192.168.4.30/27 dev enp0s3.41; sync")
	for _, by := range []string{"script", "tasks"} {
		boot := b.must(t, "cat /proc/sys/kernel/random/boot_id; cat data")
		if c, err := b.run(t, powered{script: &script}); err != nil || c.Changed != 1 {
			t.Fatalf("the crash: %v, %d changed", err, c.Changed)
		}
		links, err := exec.CommandContext(t.Context(), "ip", "-n", hypervisor.Namespace(b.Name, node), "-br", "link").CombinedOutput()
		if err != nil || strings.Contains(string(links), "enp0s3.41") {
			t.Errorf("its network is still there: %v\n%s", err, links)
		}
		if out, err := b.ssh(t, "true"); err == nil {
			t.Errorf("it still answers: %s", out)
		}
		if c, err := b.run(t, powered{script: &script}); err != nil || c.Changed != 0 {
			t.Errorf("a second crash: %v, %d changed", err, c.Changed)
		}
		started := 2 // to switch it on, and to wait for it
		if by == "script" {
			startsOnce(t, script)
			b.awaitLogin(t, "true")
			b.unplug(t)
			start(t, script) // what was left of it by a crash that was interrupted
			b.awaitLogin(t, "true")
			started = 1 // it may not be ready yet
		}
		if c, err := b.run(t, powered{on: true, script: &script}); err != nil || c.Changed > started {
			t.Errorf("started: %v, %d changed", err, c.Changed)
		}
		out := b.must(t, "cat /proc/sys/kernel/random/boot_id; cat data")
		if out == boot || !strings.HasSuffix(out, "kept") {
			t.Errorf("after the crash: %q, before: %q", out, boot)
		}
		if out := b.must(t, "ip -br addr show enp0s3.41"); strings.Contains(out, "192.168.4.30/27") || !strings.Contains(out, "192.168.4.1/27") {
			t.Errorf("its addresses: %s", out)
		}
	}
}

// startsOnce checks that overlapping starts do not take a starting machine for dead.
func startsOnce(t *testing.T, script string) {
	t.Helper()
	const counted = "setsid() { echo keeper >>\"$0\"; exec env setsid \"$@\"; }\n"
	log := filepath.Join(t.TempDir(), "starts")
	out, err := exec.CommandContext(t.Context(), "sh", "-c", counted+script+" &\n"+script+" && wait $! && "+script+` && cat "$0"`, log).CombinedOutput()
	if err != nil || string(out) != "keeper\n" {
		t.Fatalf("want one keeper: %v\n%s", err, out)
	}
}

func start(t *testing.T, script string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script).CombinedOutput(); err != nil {
		t.Fatalf("the script: %v\n%s", err, out)
	}
}

// unplug removes the interfaces by which the machine is reached, and nothing else of it.
func (b *bench) unplug(t *testing.T) {
	t.Helper()
	const links = "for link in $(ip -n $0 -o link show type veth | sed 's/^[0-9]*: *\\(p[0-9a-f]*\\)@.*/\\1/p; d'); do ip -n $0 link del $link || exit; done"
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", links, hypervisor.Namespace(b.Name, "net")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
