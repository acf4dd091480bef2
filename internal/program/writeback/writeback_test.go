package writeback_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSave(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	w := writeback.Of(file.Secret{Path: "/srv/key", Body: sh.NewSecret("one\n")})
	_, saved, _ := strings.Cut(w.Save(), "/srv/key is saved in ")
	info, err := os.Stat(saved)
	if err != nil || info.Mode() != 0o600 {
		t.Fatalf("the copy is %v; error: %v", info, err)
	}
	for body, want := range map[string]bool{"one": true, "two": false, "": false} {
		if got := writeback.Of(file.Content{Path: saved, Body: body}).IsCurrent(); got != want {
			t.Errorf("IsCurrent is %v for %q", got, body)
		}
	}
	t.Setenv("TMPDIR", filepath.Join(dir, "missing"))
	if got := w.Save(); !strings.Contains(got, "could not be saved") {
		t.Errorf("got %q", got)
	}
}

func TestSaveTexts(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	_, dir, _ := strings.Cut(writeback.SaveTexts([]string{"one", "two"}), "are saved in ")
	for path, want := range map[string]os.FileMode{dir: 0o700, dir + "/1": 0o600, dir + "/2": 0o600} {
		info, err := os.Stat(path)
		if err != nil || info.Mode().Perm() != want {
			t.Errorf("%s is %v; error: %v", path, info, err)
		}
	}
	t.Setenv("TMPDIR", filepath.Join(dir, "missing"))
	got := writeback.SaveTexts([]string{"one"})
	if !strings.Contains(got, "could not be saved") {
		t.Errorf("got %q", got)
	}
}

func TestTaskFollowsItsFile(t *testing.T) {
	dir := t.TempDir()
	run := func(script sh.Script) tasks.Task { return command.Run{Directory: dir, Script: script} }
	printed := func(text string) tasks.Task { return run(sh.Cmd("printf", text) + " >./config") }
	firstLine := func(text string) tasks.Task {
		line, _, _ := strings.Cut(text, "\n")
		return file.Line{Path: dir + "/config", Line: line}
	}
	now := time.Now().Unix()
	for name, c := range map[string]struct {
		old, new string
		task     func(text string) tasks.Task
		want     bool
	}{
		"the same words": {"it's on", "#it's on", printed, true},
		"a time":         {fmt.Sprint(now - 20), fmt.Sprint(now), printed, true},
		"no change":      {"on", "on", printed, false},
		"its line":       {"a=0\nb=0\nc=1", "a=1\nb=0\nc=1", firstLine, true},
		"another line":   {"a=0\nb=0", "a=0\nb=1", firstLine, false},
		"a random value": {"old", "new", func(string) tasks.Task { return run(sh.Cmd("mv", rand.Text(), "config")) }, false},
	} {
		var writes []writeback.Write
		for _, text := range []string{c.old, c.new} {
			err := os.WriteFile(dir+"/config", []byte(text), 0o600)
			if err != nil {
				t.Fatal(err)
			}
			writes = append(writes, writeback.Reader{}.WritesOf(c.task(text))...)
		}
		if len(writes) != 2 || writes[1].Follows(writes[0]) != c.want {
			t.Errorf("%s: Follows is not %v for %v", name, c.want, writes)
		}
	}
}
