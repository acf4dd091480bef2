// Package taskstest is the suite that every task must pass, and the helpers
// to test tasks with: scratch hosts, tables of plans, and golden scripts.
//
// A package of tasks has three tests. [Plans] holds, for each state that the
// probe can print, what is planned. [Golden] holds the text of the scripts, so
// that a change of them is seen in review. [Conform] runs them for real.
package taskstest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/internal/soak"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Case is a task and a state of the host that it is to be tried on.
type Case struct {
	Name string // of the subtest; empty means the task's String

	// Task returns the task, with its paths below root.
	Task func(root string) tasks.Task

	// Host makes the host, of a kind of [Kinds]; nil means [NewHost]. Commands
	// and MachineTools are not for hosts that are made otherwise.
	Host func(t testing.TB, kind string) *Host

	// Setup puts the host in the state to start from; nil leaves root empty.
	Setup func(t testing.TB, root string)

	// Commands stands in for commands that need a real system, or would
	// change this one; see [NewHost]. A stand-in must not write anything when
	// it is only asked to look.
	Commands map[string]string

	// Network gives the host a network namespace of its own, with nothing in it
	// but a loopback interface that is down; see [Host.Isolate].
	Network bool

	// Prepare is run on the host after Setup, as to make network interfaces.
	Prepare sh.Script

	// MachineTools runs busybox's shell with this machine's tools: for tasks
	// whose hosts have the GNU ones, because they have systemd or dpkg.
	MachineTools bool

	// InSync says that the host already is as the task wants it. Without it
	// the plan must have at least one step.
	InSync bool

	// Refused, if set, is part of the error that Plan must return. Nothing is
	// applied then.
	Refused string
}

// Files returns a Setup that writes these files, by path below the root.
func Files(bodies map[string]string) func(testing.TB, string) {
	return func(t testing.TB, root string) {
		t.Helper()
		for name, body := range bodies {
			if err := os.MkdirAll(filepath.Dir(root+name), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(root+name, []byte(body), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// Conform checks, for every case and every shell that a host may have, what
// the runner relies on: scripts are POSIX shell; a probe exits 0, prints the
// same bytes each time, also if nothing can be written, and leaves the host
// untouched, as do previews; Plan is a pure function and survives nonsense;
// every step has a remedy; the remedies leave nothing to do; and no secret is
// shown, or is an argument of a program. If the task has a [tasks.Question], its
// answer must be what the probe prints, before and after the remedies.
func Conform(t *testing.T, cases ...Case) {
	t.Helper()
	for _, c := range cases {
		c.on(t, Kinds()...)
	}
}

// ConformInTurn checks the same for many cases of one task: each on one of the shells,
// and the next case on the next shell. Which begins differs from run to run, so that in
// time all are tried on all; HRUN_SEED repeats a run, and a soak test ("go tool mage soak")
// tries all at once.
func ConformInTurn(t *testing.T, cases ...Case) {
	t.Helper()
	kinds := Kinds()
	first := soak.Random(t).IntN(len(kinds))
	for i, c := range cases {
		at := (first + i) % len(kinds)
		c.on(t, slices.Concat(kinds[at:], kinds[:at])[:soak.Cases(1, len(kinds))]...)
	}
}

// on tries the case on hosts of these kinds.
func (c Case) on(t *testing.T, kinds ...string) {
	t.Helper()
	name := c.Name
	if name == "" {
		name = c.Task("/").String()
	}
	for _, kind := range kinds {
		t.Run(name+"/"+kind, func(t *testing.T) { c.conform(t, c.host(t, kind)) })
	}
}

func (c Case) host(t testing.TB, kind string) *Host {
	h := c.make(t, kind)
	if c.Setup != nil {
		c.Setup(t, h.Root)
	}
	if c.Network {
		h.Isolate("-n")
	}
	if c.Prepare != "" {
		if err := h.Run(c.Prepare).Err(); err != nil {
			t.Fatalf("prepare: %v", err)
		}
	}
	return h
}

func (c Case) make(t testing.TB, kind string) *Host {
	if c.Host != nil {
		return c.Host(t, kind)
	}
	if kind == "busybox" && c.MachineTools {
		kind = "ash"
	}
	return NewHost(t, kind, c.Commands)
}

func (c Case) conform(t testing.TB, h *Host) {
	t.Helper()
	task := c.Task(h.Root)
	named(t, task)
	sampled(t, task)
	posix(t, "probe", task.Probe())
	noArguments(t, task, "probe", task.Probe())

	before := h.Snapshot()
	got := h.Probe(task)
	again(t, h, task, got)
	sameAnswer(t, h, task, got)
	change, err := planned(t, task, got)
	noSecrets(t, task, got, change, err)
	for _, s := range change.Steps {
		posix(t, s.Field+" apply script", s.Do)
		noArguments(t, task, s.Field+" apply script", s.Do)
		if s.Preview != "" {
			posix(t, s.Field+" preview", s.Preview)
			noArguments(t, task, s.Field+" preview", s.Preview)
			h.Run(s.Preview)
		}
	}
	if diff := udiff.Unified("before", "after", before, h.Snapshot()); diff != "" {
		t.Fatalf("check changed the host:\n%s", diff)
	}
	if c.Refused != "" {
		if err == nil || !strings.Contains(err.Error(), c.Refused) {
			t.Fatalf("Plan error is %v, want one with %q", err, c.Refused)
		}
		return
	}
	if err != nil {
		t.Fatalf("Plan: %v; probe printed:\n%s", err, got)
	}
	if change.Empty() != c.InSync {
		t.Fatalf("plan has %d steps, in sync should be %v; probe printed:\n%s", len(change.Steps), c.InSync, got)
	}
	if err := h.apply(change).Err(); err != nil {
		t.Fatalf("apply: %v\n%s", err, change.Script())
	}
	got = h.Probe(task)
	sameAnswer(t, h, task, got)
	left, err := task.Plan(got)
	if err != nil {
		t.Fatalf("Plan after apply: %v", err)
	}
	for _, s := range left.Steps {
		t.Errorf("after apply %s is %q, want %q", s.Field, s.Was, s.Want)
	}
}
