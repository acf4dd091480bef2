// Package openwatch lists the reads of the files below some directories, by any process. It needs Linux's
// inotify, and finds nothing on other systems.
package openwatch

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// maxDirs is for one call of [Watch.Add]. A user may have as few as 8,192 watches.
const maxDirs = 1000

// Read says that a file has been opened only for reading, and closed again.
type Read struct {
	Path string // without symbolic links
	Mark int    // the latest before it was opened
}

// mark is a call of [Watch.Mark].
type mark struct {
	value  int
	queued int // bytes of events before it
}

// Watch is ready as a zero value. It is not safe for concurrent use.
type Watch struct {
	notifier notifier
	marks    []mark
	seen     map[string]bool   // directories
	links    map[string]string // the real paths of the symbolic links in them
}

// Add watches some directories and those below them, the nearest first.
func (w *Watch) Add(roots ...string) {
	if w.seen == nil {
		w.seen, w.links = map[string]bool{}, map[string]string{}
	}
	var queue []string
	push := func(dir string) {
		if len(queue) < maxDirs && !w.seen[dir] && !isIgnored(dir) {
			w.seen[dir] = true
			queue = append(queue, dir)
		}
	}
	for _, root := range roots {
		push(paths.Real(root))
		w.noteLink(paths.Abs(root))
	}
	for i := 0; i < len(queue) && w.notifier.add(queue[i]); i++ {
		entries, _ := os.ReadDir(queue[i]) // a known name may still be opened
		for _, e := range entries {
			switch path := filepath.Join(queue[i], e.Name()); e.Type() {
			case fs.ModeDir:
				push(path)
			case fs.ModeSymlink:
				w.noteLink(path)
			}
		}
	}
}

func (w *Watch) noteLink(path string) {
	if real := paths.Real(path); real != path {
		w.links[path] = real
	}
}

// isIgnored is true for the root, which is only the default directory of scripts, for the kernel's files,
// and for directories that would use up the watches.
func isIgnored(dir string) bool {
	top, _, _ := strings.Cut(strings.TrimPrefix(dir, "/"), "/")
	return slices.Contains([]string{"", "proc", "sys"}, top) || dir == "/dev" || slices.Contains([]string{".git", "node_modules"}, filepath.Base(dir))
}

// Mark sets [Read.Mark] from now on. It reads nothing, so package readcount does not notice it.
func (w *Watch) Mark(value int) { w.marks = append(w.marks, mark{value, w.notifier.queued()}) }

// Stop returns the reads in their order, or nil if the system has lost some.
func (w *Watch) Stop() []Read { return w.notifier.stop(w.marks) }

// AreRead reports whether anything reads one of some files within a time. It takes their real paths.
func AreRead(files []string, within time.Duration) bool {
	if len(files) == 0 {
		return false
	}
	var n notifier
	wanted := map[string]bool{}
	for _, name := range files {
		wanted[name] = true
		n.add(filepath.Dir(name))
	}
	time.Sleep(within)
	return slices.ContainsFunc(n.stop(nil), func(r Read) bool { return wanted[r.Path] })
}

// Aliases returns the other paths of a file, through one of the symbolic links that the watch has seen.
func (w *Watch) Aliases(real string) (all []string) {
	for link, target := range w.links {
		rest, below := strings.CutPrefix(real, target)
		if below && (rest == "" || rest[0] == '/') {
			all = append(all, link+rest)
		}
	}
	slices.Sort(all)
	return all
}
