// Package buildwrites protects the local files that a recipe writes in Build, such as a password that it has drawn.
//
// The engine builds a play many times. Each build would replace such a file, and leave the hosts with a value that
// exists nowhere else. A [Guard] puts back what the running build has written.
//
// No system call tells which process has written a file. So a file only counts if it has changed during the running
// build and during another, while this process has written at least as much, and at no other time.
//
// Invariant: a guard only restores a file that the hosts depend on, and whose old content nothing has read during a build.
// Any other may be state that has moved on, such as a counter or a token that works once.
package buildwrites

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/localos/openwatch"
	"github.com/hrun-dev/hrun/internal/localos/readcount"
)

const (
	maxTotal = 8 << 20               // bytes that a guard keeps
	quiet    = 50 * time.Millisecond // for which a file must stay the same before it is restored
)

// Guard watches the builds of one run. The zero value watches nothing until Keep is called.
type Guard struct {
	latest, running build

	roots func() []string  // nil unless the files of the running build have yet to be found
	files map[string]*file // by real path

	searched, found bool
}

// Hosts tells what the steps of a run contain.
type Hosts struct {
	Have func(word string) bool
	Name func(path string) bool

	Final bool // no more will be added, so a file that they may depend on in other ways is reported
}

type build struct {
	start, end time.Time
	written    int64 // bytes, at most
}

func (b build) mayHaveWritten(size int64, modified time.Time) bool {
	start := b.start.Add(-filestamp.MaxLag)
	if modified.Nanosecond() == 0 { // the file system may keep only seconds
		start = start.Truncate(time.Second)
	}
	return size <= b.written && !modified.Before(start) && !modified.After(b.end)
}

// Build runs a build, or a part of one.
func (g *Guard) Build(run func()) {
	g.find()
	g.forgetChanged()
	watch := openwatch.WatchFirstUse(slices.Collect(maps.Keys(g.files)))
	defer g.noteWrites(watch) // a build may panic
	g.latest.start = time.Now()
	g.latest.written = readcount.MostWritten(run)
	g.latest.end = time.Now()
}

func (g *Guard) noteWrites(watch openwatch.FirstUse) {
	unread := watch.Stop()
	for path, f := range g.files {
		f.wasRead = f.wasRead || !unread[path]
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
	g.doubtAll()
}

// Forget drops the running build, since none of its work has run.
func (g *Guard) Forget() { g.roots, g.files = nil, nil }

// Pin keeps the content of the files that have lost a word which the hosts have, whichever build runs.
func (g *Guard) Pin(hosts Hosts) {
	for _, path := range g.overwritten() {
		f := g.files[path]
		f.pinned = f.pinned || f.hasLostValue(hosts)
	}
}

// NoteChange follows a stage that has changed local files, from which a build may make other ones.
func (g *Guard) NoteChange() {
	g.find()
	g.doubtAll()
}

func (g *Guard) doubtAll() {
	for _, f := range g.files {
		f.mayBeOutdated = true
	}
}

// FoundNothing reports whether the running build has written something, but no other was seen to write one of its files.
func (g *Guard) FoundNothing() bool { return g.searched && !g.found }

// HasChangedState reports whether a build has overwritten a file whose old content was read.
func (g *Guard) HasChangedState() bool {
	return slices.ContainsFunc(g.overwritten(), func(path string) bool { return g.files[path].wasRead })
}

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

// Lost is a file with the content that the running build has written.
type Lost struct{ Path, Content string }

// Restore gives the files that the hosts depend on the content that the running build has written. It returns their paths,
// and the files that it has had to leave with another value. To tell a new value from a new input, it may call buildAgain,
// which must call [Guard.Build] or do nothing.
func (g *Guard) Restore(hosts Hosts, buildAgain func()) (restored []string, left []Lost) {
	first := map[string][]byte{}
	for _, path := range g.overwritten() {
		f := g.files[path]
		f.isUsed = f.isUsed || hosts.Name(path) || f.hasLostValue(hosts)
		if f.isUsed || hosts.Final && !f.wasRead {
			first[path] = f.seen
		}
	}
	if len(first) == 0 {
		return nil, nil
	}
	needsSecond := func(path string) bool { return g.files[path].mayBeOutdated && !g.files[path].wasRead }
	if slices.ContainsFunc(slices.Collect(maps.Keys(first)), needsSecond) {
		buildAgain()
	}
	time.Sleep(quiet)
	g.forgetChanged()
	for _, path := range g.overwritten() {
		f := g.files[path]
		if first[path] == nil {
			continue
		}
		hasNewInput := f.mayBeOutdated && !f.variesOnly(first[path])
		if f.isUsed && !hasNewInput && f.restore(path) == nil {
			restored = append(restored, path)
			continue
		}
		isSteady := !f.wasRead && hasNewInput && bytes.Equal(f.seen, first[path])
		if !isSteady || f.hasLostValue(hosts) {
			left = append(left, Lost{path, string(f.kept)})
		}
		delete(g.files, path)
	}
	return restored, left
}
