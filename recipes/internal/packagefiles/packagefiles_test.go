package packagefiles

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestReadKeepsToThePackageOfAFile(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"site.go": "package site", "web.go": "package site", "notes.txt": "package site",
		"inner_test.go": "package site", "outer_test.go": "// A comment.\npackage site_test",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]string{
		"site.go":       "site.go web.go",
		"inner_test.go": "inner_test.go site.go web.go",
		"outer_test.go": "outer_test.go",
	} {
		files := Of(dir, name).Read()
		got := strings.Join(slices.Sorted(maps.Keys(files)), " ")
		if got != want || len(files[name]) == 0 || len(files.Except(name)) != len(files)-1 {
			t.Errorf("%s: got %q, want the files %s", name, files, want)
		}
	}
}

func TestReadWithoutSource(t *testing.T) {
	for _, name := range []string{"site.go", "site_test.go"} {
		files := Of(filepath.Join(t.TempDir(), "missing"), name).Read()
		if len(files[name]) > 0 || len(files.Except(name)) > 0 {
			t.Errorf("%s: got %q", name, files)
		}
	}
}
