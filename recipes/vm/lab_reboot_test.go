//go:build lab

package vm_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/reboot"
)

// apply runs roles on the machine, over SSH and as root, and returns each task's result.
func (b *bench) apply(t *testing.T, role recipes.RoleFunc) string {
	t.Helper()
	in, _ := b.inventory.Host(node)
	in.Connection.Become.Enabled = true
	var results []string
	started := time.Now()
	c := b.client(func(e report.Event) {
		switch e.Kind {
		case report.Task:
			results = append(results, e.Task+"="+string(e.Result))
			t.Logf("%6.2fs %s: %s %v %s", time.Since(started).Seconds(), e.Task, e.Result, e.Err, e.Stderr)
		case report.Progress:
			t.Logf("%6.2fs %s: %s", time.Since(started).Seconds(), e.Task, e.Line)
		}
	})
	if _, err := c.Apply(t.Context(), recipeFunc(func(p *recipes.Play) error {
		p.Stage("s", []inventory.Host{in}, role)
		return nil
	})); err != nil {
		t.Error(err)
	}
	return strings.Join(results, ", ")
}

// A machine is rebooted by a task and by a handler, and the run continues.
func (b *bench) rebooted(t *testing.T) {
	boot := func() string { return b.must(t, "cat /proc/sys/kernel/random/boot_id") }
	first := boot()
	b.must(t, "echo kept >data")
	needed := file.Content{Path: "/run/reboot-required", Body: "*** System restart required ***\n"} // gone after a boot
	got := b.apply(t, func(h *recipes.Host) error {
		h.Do(needed, reboot.Host{Within: 2 * time.Minute}, file.Content{Path: "/root/after", Body: "x"})
		return nil
	})
	if want := "file /run/reboot-required=changed, reboot=changed, file /root/after=changed"; got != want {
		t.Errorf("the task: %s", got)
	}
	second := boot()
	if second == first {
		t.Error("it was not booted")
	}
	role := func(h *recipes.Host) error {
		done := h.Handler("boot", reboot.Now{Within: 2 * time.Minute})
		h.DoThen(file.Content{Path: "/etc/sysctl.d/90-lab.conf", Body: "# nothing\n"}, done)
		h.Do(reboot.Host{})
		return nil
	}
	if got := b.apply(t, role); got != "file /etc/sysctl.d/90-lab.conf=changed, reboot=ok, handler boot=changed" {
		t.Errorf("the handler: %s", got)
	}
	third := boot()
	if third == second {
		t.Error("it was not booted by the handler")
	}
	if got := b.apply(t, role); strings.Contains(got, "changed") || boot() != third {
		t.Errorf("the next run: %s", got)
	}
	b.up(t)
	if got := b.must(t, "cat data; ip -br -4 addr show enp0s3.41"); !strings.Contains(got, "kept") || !strings.Contains(got, "192.168.4.1/27") {
		t.Errorf("after the reboots: %s", got)
	}
}
