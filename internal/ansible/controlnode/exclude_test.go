package controlnode

import "testing"

func TestExcludedFiles(t *testing.T) {
	dir := t.TempDir()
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
	} {
		w := NewWork(dir)
		w.Script(script)
		got := len(w.found.Reads) == 0 && w.found.Partial[0].Excludes(dir+"/src/a/tmp", false)
		if got != want {
			t.Errorf("%s: got %v", script, got)
		}
	}
}
