package archive_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// upgradeUntil runs an upgrade in which a command precedes the nth call of mv. $top is the process that replaces the
// directory. It reports whether there was such a call.
func upgradeUntil(t *testing.T, h *taskstest.Host, x archive.Extracted, n int, command sh.Script) bool {
	t.Helper()
	c, err := h.Plan(x)
	if err != nil {
		t.Fatal(err)
	}
	calls := filepath.Join(t.TempDir(), "calls")
	h.Run(`mv() {
	[ -n "${top-}" ] || read -r top _ </proc/self/stat
	echo >>` + sh.Word(calls) + `
	[ $(wc -l <` + sh.Word(calls) + `) != ` + sh.Script(strconv.Itoa(n)) + ` ] || { ` + command + `; }
	command mv "$@"
}
` + c.Script())
	return len(read(t, calls)) >= n
}

// sweep writes a file next to the directory, once all that an upgrade has left looks abandoned.
func sweep(t *testing.T, h *taskstest.Host) {
	t.Helper()
	left, _ := filepath.Glob(h.Root + "/.hrun*")
	for _, dir := range left {
		if err := os.Chtimes(dir, time.Unix(1, 0), time.Unix(1, 0)); err != nil {
			t.Fatal(err)
		}
	}
	if _, r := h.Apply(file.Link{Path: h.Root + "/link", Target: "app"}); r.Err() != nil {
		t.Fatal(r.Err())
	}
}

func TestKeptPathsSurviveEveryInterruption(t *testing.T) {
	for name, c := range map[string]struct {
		command   sh.Script
		mayStrand bool
	}{
		"signal":    {`kill -TERM $top`, false},
		"failure":   {`return 1`, true},
		"recreated": {`mkdir -p "$ROOT/app/etc"`, true},
		"crash":     {`read -r me _ </proc/self/stat; kill -KILL $top $me`, true},
	} {
		for _, kind := range taskstest.Kinds() {
			t.Run(name+"/"+kind, func(t *testing.T) {
				t.Parallel()
				n := 1
				for survivesInterruption(t, taskstest.NewHost(t, kind, nil), n, c.command, c.mayStrand) {
					n++
				}
				if n < 6 {
					t.Errorf("only %d points were tried", n-1)
				}
			})
		}
	}
}

// survivesInterruption reports whether the upgrade has an nth point.
func survivesInterruption(t *testing.T, h *taskstest.Host, n int, command sh.Script, mayStrand bool) bool {
	t.Helper()
	x := archive.Extracted{Source: h.Root + "/a.tgz", Into: h.Root + "/app", Strip: 1, Keep: []string{"one", "two"}}
	put(t, x.Source, tarball(t, "gzip", release("1")...))
	applied(t, h, x)
	for _, kept := range x.Keep {
		put(t, filepath.Join(x.Into, kept, "data"), []byte(kept))
	}
	put(t, x.Source, tarball(t, "gzip", release("2")...))
	reached := upgradeUntil(t, h, x, n, command)
	sweep(t, h)

	x.Force = true // for what has been created in between
	_, r := h.Apply(x)
	places := x.Into
	if r.Err() != nil {
		places = h.Root + "/.hrun-keep.*/*"
		if !mayStrand || !strings.Contains(r.Stderr, "the paths to keep are in "+h.Root+"/.hrun-keep.") {
			t.Errorf("after point %d: %v", n, r.Err())
		}
	}
	for _, kept := range x.Keep {
		if found, _ := filepath.Glob(filepath.Join(places, kept, "data")); len(found) != 1 {
			t.Errorf("after point %d, %s is not in %s", n, kept, places)
		}
	}
	return reached
}
