// Package firstreads finds the files that a recipe reads in one build and then keeps, as with sync.OnceValue. It
// needs no source, and works for any package.
//
// From the first work for this machine to the end of a build, Go's execution trace shows which code opens files,
// and inotify shows which files are read. What the next build does not read again is in a cache.
package firstreads

import (
	"context"
	"maps"
	"sync"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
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
	switch now := f.record(stagesRun, build); {
	case now == nil:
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
	now := f.record(0, build)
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

// record returns nil if the build has no further work for this machine.
func (f *Finder) record(stagesRun int, build func()) (found *opens) {
	r := &recording{observer: &f.observer, stagesRun: stagesRun, scanned: map[string]bool{}}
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
