package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// oldFile returns a new directory and its only file, whose name and content are "old".
func oldFile(t *testing.T) (dir, path string) {
	t.Helper()
	dir = t.TempDir()
	path = filepath.Join(dir, "old")
	must(t, os.WriteFile(path, []byte("old"), 0o644))
	return dir, path
}

func wantContent(t *testing.T, path, want string) {
	t.Helper()
	got, err := os.ReadFile(path)
	if err != nil || string(got) != want {
		t.Errorf("%s has %q (%v), want %q", path, got, err, want)
	}
}

func wantEntries(t *testing.T, dir string, want int) {
	t.Helper()
	got, err := os.ReadDir(dir)
	if err != nil || len(got) != want {
		t.Errorf("the directory has %v (%v), want %d entries", got, err, want)
	}
}

func TestWriteLeavesANewPrivateFile(t *testing.T) {
	for name, prepare := range map[string]func(other, path string) error{
		"missing":       func(_, _ string) error { return nil },
		"read-only":     func(_, path string) error { return os.WriteFile(path, []byte("longer"), 0o444) },
		"symbolic link": os.Symlink,
		"hard link":     os.Link,
	} {
		t.Run(name, func(t *testing.T) {
			dir, other := oldFile(t)
			path := filepath.Join(dir, "new")
			must(t, prepare(other, path))
			must(t, Write(path, []byte("new"), Options{Sync: true}))
			info, err := os.Lstat(path)
			must(t, err)
			if info.Mode() != 0o600 {
				t.Errorf("the mode is %v", info.Mode())
			}
			wantContent(t, path, "new")
			wantContent(t, other, "old")
			wantEntries(t, dir, 2)
		})
	}
}

func TestOldFileStaysUntilTheNewOneIsComplete(t *testing.T) {
	dir, path := oldFile(t)
	must(t, WriteFunc(path, Options{Prefix: ".new-"}, func(f *os.File) error {
		if !strings.HasPrefix(f.Name(), filepath.Join(dir, ".new-")) {
			t.Errorf("the temporary file is %s", f.Name())
		}
		_, err := f.WriteString("new")
		wantContent(t, path, "old")
		return err
	}))
	wantContent(t, path, "new")
}

func TestFailureLeavesOnlyTheOldFile(t *testing.T) {
	for _, c := range []struct {
		operation string
		sync      bool
		fill      func(*os.File) error
	}{
		{"write", true, func(*os.File) error { return errors.New("write failed") }},
		{"sync", true, (*os.File).Close},
		{"close", false, (*os.File).Close},
	} {
		t.Run(c.operation, func(t *testing.T) {
			dir, path := oldFile(t)
			err := WriteFunc(path, Options{Sync: c.sync}, c.fill)
			if err == nil || !strings.HasPrefix(err.Error(), c.operation+" ") {
				t.Errorf("got %v", err)
			}
			wantContent(t, path, "old")
			wantEntries(t, dir, 1)
		})
	}
}

func TestDirectoryIsNeitherCreatedNorReplaced(t *testing.T) {
	dir := t.TempDir()
	sub := filepath.Join(dir, "sub")
	err := Write(filepath.Join(sub, "file"), nil, Options{})
	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("in a missing directory: got %v", err)
	}
	must(t, os.Mkdir(sub, 0o755))
	err = Write(sub, nil, Options{})
	if !errors.Is(err, fs.ErrExist) {
		t.Errorf("in place of a directory: got %v", err)
	}
	wantEntries(t, dir, 1)
}
