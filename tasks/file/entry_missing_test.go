package file_test

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/file"
)

func TestEntriesNamesAMissingDirectory(t *testing.T) {
	dir := t.TempDir() + "/releases/2.0"
	if _, err := file.Entries(os.DirFS(dir)); !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), dir+": ") {
		t.Errorf("got %v", err)
	}
}
