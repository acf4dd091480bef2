//go:build lab

package e2e_test

import (
	"os"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// asCommand is set where the test's own binary is to be the command hrun, with
// the recipes of these tests.
const asCommand = "HRUN_TRIALS_COMMAND"

var nodes = []string{"node01", "node02"}

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		os.Exit(cli.Main(
			cli.Of("vm", "the machines", vm.Recipe{}),
			cli.Of("vm/down", "no machines", vm.Down{}),
			cli.Of("faulty", "a task that cannot succeed", faulty{}),
			cli.Of("everything", "a task of nearly every kind", everything{}),
			cli.Of("service", "a service that tells what it has read", service{}),
			cli.Of("deploy", "a release with a rollback", deploy{}),
			cli.Of("users", "tasks of other users", users{}),
		))
	}
	os.Exit(m.Run())
}

// lab is the machines of these tests.
type lab struct{ *labtest.Lab }

// start makes a lab whose hrun command is the binary of the test.
func start(t testing.TB) lab {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(labtest.BinaryIs, self)
	t.Setenv(asCommand, "1")
	return lab{labtest.Start(t, "testdata/lab.yaml")}
}

func TestLabTasks(t *testing.T) {
	l := start(t)
	t.Run("faults are reported", l.faultsAreReported)
	t.Run("every task", l.everyTask)
	t.Run("killed at any moment", l.killedAtAnyMoment)
	t.Run("killed deploy", l.killedDeploy)
	t.Run("other users through sudo", l.otherUsersThroughSudo)
}
