package hostfile

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestBackUpKeepsEarlierBackups(t *testing.T) {
	for _, shell := range []string{"dash", "busybox"} {
		t.Run(shell, func(t *testing.T) {
			h := scratchtest.New(t, shell, nil, map[string]string{"date": "echo now"})
			r := h.Run(`f="$ROOT/a b"; echo 1 >"$f"; ` + atomicwrite.BackUp(`"$f"`) + `; first=$backup; echo 2 >"$f"; ` + atomicwrite.BackUp(`"$f"`) + `; cat "$first" "$backup"`)
			if r.Stdout != "1\n2\n" {
				t.Errorf("%s: got %+v, want both versions", shell, r)
			}
			if h.Run(atomicwrite.BackUp(`"$ROOT/missing"`)).Status == 0 {
				t.Errorf("%s: a failed copy succeeds", shell)
			}
		})
	}
}

func TestVisible(t *testing.T) {
	testenv.NeedNamespaces(t)
	h := scratchtest.New(t, "dash", nil, nil)
	if err := os.Mkdir(h.Root+"/closed", 0o600); err != nil {
		t.Fatal(err)
	}
	if err := h.Run(Visible(`"$ROOT/missing/a"`)).Err(); err != nil {
		t.Error(err)
	}
	// In a user namespace of its own, root has no privileges either.
	if r := h.Run(sh.Cmd("unshare", "-U", "sh", "-c", string(Visible(`"$ROOT/closed/a"`)))); r.Status == 0 || !strings.Contains(r.Stderr, "cannot search") {
		t.Errorf("got %+v, want a failure", r)
	}
}
