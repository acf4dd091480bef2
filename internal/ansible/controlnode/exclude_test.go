package controlnode

import (
	"errors"
	"os"
	"slices"
	"testing"
)

func TestExcludedFiles(t *testing.T) {
	dir := t.TempDir()
	err := errors.Join(os.WriteFile(dir+"/list", []byte("# junk\n\ntmp\n"), 0o644), os.WriteFile(dir+"/top.tmp", nil, 0o644))
	if err != nil {
		t.Fatal(err)
	}
	for script, want := range map[string]bool{ // whether it leaves out the file src/a/tmp
		"tar -C src --exclude tmp -czf app.tgz .":       true,
		"tar cf x --exclude=./a/tmp -C src .":           true,
		"tar cf x --exclude 'src/*/t*' src/":            true,
		"tar cf x --exclude src/a/tmp -C src .":         false,
		"tar cf x --exclude mp src":                     false,
		"tar cf x --exclude '[!t]mp' src":               false,
		"tar cf x src --exclude tmp":                    false,
		"tar cf x --anchored --exclude tmp src":         false,
		"tar cf x --exclude tmp src; tar cf y src":      false,
		"rsync -a src out --exclude tmp":                true,
		"rsync -a --exclude=/a/tmp src/ out":            true,
		"rsync -a --exclude=/src/a/tmp src out":         true,
		"rsync -a --exclude=/a/tmp src out":             false,
		"rsync -a --exclude='*/a/tmp' src/ out":         false,
		"rsync -a --exclude=tmp/ src out":               false,
		"rsync -a --include=tmp --exclude='t*' src out": false,
		"rsync -a --exclude-from list src out":          true,
		"rsync --exclude-from=no --exclude=tmp src out": false,
		"tar cf x -C src --exclude-from=list .":         true,
		"tar cf x -X list src":                          true,
		"echo >list; tar cf x -X list src":              false,
		"zip -r x . -x other 'src/*'":                   true,
		"zip -r x src -x '*tmp'":                        true,
		"zip -r x src -x *tmp":                          false,
		"zip -r x src -x tmp":                           false,
	} {
		w := NewWork(dir)
		w.Script(script)
		got := !slices.Contains(w.found.Reads, dir+"/src") && w.found.Partial[0].Excludes(dir+"/src/a/tmp", false)
		if got != want {
			t.Errorf("%s: got %v", script, got)
		}
	}
}
