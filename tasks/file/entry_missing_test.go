package file_test

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/file"
)

// A program may compare the result with nil before it purges, and saved plans tell nil from an empty slice.
func TestEntriesOfAnEmptyDirectoryAreNil(t *testing.T) {
	entries, err := file.Entries(os.DirFS(t.TempDir()))
	if entries != nil || err != nil {
		t.Errorf("got %#v, %v", entries, err)
	}
}

func TestEntriesNamesAMissingDirectory(t *testing.T) {
	dir := t.TempDir() + "/releases/2.0"
	if _, err := file.Entries(os.DirFS(dir)); !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), dir+": ") {
		t.Errorf("got %v", err)
	}
}
