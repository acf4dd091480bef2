// Package buildreads finds the local files that a recipe's build reads. It needs no source, and works for any package.
//
// Go's execution trace shows which code opens files, and inotify shows which files are read. What one build reads
// after its first work for this machine, and the next does not, is in a [Cache], as with sync.OnceValue. What
// each build reads is its [Inputs].
package buildreads

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/tasks"
)

// Finder observes the builds of one job. The zero value is ready, and a nil one finds nothing.
type Finder struct {
	mu        sync.Mutex // a function of After may delegate a task at any time
	recording *recording // nil unless a build is being observed

	observer fileaccess.Observer
	first    *opens // of a build that the next has to repeat; may be nil
	usual    opens  // of the last such repetition, which has filled no cache
	caches   []*cache
	access   fileaccess.Kind
	reads    map[string]bool
	err      error
}

var _ program.Watcher = (*Finder)(nil)

// Observe runs a build, once a number of stages have run. If it reports true, the caller must observe another
// with the same facts.
func (f *Finder) Observe(stagesRun int, build func()) (again bool) {
	if f == nil {
		build()
		return false
	}
	first := f.first
	f.first = nil
	now := f.record(f.newRecording(stagesRun), build)
	if now == nil {
		return false
	}
	f.access = max(f.access, now.access)
	if f.reads == nil {
		f.reads = map[string]bool{}
	}
	for path := range now.byPath {
		f.reads[path] = true
	}
	switch {
	case first != nil:
		f.usual = *now
		if c := newCache(first, now); c != nil {
			f.caches = append(f.caches, c)
		}
	case now.exceeds(&f.usual):
		f.first = now
	}
	return f.first != nil
}

// Recheck runs a build after the file of a cache has changed, and forgets what that reads again.
func (f *Finder) Recheck(build func()) {
	now := f.record(f.newRecording(0), build)
	if now == nil {
		return
	}
	for _, c := range f.caches {
		maps.DeleteFunc(c.files, func(path string, first count) bool { return now.byPath[path].n >= first.n })
	}
}

// Caches returns those that have been found so far, without what the source already shows.
func (f *Finder) Caches(inSource func() []cachedfile.Cache) (all []Cache) {
	if f == nil {
		return nil
	}
	for _, c := range f.caches {
		all = append(all, c.describe(inSource()))
	}
	return all
}

// StagesBefore corrects [cachedfile.Cache.StagesBefore], since the source does not show which stages a build adds.
func (f *Finder) StagesBefore(inSource cachedfile.Cache) int {
	if f == nil || !inSource.Complete || len(inSource.Paths) == 0 {
		return inSource.StagesBefore
	}
	observed := make([]int, len(inSource.Paths))
	for i, name := range inSource.Paths {
		for _, c := range f.caches {
			if c.certain {
				observed[i] = max(observed[i], c.files[paths.Real(name)].stagesBefore)
			}
		}
	}
	return max(inSource.StagesBefore, slices.Min(observed))
}

// Access returns the most that the program's own code has done with files, after a build had work for this machine.
func (f *Finder) Access() fileaccess.Kind {
	if f == nil {
		return fileaccess.None
	}
	return f.access
}

// Reads returns the real paths that were read during [Finder.Observe], or nil if that has recorded no build.
func (f *Finder) Reads() map[string]bool {
	if f == nil {
		return nil
	}
	return f.reads
}

// Err says why the trace of some build could not be read, or is nil.
func (f *Finder) Err() error {
	if f == nil {
		return nil
	}
	return f.err
}

// StageAdded implements [program.Watcher].
func (f *Finder) StageAdded(play context.Context, stage int) {
	f.whileRecording(func(r *recording) { r.stageAdded(program.OutlineOf(play), stage) })
}

// DelegatedHere implements [program.Watcher].
func (f *Finder) DelegatedHere(stage int, t tasks.Task) {
	f.whileRecording(func(r *recording) { r.delegatedHere(stage, t) })
}

func (f *Finder) whileRecording(note func(*recording)) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.recording != nil {
		note(f.recording)
	}
}

func (f *Finder) newRecording(stagesRun int) *recording {
	return &recording{observer: &f.observer, stagesRun: stagesRun, scanned: map[string]bool{}}
}

// record returns nil if the recording has not started, since the build has no further work for this machine.
func (f *Finder) record(r *recording, build func()) (found *opens) {
	f.setRecording(r)
	defer func() { // a build may panic
		f.setRecording(nil)
		var err error
		found, err = r.stop()
		if err != nil {
			f.err = err
		}
	}()
	build()
	return nil
}

func (f *Finder) setRecording(r *recording) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.recording = r
}
