package wire_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// runOneShot runs a script in a one-shot shell whose user has that ID and no home.
func runOneShot(t *testing.T, id, owner string, script sh.Script) {
	conn, err := local.Dialer{}.Dial(t.Context(), inventory.Host{Name: "here"})
	if err != nil {
		t.Error(err)
		return
	}
	defer func() { _ = conn.Close() }()
	shell, err := conn.Shell(t.Context())
	if err != nil {
		t.Error(err)
		return
	}
	_, _ = fmt.Fprintf(shell.Stdin, "HOME=/nonexistent; id() { echo %s; }\n", id) // an error shows below
	s := wire.New(shell, wire.Options{OneShot: true, Owner: owner, LockWait: time.Minute})
	defer s.Finish(time.Minute)
	var b wire.Batch
	b.Run(0, script)
	if err := s.Do(&b, func(r wire.Result) {
		if r.Status != 0 {
			t.Errorf("%s: status %d: %s", script, r.Status, r.Stderr)
		}
	}); err != nil {
		t.Error(err)
	}
}

func TestLastOneShotShellRemovesTheStateDirectory(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		id := rand.Text()
		dir := "/var/tmp/hrun-state-" + id
		t.Cleanup(func() { _ = os.RemoveAll(dir) })
		runOneShot(t, id, "first", `[ ! -e /proc/self/fd/3 ] && echo data >"$hrun_state/upload"`)
		runOneShot(t, id, "second", sh.Cmd("rm", dir+"/upload"))

		var shells sync.WaitGroup
		for _, owner := range []string{"a", "b", "c"} {
			shells.Go(func() {
				runOneShot(t, id, owner, `mkdir "$hrun_state/alone" && sleep 0.05 && rmdir "$hrun_state/alone"`)
			})
		}
		shells.Wait()
		if _, err := os.Lstat(dir); !os.IsNotExist(err) {
			t.Errorf("%s is left: %v", dir, err)
		}
	})
}
