// Package containertest provides real hosts for tests of recipes: Debian 12
// containers with systemd and sshd, created for one test and removed afterwards. Use
// it to test that scripts work; for everything else,
// [github.com/hrun-dev/hrun/recipes/recipestest] is much faster.
//
// It needs root, systemd-nspawn and a few more Debian packages. If any is missing,
// the test fails and says what to install. Building the image takes a minute or two;
// it is cached in /var/cache/hrun, and containers then start within seconds.
package containertest

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Containers are the hosts of an inventory.
type Containers struct {
	// Inventory is the test's inventory, with connection settings for each host.
	Inventory *inventory.Inventory

	t       testing.TB
	keys    *secrets.Store // for logging in to the containers
	secrets *testSecrets   // for recipes
}

// Start creates a container for every host of the inventory, which is YAML or INI
// text without connection settings. The login user has full sudo rights. A host gets
// its hrun_address, or an address in 192.168.99.0/24; the network is isolated.
//
// The zero parameters suit most tests, and Start overrides Lab, Provider and State.
// Packages lists what the containers may install; it is downloaded once. The
// containers are removed when the test ends, unless its process is killed.
func Start(t testing.TB, hosts string, p vm.Parameters) *Containers {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Fatal("containers need root: run the test as root, or use simulated hosts (see recipestest.Simulate)")
	}
	var id [5]byte
	_, _ = rand.Read(id[:]) // never fails
	p.Lab = "test" + hex.EncodeToString(id[:])
	dir, err := os.MkdirTemp("", "hrun-"+p.Lab+"-")
	if err != nil {
		t.Fatal(err)
	}
	used := false
	t.Cleanup(func() { // after all containers
		if used {
			return
		}
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	p.Provider, p.State = "nspawn", filepath.Join(dir, "labs")
	known, lab := load(t, dir, hosts)
	c := &Containers{Inventory: known, t: t, secrets: &testSecrets{}, keys: secrets.New(filepath.Join(dir, "secrets"), false)}
	t.Cleanup(func() {
		if _, err := c.apply(lab, c.keys, vm.Down{Parameters: p}); err != nil {
			used = true
			t.Errorf("containers may be left in %s: %v", dir, err)
		}
	})
	if _, err := c.apply(lab, c.keys, vm.Recipe{Parameters: p}); err != nil {
		t.Fatal(err)
	}
	return c
}

// Apply applies the recipes, logs the changes, and returns the number of changed
// tasks on all hosts. Secrets come from Secrets in package recipestest. A failed
// run fails the test.
func (c *Containers) Apply(rs ...recipes.Recipe) (changed int) {
	c.t.Helper()
	summary, err := c.Try(rs...)
	if err != nil {
		c.t.Fatal(err)
	}
	for _, counts := range summary.Hosts {
		changed += counts.Changed
	}
	return changed
}

// Try is like Apply, for runs that may fail.
func (c *Containers) Try(rs ...recipes.Recipe) (report.Summary, error) {
	c.t.Helper()
	return c.apply(c.Inventory, c.secrets, rs...)
}

// Sh runs a script as root on the host and returns its output. A failed script fails
// the test.
func (c *Containers) Sh(host string, script sh.Script) string {
	c.t.Helper()
	if _, ok := c.Inventory.Host(host); !ok {
		c.t.Fatalf("there is no host %q", host)
	}
	results, err := runner.New(c.Inventory, c.Options()).Exec(c.t.Context(), host, script)
	result := results[host]
	if err != nil {
		c.t.Fatalf("%s: %v: %s", script, err, result.Stderr)
	}
	return result.Stdout
}

// Options returns the options that [Containers.Apply] uses: they connect to the
// containers, log changes, and allow destructive stages. Use them for other kinds of run:
//
//	result, err := runner.New(c.Inventory, c.Options()).Check(ctx, recipe)
func (c *Containers) Options() runner.Options {
	return runner.Options{
		Dialers:      transport.ByKind{inventory.SSH: &sshx.Dialer{Authority: sshca.Signers(c.keys)}, inventory.Local: local.Dialer{}},
		Reporter:     report.Func(c.log),
		Secrets:      c.secrets,
		AllowDestroy: true,
		CommandLine:  true, // no event is logged after the run has returned
	}
}

// Runner returns a runner that connects to the containers and logs its changes.
//
// Deprecated: Use [Containers.Options] with [runner.New].
func (c *Containers) Runner() *runner.Runner {
	o := c.Options()
	return &runner.Runner{Dialer: o.Dialers, Reporter: o.Reporter}
}

func (c *Containers) log(e report.Event) {
	switch {
	case e.Err != nil:
		c.t.Logf("%s: %s: %s: %v %s", e.Host, e.Task, e.Result, e.Err, e.Stderr)
	case e.Kind == report.Task && e.Result != report.OK:
		c.t.Logf("%s: %s: %s", e.Host, e.Task, e.Result)
	}
}

// apply applies recipes; the end of the test does not interrupt it.
func (c *Containers) apply(inv *inventory.Inventory, source secrets.Source, rs ...recipes.Recipe) (report.Summary, error) {
	o := c.Options()
	o.Secrets = source
	ctx := program.WithBuild(context.WithoutCancel(c.t.Context()), func(b *program.Build) { b.AuditsParameters = true })
	result, err := runner.New(inv, o).Apply(ctx, rs...)
	if errors.As(err, new(*runner.NoHostError)) { // a test may want to show that there is no work
		err = nil
	}
	summary := report.Summary{Elapsed: result.Elapsed, Hosts: map[string]report.Counts{}}
	for name, h := range result.Hosts {
		summary.Hosts[name] = h.Counts
	}
	return summary, err
}
