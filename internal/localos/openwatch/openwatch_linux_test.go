package openwatch

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

func tree(t *testing.T) (dir string) {
	dir = paths.Real(t.TempDir())
	for _, name := range []string{"in", "in/dist", "in/.git", "out"} {
		must(t, os.Mkdir(dir+"/"+name, 0o700))
		must(t, os.WriteFile(dir+"/"+name+"/a file", nil, 0o600))
	}
	return dir
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) {
	t.Helper()
	_, err := os.ReadFile(path)
	must(t, err)
}

func TestListsTheReadsBelowItsDirectories(t *testing.T) {
	dir := tree(t)
	var w Watch
	w.Add(dir+"/missing", dir+"/in")
	w.Add(dir + "/in/dist")
	for i, name := range []string{"in", "in/dist", "in/dist", "in/.git", "out"} {
		read(t, dir+"/"+name+"/a file")
		w.Mark(i + 1)
	}
	must(t, os.WriteFile(dir+"/in/a file", nil, 0o600))
	want := []Read{{dir + "/in/a file", 0}, {dir + "/in/dist/a file", 1}, {dir + "/in/dist/a file", 2}}
	if got := w.Stop(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAliases(t *testing.T) {
	dir := tree(t)
	for link, target := range map[string]string{"link": "in", "in/current": "dist", "in/latest": "dist/a file", "in/prefix": "dis"} {
		must(t, os.Symlink(target, dir+"/"+link))
	}
	must(t, os.Mkdir(dir+"/in/dis", 0o700))
	var w Watch
	w.Add(dir + "/link")
	w.Stop()
	want := []string{dir + "/in/current/a file", dir + "/in/latest", dir + "/link/dist/a file"}
	if got := w.Aliases(dir + "/in/dist/a file"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWatchesTheNearestDirectories(t *testing.T) {
	dir := tree(t)
	for i := range maxDirs {
		must(t, os.Mkdir(fmt.Sprint(dir, "/x", i), 0o700))
	}
	var w Watch
	w.Add(dir)
	read(t, dir+"/in/a file")
	read(t, dir+"/in/dist/a file")
	if got := w.Stop(); !slices.Equal(got, []Read{{Path: dir + "/in/a file"}}) {
		t.Errorf("got %v", got)
	}
}

func TestAreRead(t *testing.T) {
	dir := tree(t)
	var reader sync.WaitGroup
	defer reader.Wait()
	done := make(chan struct{})
	defer close(done)
	reader.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(time.Millisecond):
				_, _ = os.ReadFile(dir + "/in/a file") // the test fails below
			}
		}
	})
	if AreRead([]string{dir + "/in/other", dir + "/out/a file"}, 20*time.Millisecond) {
		t.Error("the read of another file counts")
	}
	for range 1000 { // the reader may have to wait for a processor
		if AreRead([]string{dir + "/in/a file"}, 20*time.Millisecond) {
			return
		}
	}
	t.Error("the read was missed")
}

func TestZeroWatchFindsNothing(t *testing.T) {
	if got := new(Watch).Stop(); got != nil {
		t.Errorf("got %v", got)
	}
}

func TestReadHasTheMarkBeforeItsOpen(t *testing.T) {
	dir := tree(t)
	var w Watch
	w.Add(dir + "/out")
	w.Mark(1)
	f, err := os.Open(dir + "/out/a file")
	must(t, err)
	w.Mark(2)
	must(t, f.Close())
	read(t, dir+"/out/a file")
	want := []Read{{dir + "/out/a file", 1}, {dir + "/out/a file", 2}}
	if got := w.Stop(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFirstUse(t *testing.T) {
	dir := t.TempDir()
	write := func(name string) { must(t, os.WriteFile(dir+"/"+name, []byte("text"), 0o600)) }
	want := map[string]bool{"unused": true, "written first": true, "replaced": true, "read first": false}
	files := []string{dir + "/missing"}
	for name := range want {
		write(name)
		files = append(files, dir+"/"+name)
	}
	watch := WatchFirstUse(files)
	write("written first")
	write("next")
	must(t, os.Rename(dir+"/next", dir+"/replaced"))
	for _, name := range []string{"written first", "replaced", "read first"} {
		read(t, dir+"/"+name)
	}
	write("read first")
	unread := watch.Stop()
	want["missing"] = false
	for name := range want {
		if unread[dir+"/"+name] != want[name] {
			t.Errorf("%s: got %t", name, !want[name])
		}
	}
}
