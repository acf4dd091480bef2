// Package buildwrites protects the local files that a recipe writes in Build, such as a password that it has drawn.
//
// The engine builds a play many times. Each build would replace such a file, and leave the hosts with a value that
// exists nowhere else. A [Guard] puts back what the running build has written.
//
// No system call tells which process has written a file. So a file only counts if it has changed during the running
// build and during another, while this process has written at least as much, and at no other time.
package buildwrites

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/localos/readcount"
)

const (
	maxTotal = 8 << 20               // bytes that a guard keeps
	tick     = 20 * time.Millisecond // how far the times of files may lag behind the clock
	quiet    = 50 * time.Millisecond // for which a file must stay the same before it is restored
)

// Guard watches the builds of one run. The zero value watches nothing until Keep is called.
type Guard struct {
	latest, running build

	roots func() []string  // nil unless the files of the running build have yet to be found
	files map[string]*file // by real path

	searched, found bool
}

type build struct {
	start, end time.Time
	written    int64 // bytes, at most
}

func (b build) mayHaveWritten(size int64, modified time.Time) bool {
	start := b.start.Add(-tick)
	if modified.Nanosecond() == 0 { // the file system may keep only seconds
		start = start.Truncate(time.Second)
	}
	return size <= b.written && !modified.Before(start) && !modified.After(b.end)
}

// Build runs a build, or a part of one.
func (g *Guard) Build(run func()) {
	g.find()
	g.forgetChanged()
	g.latest.start = time.Now()
	g.latest.written = readcount.MostWritten(run)
	g.latest.end = time.Now()
	for path, f := range g.files {
		now := read(path)
		changed := !bytes.Equal(now, f.seen)
		f.seen = now
		g.found = g.found || changed || f.wasWrittenAgain(path)
		if changed && int64(len(now)) > g.latest.written {
			delete(g.files, path)
		}
	}
}

// Keep accepts the latest build as the one that runs, and its files, except those of [Guard.Pin]. Only if another
// build follows does it call roots, and look for files at those paths and below them.
func (g *Guard) Keep(roots func() []string) {
	maps.DeleteFunc(g.files, func(_ string, f *file) bool { return !f.pinned })
	g.running, g.roots = g.latest, roots
}

// Forget drops the running build, since none of its work has run.
func (g *Guard) Forget() { g.roots, g.files = nil, nil }

// Pin keeps the content of the files that have lost a word for which hostsHave is true, whichever build runs.
func (g *Guard) Pin(hostsHave func(word string) bool) {
	for _, path := range g.overwritten() {
		f := g.files[path]
		f.pinned = f.pinned || slices.ContainsFunc(f.lostWords(), hostsHave)
	}
}

// NoteChange follows a stage that has changed local files, from which a build may make other ones.
func (g *Guard) NoteChange() {
	g.find()
	for _, f := range g.files {
		f.mayBeOutdated = true
	}
}

// FoundNothing reports whether the running build has written something, but no other was seen to write one of its files.
func (g *Guard) FoundNothing() bool { return g.searched && !g.found }

func (g *Guard) find() {
	roots := g.roots
	g.roots = nil
	if roots == nil || g.running.written == 0 {
		return
	}
	g.searched = true
	if g.files == nil {
		g.files = map[string]*file{}
	}
	total := 0
	for path, info := range nearby.Files(roots()) {
		if g.files[path] != nil || total > maxTotal || !g.running.mayHaveWritten(info.Size(), info.ModTime()) {
			continue
		}
		content := read(path)
		g.files[path] = &file{kept: content, seen: content, modified: info.ModTime()}
		total += len(content)
	}
}

// forgetChanged drops the files that something other than a build has changed, such as a stage.
func (g *Guard) forgetChanged() {
	maps.DeleteFunc(g.files, func(path string, f *file) bool { return !bytes.Equal(read(path), f.seen) })
}

// overwritten returns the sorted paths whose content a build has replaced. A log only grows, and so does not count.
func (g *Guard) overwritten() (paths []string) {
	for path, f := range g.files {
		if f.seen != nil && !bytes.HasPrefix(f.seen, f.kept) {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return paths
}

// Restore gives the files the content that the running build has written, unless they are made from a file that has
// changed since. To tell, it may call buildAgain, which must call [Guard.Build] or do nothing. It returns the paths
// that it has left with another time or random value.
func (g *Guard) Restore(buildAgain func()) (left []string) {
	left = g.acceptNewInputs(buildAgain)
	if len(g.overwritten()) == 0 {
		return left
	}
	time.Sleep(quiet)
	g.forgetChanged()
	for _, path := range g.overwritten() {
		err := g.files[path].restore(path)
		if err != nil {
			left = append(left, path)
			delete(g.files, path)
		}
	}
	return left
}

// acceptNewInputs keeps the new content of a file if two builds agree on a new word of it. It returns the paths
// of those in which they differ too.
func (g *Guard) acceptNewInputs(buildAgain func()) (varying []string) {
	first := map[string][]byte{}
	for _, path := range g.overwritten() {
		if f := g.files[path]; f.mayBeOutdated && !f.pinned {
			first[path] = f.seen
		}
	}
	if len(first) == 0 {
		return nil
	}
	buildAgain()
	for _, path := range g.overwritten() {
		f := g.files[path]
		f.mayBeOutdated = false
		if !f.sharesNewWord(first[path]) {
			continue
		}
		if !bytes.Equal(f.seen, first[path]) {
			varying = append(varying, path)
		}
		delete(g.files, path)
	}
	return varying
}
