package taskstest

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Host is a scratch host: a directory, a shell, and stand-ins for commands
// that this machine lacks or must not run.
type Host struct {
	Root  string // an empty directory that tasks under test must stay in
	Shell Shell
	t     testing.TB
}

// Kinds lists the kinds of host that [NewHost] makes and every task must work
// on.
func Kinds() []string {
	if system := systemtest.Chosen(); system != "" {
		return []string{string(system)}
	}
	return soak.InRotation("dash", "busybox")
}

// NewHost creates a scratch host that is removed when the test ends. kind is
// "dash" (with the local tools), "busybox" (shell and tools), or "ash" (the
// busybox shell with the local tools).
//
// commands maps command names to shell scripts that fake them. They can keep
// state in the scratch directory, $ROOT.
func NewHost(t testing.TB, kind string, commands map[string]string) *Host {
	t.Helper()
	h := &Host{Root: t.TempDir(), t: t}
	h.Shell = Shell{Argv: []string{"busybox", "sh"}, Env: []string{"ROOT=" + h.Root}}
	switch kind {
	case "dash":
		testenv.NeedPrograms(t, "dash")
		h.Shell.Argv = []string{"dash"}
	case "busybox":
		testenv.NeedPrograms(t, "busybox")
		tools := t.TempDir()
		h.Shell.Path = []string{tools}
		if err := busyboxTools(tools); err != nil {
			t.Fatal(err)
		}
	case "ash":
		testenv.NeedPrograms(t, "busybox")
	default:
		if !isSystem(kind) {
			t.Fatalf("unknown kind of host %q", kind)
		}
		h.Shell.Argv = []string{"sh"}
		h.Shell.enter = systemtest.System(kind).Start(t).Visit
	}
	h.stand(commands)
	return h
}

// isSystem reports whether a kind of host is the real system on which hrun's soak tests are repeating a test.
func isSystem(kind string) bool { return kind != "" && kind == string(systemtest.Chosen()) }

func (h *Host) stand(commands map[string]string) {
	h.t.Helper()
	if len(commands) == 0 {
		return
	}
	dir := h.t.TempDir()
	// A process that a parallel test forks meanwhile would keep the files open, and "busy" for exec.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		body := "#!/bin/sh\n" + commands[name] + "\n"
		if err := os.WriteFile(filepath.Join(dir, name), []byte(body), 0o755); err != nil {
			h.t.Fatal(err)
		}
	}
	h.Shell.Path = append([]string{dir}, h.Shell.Path...)
}

// Run runs a script. A non-zero exit does not fail the test.
func (h *Host) Run(s sh.Script) Result {
	h.t.Helper()
	r, err := h.Shell.Run(s)
	if err != nil {
		h.t.Fatal(err)
	}
	return r
}

// Probe returns what the task's probe prints; it must exit 0.
func (h *Host) Probe(task tasks.Task) string {
	h.t.Helper()
	r := h.Run(task.Probe())
	if err := r.Err(); err != nil {
		h.t.Fatalf("probe of %s %v\n%s", task, err, task.Probe())
	}
	return r.Stdout
}

// Plan probes the host and returns the task's plan.
func (h *Host) Plan(task tasks.Task) (tasks.Change, error) {
	h.t.Helper()
	return task.Plan(h.Probe(task))
}

// Apply probes, plans and applies a task. A Plan error fails the test, but a
// failed apply script does not.
func (h *Host) Apply(task tasks.Task) (tasks.Change, Result) {
	h.t.Helper()
	c, err := h.Plan(task)
	if err != nil {
		h.t.Fatalf("plan of %s: %v", task, err)
	}
	return c, h.apply(c)
}

// apply runs the apply scripts and returns their result.
func (h *Host) apply(c tasks.Change) Result {
	h.t.Helper()
	r, err := apply(h.Shell, c)
	if err != nil {
		h.t.Fatal(err)
	}
	return r
}
