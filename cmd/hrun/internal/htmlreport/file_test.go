package htmlreport

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
)

func TestPageReplacesItsFileAtTheEnd(t *testing.T) {
	dir := t.TempDir()
	path, link := filepath.Join(dir, "run.html"), filepath.Join(dir, "link.html")
	if err := cmp.Or(os.WriteFile(path, []byte("old"), 0o644), os.Symlink("run.html", link), Check(link)); err != nil {
		t.Fatal(err)
	}
	if text, _ := os.ReadFile(path); string(text) != "old" {
		t.Errorf("the check left %q", text)
	}
	if err := Save(link, &record.Run{State: record.Ended}); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(path)
	files, _ := os.ReadDir(dir)
	if info, _ := os.Stat(path); info.Mode() != 0o600 || !strings.Contains(string(text), "</html>") || len(files) != 2 {
		t.Errorf("got mode %v, %d bytes and the files %v", info.Mode(), len(text), files)
	}
	for _, bad := range []string{dir, filepath.Join(dir, "missing", "run.html")} {
		if err := Check(bad); err == nil || !strings.Contains(err.Error(), filepath.Base(bad)+":") {
			t.Errorf("%s: got %v", bad, err)
		}
		err := Save(bad, &record.Run{State: record.Ended})
		if err == nil || !strings.Contains(err.Error(), filepath.Base(bad)+":") {
			t.Errorf("saving %s: got %v", bad, err)
		}
	}
}
