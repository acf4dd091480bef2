//go:build linux

package budget

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

var update = flag.Bool("update", false, "rewrite the budgets")

const (
	path     = "testdata/budgets.txt"
	recorded = "hrun_record=bench"
)

func TestBudgets(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ssh-keygen", "/usr/sbin/sshd")
	t.Setenv("ANSIBLE_CONFIG", os.DevNull)
	t.Setenv("SSH_AUTH_SOCK", "")
	budgets := readTable(t, path)
	var measured table
	for _, c := range []struct {
		name    string
		measure func(*testing.T) counts
	}{
		{"1-file-in-sync", files(1, workload.InSync)},
		{"1-file-changed", files(1, workload.Changed)},
		{"1-file-new", files(1, workload.New)},
		{"200-files-in-sync", files(200, workload.InSync)},
		{"100-files-changed", files(100, workload.Changed)},
		{"100-files-new", files(100, workload.New)},
		{"tree-of-1000-new", newTree(1000)},
		{"playbook-100-files", tasksFor(100)},
		{"playbook-first-run", site(0)},
		{"playbook-in-sync", site(1)},
		{"both-by-system-ssh", siteOverSystemSSH},
		{"recorded-new-files", files(100, workload.New, recorded)},
		{"recorded-old-files", files(100, workload.Changed, recorded)},
		{"recorded-first-run", site(0, recorded)},
		{"recorded-in-sync", site(2, recorded)}, // the first two store what the playbook describes
		{"hardening-in-sync", hardening},
		{"deploy-one-batch", deploy},
		{"20-files-3-hosts", filesInStep(20, 3)},
		{"10-downloads-check", checkDownloads(10)},
		{"20-bridged-calls", bridged(20)},
		{"100-simulated-hosts", simulated(100)},
		{"1000-vault-values", vaultValues(1000)},
		{"1-of-5000-in-ini", oneHostOf("hosts.ini", workload.INIInventory(5000))},
		{"1-of-5000-in-yaml", oneHostOf("hosts.yml", workload.YAMLInventory(5000))},
	} {
		want := budgets.find(c.name)
		t.Run(c.name, func(t *testing.T) {
			// A host gives up on grouped probes after a few seconds, and falls back to
			// costlier ones. Only a difference that persists is not due to load.
			var differences []string
			for range 3 {
				got := c.measure(t)
				differences = got.differences(want)
				if *update {
					want = got
				}
				if len(differences) == 0 {
					return
				}
			}
			for _, d := range differences {
				t.Error(d)
			}
			t.Log("If that is intended, run: go test ./cmd/internal/bench/budget -update")
		})
		measured = append(measured, row{c.name, want})
	}
	if *update && !t.Failed() {
		must(t, os.WriteFile(path, []byte(measured.String()), 0o644))
	}
}

func files(n int, before workload.State, variables ...string) func(*testing.T) counts {
	return applyFiles(workload.Files{Dir: "/srv/files", Count: n}, before, variables...)
}

// newTree counts one task that creates that many files.
func newTree(n int) func(*testing.T) counts {
	return applyFiles(workload.Files{Dir: "/srv/files", Count: n, Tree: true}, workload.New)
}

func applyFiles(f workload.Files, before workload.State, variables ...string) func(*testing.T) counts {
	return func(t *testing.T) counts {
		host := start(t)
		must(t, f.Prepare(host.Root(), before))
		c := apply(t, host, f, before != workload.InSync, variables...)
		must(t, f.Verify(host.Root()))
		return c
	}
}

// tasksFor counts a playbook that changes that many files.
func tasksFor(n int) func(*testing.T) counts {
	return func(t *testing.T) counts {
		host, f := start(t), workload.Files{Dir: "/srv/files", Count: n}
		must(t, f.Prepare(host.Root(), workload.Changed))
		file, err := f.WritePlaybook(t.TempDir())
		must(t, err)
		c := apply(t, host, playbook.Playbook{Files: []string{file}}, true)
		must(t, f.Verify(host.Root()))
		return c
	}
}

// site counts a run of the playbook after that many earlier ones.
func site(earlier int, variables ...string) func(*testing.T) counts {
	return func(t *testing.T) (c counts) {
		host := start(t)
		file, err := workload.WriteSite(t.TempDir())
		must(t, err)
		for run := range earlier + 1 {
			c = apply(t, host, playbook.Playbook{Files: []string{file}}, run == 0, variables...)
		}
		must(t, workload.VerifySite(host.Root()))
		return c
	}
}

// hardening counts the second run of a role whose audits decide later tasks.
func hardening(t *testing.T) counts {
	host := start(t)
	file, err := workload.WriteHardening(t.TempDir())
	must(t, err)
	apply(t, host, playbook.Playbook{Files: []string{file}}, true)
	c := apply(t, host, playbook.Playbook{Files: []string{file}}, false)
	must(t, workload.VerifyHardening(host.Root()))
	return counts{trips: c[trips]}
}

