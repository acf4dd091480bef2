// Package embedded tells whether a run has changed the files that its recipes have from go:embed. A new build does not
// read those again, and a step may have them in any form, so no comparison of steps can show that.
package embedded

import (
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
)

// Watch has the embedded files of some packages. The zero value has none. It is safe for concurrent use.
type Watch struct {
	mu       sync.Mutex
	seen     map[string]bool // the directories of the packages
	patterns []watched
}

// watched is a pattern with the files that it had at first, by path.
type watched struct {
	pattern
	files map[string]*version
}

// version is the first content of a file.
type version struct {
	stamp filestamp.Stamp // of when the file last had it
	sum   string
}

// Add reads the files that the packages in some directories embed, and those of the packages that they import from
// their own modules. It keeps what it has already read.
func (w *Watch) Add(dirs []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.seen == nil {
		w.seen = map[string]bool{}
	}
	for _, dir := range dirs {
		for _, p := range patternsOf(dir, w.seen) {
			files := map[string]*version{}
			for _, name := range p.match() {
				files[name] = &version{filestamp.Take(name), sumOf(name)}
			}
			w.patterns = append(w.patterns, watched{p, files})
		}
	}
}

// Change is how the files of one directive differ from those in the program.
type Change struct {
	Line  string   // of the directive
	Paths []string // that have other content, are new or are gone; sorted
}

// String returns the text of a warning.
func (c Change) String() string {
	files := c.Paths[0]
	if len(c.Paths) > 1 {
		files += fmt.Sprintf(" and %d more", len(c.Paths)-1)
	}
	return fmt.Sprintf("%s: the run has changed %s, but later steps get the content that go:embed has compiled in; "+
		"unless that is intended, read it from the disk", c.Line, files)
}

// Changes compares the files with what [Watch.Add] has read. It ignores a pattern that has lost all its files, as
// after a cleanup.
func (w *Watch) Changes() (all []Change) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.patterns {
		paths := p.changed()
		if len(paths) > 0 {
			all = append(all, Change{p.line, paths})
		}
	}
	return all
}

func (w watched) changed() (paths []string) {
	present := w.match()
	if len(present) == 0 {
		return nil
	}
	gone := maps.Clone(w.files)
	for _, name := range present {
		delete(gone, name)
		first := w.files[name]
		if first == nil || !first.isAt(name) {
			paths = append(paths, name)
		}
	}
	paths = slices.AppendSeq(paths, maps.Keys(gone))
	slices.Sort(paths)
	return paths
}

// isAt reports whether a file has this content. It only reads one that was written since the last such answer.
func (v *version) isAt(name string) bool {
	if v.stamp.Renew() {
		return true
	}
	stamp := filestamp.Take(name)
	if sumOf(name) != v.sum {
		return false
	}
	v.stamp = stamp
	return true
}

// sumOf returns the digest of a file, or "" if that cannot be read.
func sumOf(name string) string {
	f, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	if err != nil {
		return ""
	}
	return string(sum.Sum(nil))
}
