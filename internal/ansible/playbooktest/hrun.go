package playbooktest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	udiff "github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// Replay runs the cases with hrun, and compares its events with the recordings.
func Replay(t *testing.T, cases []Case) {
	each(t, cases, nil, func(t *testing.T, c Case, cs *containers) {
		cs.workspace(t, c, "hrun", "").replay(t)
	})
}

func (w workspace) replay(t *testing.T) {
	t.Helper()
	want, err := readRecording(t, w.c).expected(w.c.differences)
	must(t, err)
	if w.c.check {
		w.check(t, want[0])
	}
	var got recording
	for i := range w.c.runs() {
		w.startRun(t, i+1)
		var events []report.Event
		_, err := w.client(t, &events).Apply(t.Context(), w.recipe(t))
		if err != nil {
			t.Logf("run %d: %v", i+1, err)
		}
		got = append(got, run{failed: err != nil, hosts: w.withFiles(t, fold(events, want[min(i, len(want)-1)], w.neutral))})
	}
	if diff := udiff.Unified("Ansible", "hrun", want.String(), got.ran().String()); diff != "" {
		t.Errorf("hrun does not do what is recorded:\n%s", diff)
		if w.c.generated {
			text, _ := os.ReadFile(w.c.path)
			t.Logf("the case:\n%s", text)
		}
	}
}

func (w workspace) recipe(t testing.TB) recipes.Recipe {
	t.Helper()
	return playbook.Playbook{
		Files: w.playbooks(), RolesPath: w.config(t).RolesPath,
		LegacyValues: w.c.legacy, StartAt: w.c.flags.startAt, ForceHandlers: w.c.flags.forceHandlers,
	}
}

// client returns one that appends to events, and logs failures. Every shell, also that of
// the control node, is on the case's machine.
func (w workspace) client(t testing.TB, events *[]report.Event) *runner.Client {
	t.Helper()
	dialer := local.Prefix(func(inventory.Host) []string { return w.prefix() })
	dialers := transport.ByKind{inventory.Local: dialer, inventory.SSH: dialer}
	if w.c.hardened {
		dialers[inventory.SSH] = w.machine.dialer()
	}
	return runner.New(w.inventory(t), runner.Options{
		Dialers:     dialers,
		Limit:       w.c.flags.limit,
		Filter:      recipes.Filter{Tags: w.c.flags.tags, SkipTags: w.c.flags.skipTags},
		CommandLine: true, // no event arrives after the run has returned
		Reporter: report.Func(func(e report.Event) {
			if e.Kind != report.Task {
				return
			}
			*events = append(*events, e)
			if e.Err != nil {
				t.Logf("%s: %s: %s: %v %s", e.Host, e.Task, e.Result, e.Err, e.Stderr)
			}
		}),
	})
}

// check runs the case in check mode, which must change nothing, and must find work on the
// hosts that the first run changes.
func (w workspace) check(t testing.TB, first run) {
	t.Helper()
	before := w.files(t)
	result, err := w.client(t, new([]report.Event)).Check(t.Context(), w.recipe(t))
	if err != nil && !first.failed {
		t.Errorf("the check has failed: %v", err)
	}
	if diff := udiff.Unified("before", "after", before, w.files(t)); diff != "" {
		t.Errorf("the check has changed files:\n%s", diff)
	}
	for host, tasks := range first.hosts {
		for _, task := range tasks {
			if counts := result.Hosts[host]; err == nil && task.status == changed && counts.Planned+counts.Waiting == 0 {
				t.Errorf("the check finds nothing to do on %s, where %q changes", host, task.name)
				break
			}
		}
	}
}

// files lists the files that a case may change, with their times. It leaves out the logs
// and data of services.
func (w workspace) files(t testing.TB) string {
	t.Helper()
	dirs := []string{w.path("work"), w.path("home"), w.path("project")}
	if w.machine.booted {
		dirs = append(dirs, "/etc", "/home", "/opt", "/root", "/srv", "/usr", "/var/lib/apt", "/var/lib/dpkg", "/var/spool")
	}
	const list = `find "$@" -xdev -path /srv/repo -prune -o -printf '%p %m %U:%G %s %C@\n'`
	out, err := w.inspect(t.Context(), list, dirs...).CombinedOutput()
	if err != nil {
		must(t, fmt.Errorf("listing files: %w: %s", err, strings.TrimSpace(string(out))))
	}
	return string(out)
}
