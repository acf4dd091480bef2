package converge

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

func TestContainersOfOneNameMayBeDifferentMachines(t *testing.T) {
	machine := func(kind inventory.Kind, c inventory.Container) string {
		return machineOf(inventory.Host{Name: "web", Connection: inventory.Connection{Kind: kind, Container: c}})
	}
	for _, c := range []struct {
		kind  inventory.Kind
		other inventory.Container
		same  bool
	}{
		{inventory.LXD, inventory.Container{Remote: "far"}, false},
		{inventory.Kubectl, inventory.Container{Args: []string{"--namespace=test"}}, false},
		{inventory.Kubectl, inventory.Container{ExecArgs: []string{"--container=proxy"}}, false},
		{inventory.Docker, inventory.Container{Name: "db"}, false},
		{inventory.Docker, inventory.Container{Name: "web", User: "app", ExecArgs: []string{"--workdir=/srv"}}, true},
	} {
		if same := machine(c.kind, c.other) == machine(c.kind, inventory.Container{}); same != c.same {
			t.Errorf("%s %+v: the same machine: %t", c.kind, c.other, same)
		}
	}
}

// rebooting always plans a reboot.
type rebooting struct{ tasks.Task }

func (rebooting) Plan(string) (c tasks.Change, _ error) {
	c.Differ("boot", "old", "new", "false")
	c.Reboots = time.Minute
	return c, nil
}

func TestChrootIsNeverRebooted(t *testing.T) {
	it := &item{step: &program.Step{}, task: rebooting{}, host: &Host{fleet: &Fleet{}}}
	it.host.inventory.Connection.Kind = inventory.Chroot
	if p := it.planFrom(""); p.err == nil || p.fixable() || !strings.Contains(p.err.Error(), "would reboot the control node") {
		t.Errorf("the plan has the error %v", p.err)
	}
}
