package runner_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestStepRunsAsAnotherUser(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "sudo")
	l := newLab(t, "a")
	for dir, mode := range map[string]os.FileMode{filepath.Dir(l.dir): 0o755, l.dir: 0o755, l.path("a", ""): 0o777} {
		if err := os.Chmod(dir, mode); err != nil {
			t.Fatal(err)
		}
	}
	body := strings.Repeat("\x00\xff\n$(echo)", 1<<10)
	upload := parcel{Path: l.path("a", "p"), From: l.local(body), Do: sh.Lines(
		`id -un >`+sh.Word(l.path("a", "applied")),
		`echo "$hrun_upload" >`+sh.Word(l.path("a", "staged")),
		`cp "$hrun_upload" `+sh.Word(l.path("a", "p")),
	)}
	l.succeeds(false, everywhere(func(h *recipes.Host) {
		h.Task(upload).As("nobody")
		h.After(h.Task(command.Read{Name: "user", Script: "id -un"}).As("nobody"), func(h *recipes.Host, r recipes.Result) error {
			h.Task(l.word("a", "probed", strings.TrimSpace(r.Stdout)))
			return nil
		})
		h.Task(l.appending("a", "next", `id -un >`+sh.Word(l.path("a", "next"))))
	}))
	l.expectText(l.read("a", "probed")+l.read("a", "applied")+l.read("a", "next"), "nobody\nnobody\nroot\n")
	if l.read("a", "p") != body {
		t.Error("another file has arrived")
	}
	if _, err := os.Stat(strings.TrimSpace(l.read("a", "staged"))); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the upload is left behind: %v", err)
	}
}

func TestStepAsAMissingUserFails(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	build := everywhere(func(h *recipes.Host) { h.Task(l.word("a", "conf", "1")).As("hrun-no-such-user") })
	for _, check := range []bool{true, false} {
		rec, _, err := l.recorded(check, build)
		if err == nil || !strings.Contains(err.Error(), "there is no user hrun-no-such-user") || rec.results() != "cell conf=failed" {
			t.Errorf("check %t: %v: %s", check, err, rec.results())
		}
	}
	l.expectNoFile("a", "conf")
}
