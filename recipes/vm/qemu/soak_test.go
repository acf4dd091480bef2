//go:build soak

package qemu_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// cluster is the example on virtual machines.
type cluster struct{ *labtest.Lab }

func newCluster(t *testing.T) cluster {
	t.Helper()
	return cluster{labtest.Prepare(t, "../../../examples/hapx.yaml", "\n    vm:\n", "\n    vm:\n      provider: qemu\n      boot: 15m\n")}
}

// state returns the directory of the machines.
func (c cluster) state() string { return "/var/lib/hrun/lab/" + c.Name }

// patiently adds the options for emulated machines, on which a login takes seconds.
func patiently(args ...string) []string { return append(args, "-T", "60", "--lock-wait", "5m") }

// ssh runs a script as root on a machine.
func (c cluster) ssh(t *testing.T, machine, script string) string {
	t.Helper()
	out, err := c.AsUser(t, machine, string(sh.Cmd("sudo", "sh", "-c", script)))
	if err != nil {
		t.Fatalf("%s: %s: %v: %s", machine, script, err, out)
	}
	return strings.TrimSpace(out)
}
