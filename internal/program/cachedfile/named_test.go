package cachedfile_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/cachedfile"
)

func TestNamedFindsADirectoryWithAnyName(t *testing.T) {
	for _, name := range []string{"shop", "my shop", "shop@2", "shop (copy)", "läden"} {
		root := t.TempDir()
		dir := filepath.Join(root, name)
		app := filepath.Join(dir, "app")
		err := os.Mkdir(dir, 0o700)
		err = errors.Join(err, os.WriteFile(app, nil, 0o600))
		if err != nil {
			t.Fatal(err)
		}
		for _, given := range []string{dir, name} {
			if files := cachedfile.Named(root, "date >app", given); !slices.Equal(files, []string{app}) {
				t.Errorf("the files in %q are %q", given, files)
			}
			if dirs := cachedfile.NamedDirs(root, "date >app", given); !slices.Contains(dirs, dir) {
				t.Errorf("the directories for %q are %q", given, dirs)
			}
		}
	}
}
