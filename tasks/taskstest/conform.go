// Package taskstest provides the conformance suite that every task must pass,
// plus scratch hosts, plan tables and golden scripts.
//
// A task package has three kinds of test. [Plans] checks the plan for each
// possible probe output. [Golden] records the scripts, so that changes show up
// in review. [Conform] runs them.
package taskstest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Case is a task and the initial host state to test it on.
type Case struct {
	Name string // subtest name; empty means the task's String

	// Task returns the task, with its paths below root.
	Task func(root string) tasks.Task

	// Host creates a host of one of the [Kinds]; nil means [NewHost]. If it is
	// set, Commands and MachineTools are ignored.
	Host func(t testing.TB, kind string) *Host

	// Setup creates the initial state; nil leaves root empty.
	Setup func(t testing.TB, root string)

	// Commands fakes commands that need a real system or would change this one;
	// see [NewHost]. A fake must not write anything when it is only queried.
	Commands map[string]string

	// Network gives the host a network namespace of its own, with nothing in it
	// but a loopback interface that is down; see [Host.Isolate].
	Network bool

	// Prepare runs on the host after Setup, for example to create network
	// interfaces.
	Prepare sh.Script

	// MachineTools uses the busybox shell with the local tools, for tasks that
	// can assume GNU tools because they need systemd or dpkg.
	MachineTools bool

	// InSync means that the host is already in the desired state. Otherwise the
	// plan must have at least one step.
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

// Conform checks the runner's assumptions for every case on every supported
// shell. Scripts must be POSIX shell. The probe must exit 0 and print the same
// bytes each time, even on a read-only host. Probes and previews must not
// change the host. Plan and Effects must be pure and not panic on garbage. Every
// step must have an apply script and an Op that fits its values. Nothing may differ after
// apply, unless the change always runs. Secrets must not appear in output or
// process arguments. If the task has a [tasks.Question], its answer must match
// the probe before and after apply.
func Conform(t *testing.T, cases ...Case) {
	t.Helper()
	for _, c := range cases {
		c.on(t, Kinds()...)
	}
}

// ConformInTurn is like [Conform], but runs each case on only one shell, in
// rotation. The first shell varies with the git commit, so all combinations are
// covered over time. Set HRUN_SEED to repeat a run, or use "go tool mage soak" to
// run them all.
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
		t.Run(name+"/"+kind, func(t *testing.T) {
			if !isSystem(kind) {
				c.conform(t, c.host(t, kind))
				return
			}
			if diff := udiff.Unified("dash", kind, c.leaves(t, "dash"), c.leaves(t, kind)); diff != "" {
				t.Errorf("the task leaves other files:\n%s", diff)
			}
		})
	}
}

// leaves tries the case on a kind of host, and describes the files afterwards.
func (c Case) leaves(t testing.TB, kind string) string {
	t.Helper()
	began := time.Now()
	h := c.host(t, kind)
	c.conform(t, h)
	return systemtest.Listing{Scratch: h.Root, Began: began}.Of(t, h.Root)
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
	onlyApplets := kind == "busybox" || kind == string(systemtest.BusyBox)
	if onlyApplets && c.MachineTools {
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
	if change.Always {
		return
	}
	for _, s := range left.Steps {
		t.Errorf("after apply %s is %q, want %q", s.Field, s.Was, s.Want)
	}
}
