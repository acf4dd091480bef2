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
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Watch has the embedded files of some packages. The zero value has none. It is safe for concurrent use.
type Watch struct {
	mu       sync.Mutex
	patterns map[string][]pattern         // by the real directory of a package; with those of its imports
	files    map[pattern]map[string]*file // that each had at first, by path
	taken    map[pattern]bool             // see [Watch.TakeChanges]
}

// file is the first content of an embedded one.
type file struct {
	sum   string
	stamp filestamp.Stamp // of when it last had that
}

// Add reads the files that the packages in some directories embed, and those of the packages that they import from
// their own modules. It keeps what it has already read.
func (w *Watch) Add(dirs []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.patterns == nil {
		w.patterns = map[string][]pattern{}
		w.files = map[pattern]map[string]*file{}
		w.taken = map[pattern]bool{}
	}
	for _, dir := range dirs {
		dir = paths.Real(dir)
		_, isAdded := w.patterns[dir]
		if isAdded {
			continue
		}
		w.patterns[dir] = patternsOf(dir, map[string]bool{})
		for _, p := range w.patterns[dir] {
			if w.files[p] == nil {
				w.files[p] = read(p)
			}
		}
	}
}

func read(p pattern) map[string]*file {
	files := map[string]*file{}
	for _, name := range p.match() {
		stamp := filestamp.Take(name)
		files[name] = &file{sumOf(name), stamp}
	}
	return files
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
	return fmt.Sprintf("%s: the run has changed %s, but later steps may get the content that go:embed has compiled in; "+
		"unless that is intended, read it from the disk", c.Line, files)
}

// TakeChanges compares the files of some packages with what [Watch.Add] has read. It returns each pattern only once,
// and ignores one that has lost all its files, as after a cleanup.
func (w *Watch) TakeChanges(dirs []string) (all []Change) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, dir := range dirs {
		for _, p := range w.patterns[paths.Real(dir)] {
			if w.taken[p] {
				continue
			}
			names := changed(w.files[p], p.match())
			if len(names) > 0 {
				all = append(all, Change{p.line, names})
				w.taken[p] = true
			}
		}
	}
	return all
}

func changed(first map[string]*file, present []string) (names []string) {
	if len(present) == 0 {
		return nil
	}
	gone := maps.Clone(first)
	for _, name := range present {
		delete(gone, name)
		f := first[name]
		if f == nil || f.differs(name) {
			names = append(names, name)
		}
	}
	names = slices.AppendSeq(names, maps.Keys(gone))
	slices.Sort(names)
	return names
}

// differs reports whether a file has other content than at first. It only reads one that has been written again.
func (f *file) differs(name string) bool {
	isCurrent := f.stamp.Renew()
	if isCurrent {
		return false
	}
	stamp := filestamp.Take(name)
	if sumOf(name) != f.sum {
		return true
	}
	f.stamp = stamp
	return false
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
