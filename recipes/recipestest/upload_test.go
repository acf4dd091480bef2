package recipestest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
)

func rewrite(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestUploadsFromAReusedPath(t *testing.T) {
	path := filepath.Join(t.TempDir(), "conf")
	play := alone(t, func(h *recipes.Host) {
		for _, name := range []string{"one", "two"} {
			rewrite(t, path, name)
			h.Do(file.Upload{Path: "/etc/" + name, Source: recipes.Must(file.Local(path))})
		}
	})
	got := recipestest.Simulate(t, play).Apply()
	if strings.Contains(got, "failed") || !strings.Contains(got, "absent -> one") || !strings.Contains(got, "absent -> two") {
		t.Errorf("got:\n%s", got)
	}
}

func TestUploadOfAChangedFileFails(t *testing.T) {
	path := filepath.Join(t.TempDir(), "conf")
	rewrite(t, path, "old")
	source := recipes.Must(file.Local(path))
	rewrite(t, path, "newer")
	play := alone(t, func(h *recipes.Host) { h.Do(file.Upload{Path: "/etc/conf", Source: source}) })
	if got := recipestest.Simulate(t, play).Apply(); !strings.Contains(got, "out of date") {
		t.Errorf("got:\n%s", got)
	}
}
