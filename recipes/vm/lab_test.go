//go:build lab

package vm_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// bench is a lab whose recipes run in the process of the test, which can then inspect
// their errors and add recipes of its own.
type bench struct {
	*labtest.Lab
	inventory *inventory.Inventory
	store     *secrets.Store
	params    vm.Parameters
	said      string // by tasks, on standard error
}

// dialer reaches the hypervisor, which is this machine, and the machines by
// certificates.
type dialer struct {
	*sshx.Dialer
}

func (d dialer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	if h.Connection.Kind == inventory.Local {
		return local.Dialer{}.Dial(ctx, h)
	}
	return d.Dialer.Dial(ctx, h)
}

func (b *bench) dialer() dialer {
	return dialer{&sshx.Dialer{Inventory: b.inventory.Host, Authority: sshca.Signers(b.store)}}
}

const node = "busybox"

// newBench describes a lab of one machine, with its state in a directory of the test.
// The cache is the default one, so that the image is made once.
func newBench(t *testing.T, edits ...string) *bench {
	t.Helper()
	b := &bench{Lab: labtest.Prepare(t, "testdata/lab.yaml", edits...)}
	b.Edit(t, "provider: nspawn", "provider: nspawn, state: "+b.Beside("labs"))
	b.store = secrets.New(b.Beside(".hrun/secrets"), false)
	b.load(t, b.Inventory)
	if err := b.inventory.Parameters("vm", &b.params); err != nil {
		t.Fatal(err)
	}
	return b
}

// load reads the inventory that recipes run on.
func (b *bench) load(t *testing.T, file string) {
	t.Helper()
	var err error
	b.inventory, err = inventory.Load(file)
	if err != nil {
		t.Fatal(err)
	}
}

// run carries a recipe out and returns how many tasks were changed, and the
// batches it took.
func (b *bench) run(t *testing.T, r recipes.Recipe) (report.Counts, error) {
	t.Helper()
	return b.runner(t, r, false)
}

// recipe makes the lab.
func (b *bench) recipe() vm.Recipe { return vm.Recipe{Parameters: b.params} }

// check says what making the lab would change, and changes nothing.
func (b *bench) check(t *testing.T) (report.Counts, error) {
	t.Helper()
	return b.runner(t, vm.Recipe{Parameters: b.params}, true)
}

func (b *bench) client(reporter report.Func) *runner.Client {
	return runner.New(b.inventory, runner.Options{
		Dialers: transport.ByKind{inventory.SSH: b.dialer()}, Reporter: reporter, Secrets: b.store,
		LockWait: time.Minute, AllowDestroy: true, CommandLine: true,
	})
}

func (b *bench) runner(t *testing.T, r recipes.Recipe, check bool) (report.Counts, error) {
	t.Helper()
	started := time.Now()
	c := b.client(func(e report.Event) {
		if e.Kind == report.Task && e.Result != report.OK {
			b.said += e.Stderr
			t.Logf("%6.2fs %s: %s %v %s", time.Since(started).Seconds(), e.Task, e.Result, e.Err, e.Stderr)
		}
	})
	run := c.Apply
	if check {
		run = c.Check
	}
	result, err := run(t.Context(), r)
	hypervisors, groupErr := b.inventory.Group("hypervisors")
	if groupErr != nil {
		t.Fatal(groupErr)
	}
	counts := result.Hosts[hypervisors[0].Name].Counts
	t.Logf("%T: %.2fs, %d ok, %d planned, %d changed, %d failed, %d trips", r, time.Since(started).Seconds(), counts.OK, counts.Planned, counts.Changed, counts.Failed, counts.Trips)
	return counts, err
}

// up makes the lab and returns what that changed.
func (b *bench) up(t *testing.T) report.Counts {
	t.Helper()
	counts, err := b.run(t, vm.Recipe{Parameters: b.params})
	if err != nil {
		t.Fatal(err)
	}
	return counts
}

// down removes the lab.
func (b *bench) down(t *testing.T) {
	t.Helper()
	if _, err := b.run(t, vm.Down{Parameters: b.params}); err != nil {
		t.Error(err)
	}
}

// awaitLogin waits until a command succeeds on the machine.
func (b *bench) awaitLogin(t *testing.T, command string) {
	t.Helper()
	labtest.Await(t, time.Minute, command, func() (string, bool) {
		out, err := b.ssh(t, command)
		return out, err == nil
	})
}

// ssh runs a command on the machine by OpenSSH, with a certificate.
func (b *bench) ssh(t *testing.T, command string) (string, error) {
	t.Helper()
	out, err := b.AsUser(t, node, command)
	return strings.TrimSpace(out), err
}

// must is like ssh, but fails the test on an error.
func (b *bench) must(t *testing.T, command string) string {
	t.Helper()
	out, err := b.ssh(t, command)
	if err != nil {
		t.Fatalf("%s: %v: %s", command, err, out)
	}
	return out
}
