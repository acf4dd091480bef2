package controlnode

import (
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/planinput"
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

func TestRulesThatAreNotFollowed(t *testing.T) {
	for script, want := range map[string]bool{
		"tar cf x --exclude-vcs-ignores .":     true,
		"tar cf x --anchored --exclude ./a .":  true,
		"tar cf x --exclude-vcs --exclude a .": false,
		"rsync --filter=':- .gitignore' . out": true,
		"rsync --exclude={a,b} . out":          true,
		"rsync --exclude='**/a' . out":         true,
		"rsync --exclude=a . out":              false,
		"rsync -aR . out":                      false,
		"rsync -aR --exclude=a . out":          true,
		"tar cf x --anchored .":                false,
		"zip -r x . -x@list":                   true,
		"zip -r x . -x a":                      false,
		"grep -r --exclude-dir=a word .":       true,
		"grep -r word .":                       false,
	} {
		w := NewWork(t.TempDir())
		w.Script(script)
		if got := slices.ContainsFunc(w.found.Partial, func(tree planinput.Tree) bool { return tree.Filtered }); got != want {
			t.Errorf("%s: got %v", script, got)
		}
	}
}

func TestStarLeavesOutHiddenNames(t *testing.T) {
	dir := t.TempDir() + "/.project"
	err := os.MkdirAll(dir+"/.ci/id", 0o755)
	if err != nil {
		t.Fatal(err)
	}
	for script, want := range map[string]bool{
		"cat */id":                   false,
		"cat .*/id":                  true,
		"cat .ci/*":                  true,
		"cat ./$(echo .ci)/id":       true,
		"shopt -s dotglob; cat */id": true,
	} {
		w := NewWork(dir)
		w.Script(script)
		if got := slices.Contains(w.found.Reads, dir+"/.ci/id"); got != want {
			t.Errorf("%s: got %v", script, got)
		}
	}
}
