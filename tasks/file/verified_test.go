package file_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// A verifier resolves paths relative to the file, in check and in apply, and leaves nothing behind.
func TestVerifierFindsTheNeighbours(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/visudo")
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			write("etc/parts/admins", "root ALL=(ALL) ALL\n", 0o440)(t, h.Root)
			write("etc/main", "old\n", 0o440)(t, h.Root)
			for body, want := range map[string]bool{"@include parts/admins\n": true, "@include parts/none\n": false} {
				task := file.Content{Path: h.Root + "/etc/main", Body: body, Verify: "visudo -c -s -f"}
				before := h.Snapshot()
				c, err := h.Plan(task)
				if err != nil {
					t.Fatal(err)
				}
				if r := h.Run(c.Steps[0].Preview); (r.Status == 0) != want || h.Snapshot() != before {
					t.Errorf("%s: %q in check: %+v", kind, body, r)
				}
				if r := h.Run(c.Script()); (r.Status == 0) != want {
					t.Errorf("%s: %q: %+v", kind, body, r)
				}
				if r := h.Run(sh.Cmd("ls", "-A", h.Root+"/etc")); r.Stdout != "main\nparts\n" {
					t.Errorf("%s: %q leaves %q", kind, body, r.Stdout)
				}
			}
		})
	}
}

// A verifier may have any name.
func TestVerifierNamedVerify(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"verify": `grep -q good "$1"`})
	for body, want := range map[string]int{"good\n": 0, "bad\n": 1} {
		if _, r := h.Apply(file.Content{Path: h.Root + "/f", Body: body, Verify: "verify"}); r.Status != want {
			t.Errorf("%q: %+v", body, r)
		}
	}
}

func TestVerifierWithoutAMessage(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	c, err := h.Plan(file.Content{Path: h.Root + "/f", Body: "bad\n", Verify: "grep -q good"})
	if err != nil {
		t.Fatal(err)
	}
	for _, script := range []taskstest.Result{h.Run(c.Steps[0].Preview), h.Run(c.Script())} {
		if script.Status != 1 || !strings.Contains(script.Stderr, "the verification failed without a message: grep -q good\n") {
			t.Errorf("%+v", script)
		}
	}
}
