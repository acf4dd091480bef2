//go:build linux

package budget

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

// siteOverSystemSSH counts the round trips of both runs of [site]. It then runs a Go recipe.
func siteOverSystemSSH(t *testing.T) (c counts) {
	testenv.NeedPrograms(t, "ssh")
	host, dir := start(t), t.TempDir()
	file, err := workload.WriteSite(t.TempDir())
	must(t, err)
	ini, wrapper := filepath.Join(dir, "hosts.ini"), filepath.Join(dir, "wrapper")
	must(t, os.WriteFile(ini, []byte(sandbox.Inventory(filepath.Join(dir, "known_hosts"), host)), 0o600))
	must(t, os.WriteFile(wrapper, []byte("#!/bin/sh\n"+`[ "$1" = -V ] || : >"$0.used"; exec ssh "$@"`), 0o700))
	inv, err := inventory.Sources{Extra: []string{"ansible_ssh_executable=" + wrapper}}.Load(ini)
	must(t, err)
	for range 2 {
		result, err := runner.New(inv, runner.Options{DialTimeout: time.Minute}).Apply(t.Context(), playbook.Playbook{Files: []string{file}})
		must(t, err)
		must(t, os.Remove(wrapper+".used"))
		t.Logf("%d round trips", result.Hosts["host1"].Trips)
		c[trips] += result.Hosts["host1"].Trips
	}
	must(t, workload.VerifySite(host.Root()))

	files := workload.Files{Dir: "/srv/files", Count: 3}
	must(t, files.Prepare(host.Root(), workload.New))
	for _, want := range []int{files.Count, 0} {
		result, err := runner.New(inv, runner.Options{DialTimeout: time.Minute}).Apply(t.Context(), files)
		must(t, err)
		must(t, os.Remove(wrapper+".used"))
		must(t, files.Verify(host.Root()))
		if got := result.Hosts["host1"].Changed; got != want {
			t.Errorf("the recipe has made %d changes, want %d", got, want)
		}
	}
	return c
}