// deploy counts the second release of a rolling deploy, in one batch of two hosts. The round trips are those of
// one of these. Those of the load balancers would depend on whether they are slow enough to get further shells.
func deploy(t *testing.T) (c counts) {
	project, dir := workload.Tiers{Hosts: 6}, t.TempDir()
	file, err := project.Write(dir)
	must(t, err)
	var hosts []*sandbox.Host
	var roots []string
	for i := range project.Hosts {
		hosts = append(hosts, start(t))
		roots = append(roots, hosts[i].Root())
	}
	ini := filepath.Join(dir, "hosts.ini")
	must(t, os.WriteFile(ini, []byte(sandbox.Inventory(filepath.Join(dir, "known_hosts"), hosts...)+project.Groups()), 0o600))
	for release := 1; release <= 2; release++ {
		inv, err := inventory.Sources{Extra: []string{fmt.Sprint("batch=2 release=", release)}}.Load(ini)
		must(t, err)
		var result runner.Result
		c = allocating(func() {
			result, err = runner.New(inv, runner.Options{DialTimeout: time.Minute}).Apply(t.Context(), playbook.Playbook{Files: []string{file}})
		})
		must(t, err)
		must(t, project.Verify(roots, release))
		c[trips] = result.Hosts["host6"].Trips
	}
	return c
}

func bridged(calls int) func(*testing.T) counts {
	return func(t *testing.T) counts {
		host, project := start(t), workload.Bridged{Calls: calls}
		file, err := project.Write(t.TempDir())
		must(t, err)
		c := apply(t, host, playbook.Playbook{Files: []string{file}}, true)
		must(t, project.Verify(host.Root()))
		return counts{trips: c[trips], sent: c[sent]}
	}
}

func simulated(hosts int) func(*testing.T) counts {
	return func(t *testing.T) counts {
		workload.Simulate(t, 1) // whatever is initialized once
		return allocating(func() { workload.Simulate(t, hosts) })
	}
}

// vaultValues counts a loop that derives another secret from each value of an encrypted file.
func vaultValues(n int) func(*testing.T) counts {
	return func(t *testing.T) counts {
		dir := t.TempDir()
		write := func(name, text string) string {
			must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
			return filepath.Join(dir, name)
		}
		vault, err := workload.Vault(n)
		must(t, err)
		inv, err := inventory.Sources{
			VaultPasswords: func() ([]inventory.Password, error) { return []inventory.Password{workload.VaultPassword}, nil },
			Extra:          []string{"@" + write("vault.yml", vault), "hrun_state=" + filepath.Join(dir, "state")},
		}.Load(write("hosts.ini", "host1 ansible_connection=local\n"))
		must(t, err)
		file := write("site.yml", "- {hosts: all, gather_facts: false, tasks: ["+workload.VaultLoop+"]}\n")
		return allocating(func() {
			result, err := runner.New(inv, runner.Options{}).Apply(t.Context(), playbook.Playbook{Files: []string{file}})
			must(t, err)
			if got := result.Hosts["host1"].OK; got != n {
				t.Fatalf("the loop has %d items, want %d", got, n)
			}
		})
	}
}

// oneHostOf counts reading a large inventory, and a play for one of its hosts.
func oneHostOf(name, text string) func(*testing.T) counts {
	return func(t *testing.T) counts {
		dir := t.TempDir()
		file := filepath.Join(dir, "site.yml")
		must(t, os.WriteFile(file, []byte("- {hosts: host1, gather_facts: false, tasks: [assert: {that: number == 1}]}\n"), 0o600))
		return allocating(func() {
			inv, err := inventory.Sources{Extra: []string{"hrun_state=" + filepath.Join(dir, "state")}}.Parse(name, []byte(text))
			must(t, err)
			result, err := runner.New(inv, runner.Options{}).Apply(t.Context(), playbook.Playbook{Files: []string{file}})
			must(t, err)
			if got := result.Hosts["host1"].OK; got != 1 {
				t.Fatalf("%d tasks have run, want 1", got)
			}
		})
	}
}

// allocating counts what work allocates on the control node.
func allocating(work func()) counts {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	work()
	runtime.ReadMemStats(&after)
	return counts{allocations: int(after.Mallocs - before.Mallocs), allocated: int(after.TotalAlloc - before.TotalAlloc)}
}

func start(t *testing.T) *sandbox.Host {
	t.Helper()
	host, err := sandbox.Start(sandbox.Memory)
	must(t, err)
	t.Cleanup(func() { must(t, host.Close()) })
	must(t, host.FreezeUptime())
	return host
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
