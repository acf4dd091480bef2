package handlerscmd

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestAnUnreadableDirectoryIsNotEmpty(t *testing.T) {
	h, m := taskstest.NewHost(t, "dash", nil), program.Marker{Name: "restart"}
	if os.Geteuid() == 0 { // who may look anywhere
		h.Shell.Argv = append([]string{"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"}, h.Shell.Argv...)
	}
	state := filepath.Join(h.Root, "records")
	owed := filepath.Join(state, "owed")
	if err := errors.Join(os.Chmod(filepath.Dir(h.Root), 0o755), os.Chmod(h.Root, 0o755), os.MkdirAll(owed, 0o755), os.WriteFile(filepath.Join(owed, m.File()), nil, 0o644)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		dir  string
		mode os.FileMode
	}{{owed, 0o755}, {state, 0o444}, {owed, 0o444}, {owed, 0o111}} {
		if err := os.Chmod(c.dir, c.mode); err != nil {
			t.Fatal(err)
		}
		for task, want := range map[string]struct {
			tasks.Task
			prints string
		}{"list": {listable{}, ""}, "drop": {removal{marker: m}, "pending\n"}} {
			r := h.Run("hrun_state=" + sh.Word(state) + "\n" + want.Probe())
			refused := r.Status != 0 && strings.Contains(r.Stderr, "cannot look into "+c.dir+"\n")
			if readable := c.mode == 0o755; refused == readable || readable && (r.Status != 0 || r.Stdout != want.prints) {
				t.Errorf("%s, with mode %o of %s: got %+v", task, c.mode, c.dir, r)
			}
		}
		if err := os.Chmod(c.dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
}
