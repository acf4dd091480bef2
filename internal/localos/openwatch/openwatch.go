// Package openwatch counts how often any process opens the files below some directories. It needs Linux's
// inotify, and finds nothing on other systems.
package openwatch

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// maxDirs is for one call of [Watch.Add]. A user may have as few as 8,192 watches.
const maxDirs = 1000

// Watch is ready as a zero value. It is not safe for concurrent use.
type Watch struct {
	notifier notifier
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

// Stop returns the counts by real path, without directories. They are nil if the system has lost some.
func (w *Watch) Stop() map[string]int { return w.notifier.stop() }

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
