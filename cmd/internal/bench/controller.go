//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
	"github.com/hrun-dev/hrun/cmd/internal/install/unpack"
)

// underRunner has ansible-runner run the hardening role, with hrun and with Ansible as its ansible-playbook.
func underRunner(roundTrip time.Duration) func(*trial) []table.Row {
	return func(t *trial) []table.Row {
		python, err := unpack.AnsibleRunner()
		must(err)
		file, err := workload.WriteHardening(t.dir)
		must(err)
		g := t.group(1, roundTrip)
		t.setUp(t.hrun, "apply", file, "-i", g.inventory)
		must(os.Mkdir(t.path("bin"), 0o755))
		must(os.Symlink(t.hrun, t.path("bin/ansible-playbook")))

		var events []int // of each run
		job := func(name string, settings []string) *contender {
			c, dir := &contender{name: name}, ""
			c.before = func() {
				dir, err = os.MkdirTemp(t.dir, "job")
				must(err)
				c.command = slices.Concat(settings, python.Command("ansible_runner.__main__"),
					[]string{"run", dir, "--ident", "1", "--playbook", file, "--inventory", g.inventory})
			}
			c.after = func(string) {
				g.each(workload.VerifyHardening)
				events = append(events, countResults(dir))
			}
			return c
		}
		ansible := t.ansibles()[0]
		settings := ansible.command[:len(ansible.command)-1] // ansible-runner finds the program on PATH
		ours := job("hrun", slices.Concat(settings, []string{"PATH=" + t.path("bin") + ":" + os.Getenv("PATH")}))
		theirs := job(ansible.name, settings)
		t.race(ours, theirs)
		if slices.Min(events) == 0 || slices.Min(events) != slices.Max(events) {
			must(fmt.Errorf("the runs have reported different numbers of results: %v", events))
		}
		name := "the hardening role under ansible-runner" + over(roundTrip)
		return []table.Row{faster(name, ours.wall(), theirs.wall(), 10), faster(name+", CPU time of the control node", ours.cpu(), theirs.cpu(), 0)}
	}
}

// countResults returns the number of tasks that a job of ansible-runner has reported as ok or skipped.
func countResults(dir string) (n int) {
	files, err := filepath.Glob(filepath.Join(dir, "artifacts/1/job_events/*.json"))
	must(err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(err)
		if strings.Contains(string(text), `"event": "runner_on_ok"`) || strings.Contains(string(text), `"event": "runner_on_skipped"`) {
			n++
		}
	}
	return n
}
