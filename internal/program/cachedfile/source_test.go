package cachedfile_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/cachedfile"
)

func TestSourceOfNeedsTheWholeOldContent(t *testing.T) {
	const page = "<h1>Welcome to the shop of last year</h1>"
	for _, c := range []struct {
		old, text         string
		writesFile, found bool
	}{
		{"1.4.0\n", "1.4.0", false, true},
		{"1.4.0\n", "image: shop:1.4.0", false, true},
		{"1.4.0\n", "image: shop:11.4.0", false, false},
		{"1.4.0\n", "from 1.4.0 to 1.5.0", false, false},
		{"1.4.0\n", "/srv/releases/1.4.0", false, false},
		{page, "<body>" + page + "</body>", false, true},
		{"built with python3", "ExecStart=python3", true, false},
		{"false", "debug = false", true, false},
		{"false", "false", false, false},
		{"false", "false\n", true, true},
		{"", "", true, false},
	} {
		path := filepath.Join(t.TempDir(), "file")
		write := func(text string) {
			err := os.WriteFile(path, []byte(text), 0o600)
			if err != nil {
				t.Fatal(err)
			}
		}
		var watch cachedfile.Watch
		write(c.old)
		watch.Add([]string{path})
		write("1.5.0")
		watch.Refresh(nil, 1)
		use := cachedfile.Use{Texts: []string{c.text}, Stages: 1}
		if c.writesFile {
			use.Body = c.text
		}
		_, found := watch.SourceOf(use, func() []string { return nil })
		if found != c.found {
			t.Errorf("%+v: found is %t", c, found)
		}
	}
}
