package writeback_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/writeback"
)

func runIn(t *testing.T, dir, script string) {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", script, err, output)
	}
}

// watchOf watches the files that a script makes.
func watchOf(t *testing.T, script string) (w writeback.Watch, dir string) {
	t.Helper()
	w, dir = writeback.Watch{}, t.TempDir()
	runIn(t, dir, script)
	w.Find([]string{dir}, time.Now().Add(-time.Hour))
	return w, dir
}

func baseNames(paths []string) (names []string) {
	for _, path := range paths {
		names = append(names, filepath.Base(path))
	}
	return names
}

func TestFind(t *testing.T) {
	w, dir := watchOf(t, "mkdir sub; touch -t 200001010000 sub/dated; mkfifo pipe; ln -s . loop")
	if got := baseNames(slices.Collect(maps.Keys(w))); !slices.Equal(got, []string{"dated"}) {
		t.Errorf("found %q", got)
	}
	if got := w.Among([]string{dir + "/loop/sub/dated", dir + "/missing"}); len(got) != 1 {
		t.Errorf("the paths lead to %q", got)
	}
	none := writeback.Watch{}
	none.Find([]string{dir}, time.Now().Add(time.Hour))
	none.Find([]string{"", "/", "/proc", os.DevNull}, time.Time{})
	if len(none) > 0 {
		t.Errorf("found %q", slices.Collect(maps.Keys(none)))
	}
}

func TestRefresh(t *testing.T) {
	const small, large = "echo a=1 b=2 >f", "head -c 1100000 /dev/zero >f"
	for _, c := range []struct {
		first, then string
		want        writeback.Fate
	}{
		{small, "chmod 600 f", writeback.Untouched},
		{small, small, writeback.Rewritten},
		{small, "cp -p f g; mv g f", writeback.Rewritten},
		{small, "echo b: 2, a: 1 >f", writeback.Rewritten},
		{small, "echo a=1 b=3 >f", writeback.Edited},
		{small, "rm f", writeback.Missing},
		{large, "true", writeback.Untouched},
		{large, large, writeback.Rewritten},
		{large, "echo >>f", writeback.Edited},
	} {
		w, dir := watchOf(t, c.first+"; touch -t 200001010000 f")
		runIn(t, dir, c.then)
		next := writeback.Untouched
		if c.want == writeback.Missing {
			next = c.want
		}
		for _, want := range []writeback.Fate{c.want, next} {
			got := slices.Collect(maps.Values(w.Refresh()))
			if !slices.Equal(got, []writeback.Fate{want}) {
				t.Errorf("%s, then %s: %v, want %v", c.first, c.then, got, want)
			}
		}
	}
}

func TestSources(t *testing.T) {
	w, _ := watchOf(t, "echo version=1.7 >version; echo tag >stamp; printf abc >app; head -c 1100000 /dev/zero >image")
	for now, want := range map[string][]string{
		"tag v1.7":          {"version"},
		"tag v1.6 ba7816bf": {"app"},
		"tag v1.6 stamp":    {"stamp"},
		"tag unexplained":   nil,
		"tag":               nil,
	} {
		got := baseNames(w.Sources([]string{"tag v1.6"}, []string{now}))
		if !slices.Equal(got, want) {
			t.Errorf("%q is from %q, want %q", now, got, want)
		}
	}
}
