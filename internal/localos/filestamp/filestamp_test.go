package filestamp

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestChangeWithinOneTick(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	must(t, os.WriteFile(file, []byte("old"), 0o644))
	stamps := []Stamp{Take(file), Take(dir)}
	for i := range stamps {
		s := &stamps[i]
		s.recent, s.digest = true, s.content()
		if !s.Current() {
			t.Errorf("%s has not changed yet", s.path)
		}
	}
	must(t, os.WriteFile(file, []byte("new"), 0o644))
	must(t, os.WriteFile(file+"2", nil, 0o644))
	for _, s := range stamps {
		s.status = statusOf(s.path)
		if s.Current() {
			t.Errorf("the change of %s went unnoticed", s.path)
		}
	}
}

func TestRenewStopsReadingAnOldFile(t *testing.T) {
	s := Take("/bin/sh") // its last change is not recent
	s.recent, s.digest = true, s.content()
	edited := s
	edited.digest[0]++
	if !s.Renew() || s.recent {
		t.Errorf("an unchanged file: %+v", s)
	}
	if edited.Renew() || edited.Current() {
		t.Error("a change within the tick went unnoticed")
	}
}

func TestMissingFileThatBecomesAPipe(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	missing := Take(file)
	if !missing.Current() {
		t.Error("it is still missing")
	}
	must(t, unix.Mkfifo(file, 0o600))
	if missing.Current() || !Take(file).Current() { // opening it would block
		t.Error("the pipe is new, and has not changed since")
	}
}

func TestNowSeparatesEarlierFilesFromLaterOnes(t *testing.T) {
	dir := t.TempDir()
	written := func() time.Time {
		f, err := os.CreateTemp(dir, "")
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		info, err := f.Stat()
		if err != nil {
			t.Fatal(err)
		}
		return info.ModTime()
	}
	for range 20 {
		before, now, after := written(), Now(), written()
		if before.After(now) || !after.After(now) {
			t.Fatalf("the times are %v, %v and %v", before, now, after)
		}
	}
}
