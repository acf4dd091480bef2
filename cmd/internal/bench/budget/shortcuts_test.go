//go:build linux

package budget

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

// filesInStep counts a playbook that changes that many files on each of several hosts, with the linear
// strategy. The round trips are those of one host.
func filesInStep(n, size int) func(*testing.T) counts {
	return func(t *testing.T) counts {
		f := workload.Files{Dir: "/srv/files", Count: n}
		hosts := make([]*sandbox.Host, size)
		for i := range hosts {
			hosts[i] = start(t)
			must(t, f.Prepare(hosts[i].Root(), workload.Changed))
		}
		file, err := f.WritePlaybook(t.TempDir())
		must(t, err)
		result, err := clientOf(t, hosts...).Apply(t.Context(), playbook.Playbook{Files: []string{file}})
		must(t, err)
		for _, host := range hosts {
			must(t, f.Verify(host.Root()))
		}
		return counts{trips: result.Hosts["host1"].Trips}
	}
}

// checkDownloads counts the check of a playbook with that many downloads, whose files already have their checksums.
func checkDownloads(n int) func(*testing.T) counts {
	return func(t *testing.T) counts {
		host := start(t)
		f := workload.Files{Dir: "/srv/files", Count: n}
		must(t, f.Write(host.Root()))
		entries, err := os.ReadDir(filepath.Join(host.Root(), f.Dir))
		must(t, err)
		text := "- hosts: all\n  gather_facts: false\n  tasks:\n"
		for _, entry := range entries {
			dest := filepath.Join(f.Dir, entry.Name())
			content, err := os.ReadFile(filepath.Join(host.Root(), dest))
			must(t, err)
			text += fmt.Sprintf("  - get_url: {url: 'file:///none', dest: %q, checksum: 'sha256:%x'}\n", dest, sha256.Sum256(content))
		}
		file := filepath.Join(t.TempDir(), "downloads.yml")
		must(t, os.WriteFile(file, []byte(text), 0o600))
		result, err := clientOf(t, host).Check(t.Context(), playbook.Playbook{Files: []string{file}})
		must(t, err)
		if got := result.Hosts["host1"].OK; got != n {
			t.Fatalf("%d downloads are in sync, want %d", got, n)
		}
		return counts{trips: result.Hosts["host1"].Trips}
	}
}

func clientOf(t *testing.T, hosts ...*sandbox.Host) *runner.Client {
	t.Helper()
	dir := t.TempDir()
	ini := filepath.Join(dir, "hosts.ini")
	must(t, os.WriteFile(ini, []byte(sandbox.Inventory(filepath.Join(dir, "known_hosts"), hosts...)), 0o600))
	inv, err := inventory.Load(ini)
	must(t, err)
	return runner.New(inv, runner.Options{DialTimeout: time.Minute})
}
