package taskstest

import (
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/tasks"
)

// lock makes everything read-only in the shell's mount namespace. Submounts
// keep their own flags, so $ROOT is remounted separately. command -p bypasses a
// fake mount(8).
const lock = `command -p mount -o remount,bind,ro / && command -p mount --rbind "$ROOT" "$ROOT" && command -p mount -o remount,bind,ro "$ROOT"`

// locked is printed on standard error once nothing can be written.
const locked = "hrun: this host is read-only\n"

// again repeats the probe on a read-only host and expects the same output. If
// namespaces are unavailable, only the snapshot comparison detects writes.
func again(t testing.TB, h *Host, task tasks.Task, want string) {
	t.Helper()
	shell := h.Shell
	shell.Argv = append([]string{"unshare", "-m", "sh", "-c", lock + ` && printf %s "` + locked + `" >&2 && exec "$@"`, "sh"}, h.Shell.Argv...)
	r, err := shell.Run(task.Probe())
	isLocked := strings.Contains(r.Stderr, locked)
	if isLocked && r.Status == 0 && r.Stdout == want {
		return
	}
	if got := h.Probe(task); got != want {
		t.Fatalf("probe printed different bytes for the same state:\n%s", udiff.Unified("first", "second", want, got))
	}
	switch {
	case !isLocked:
		t.Logf("cannot make the host read-only here: %v %s", err, r.Stderr)
	case r.Status != 0:
		t.Fatalf("probe on a read-only host: %v", r.Err())
	default:
		t.Fatalf("probe printed %q on a read-only host, otherwise %q", r.Stdout, want)
	}
}
