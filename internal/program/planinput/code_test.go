package planinput

import (
	"maps"
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestCodeIsTheGoFilesAndWhatTheyEmbed(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"site.go":      {Data: []byte("package site\n\n//go:embed all:templates \"*.conf\"\nvar files embed.FS\n")},
		"site_test.go": {}, "templates/a/b.tmpl": {}, "app.conf": {}, "hosts.yaml": {}, "run.log": {},
	}); err != nil {
		t.Fatal(err)
	}
	var in Inputs
	in.AddCode([]string{dir})
	names := slices.Sorted(maps.Keys(maps.Collect(in.All)))
	if want := []string{"file app.conf", "file site.go", "file templates/a/b.tmpl"}; !slices.Equal(names, want) {
		t.Errorf("got %q", names)
	}
}
