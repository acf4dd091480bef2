package writeback_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/writeback"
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
