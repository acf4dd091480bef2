// Package firstreads finds the files that a recipe reads in one build and then keeps, as with sync.OnceValue. It
// needs no source, and works for any package.
//
// From the first stage on this machine to the end of a build, Go's execution trace shows which code opens files,
// and inotify shows which files are opened. What the next build does not open again is in a cache.
package firstreads

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
)

// Finder observes the builds of one job. The zero value is ready, and a nil one finds nothing.
type Finder struct {
	mu        sync.Mutex // a Go role may add a stage at any time
	recording *recording // nil unless a build is being observed

	observer fileaccess.Observer
	first    *opens        // of a build that the next has to repeat; may be nil
	repeated map[stack]int // how often a build can open files there without filling a cache
	caches   []*cache
	err      error
}

// cache is what one build has opened more often than the next.
type cache struct {
	opens
	complete bool // it has no other paths
}

// Observe runs a build. If it reports true, the caller must observe another with the same facts.
func (f *Finder) Observe(build func()) (again bool) {
	now := f.record(build)
	switch {
	case now == nil:
	case f.first != nil:
		f.compare(f.first, now)
	case f.hasNew(now):
		f.first = now
		return true
	}
	if f != nil {
		f.first = nil
	}
	return false
}

func (f *Finder) hasNew(o *opens) bool {
	for s, n := range o.byStack {
		if s.line != "" && n > f.repeated[s] {
			return true
		}
	}
	return false
}

func (f *Finder) compare(first, second *opens) {
	f.repeated = second.byStack
	once := first.without(second)
	if !once.hasUsers() {
		return
	}
	maps.DeleteFunc(once.byPath, func(name string, _ int) bool { return isSource(name) })
	if once.hasPrograms() { // their files would pass for those of the cache
		clear(once.byPath)
	}
	c := &cache{opens: *first, complete: total(once.byPath) >= total(once.byStack)}
	c.byStack, c.byPath = among(first.byStack, once.byStack), among(first.byPath, once.byPath)
	f.caches = append(f.caches, c)
}

// isSource reports whether hrun may have read a file to analyze a recipe.
func isSource(name string) bool { return path.Ext(name) == ".go" || path.Base(name) == "go.mod" }

// Recheck runs a build after the file of a cache has changed, and forgets what that reads again.
func (f *Finder) Recheck(build func()) {
	now := f.record(build)
	if now == nil {
		return
	}
	for _, c := range f.caches {
		c.byPath = among(c.byPath, c.without(now).byPath)
	}
}

// Caches returns those that have been found so far, without what the source already shows. They have no Uses.
func (f *Finder) Caches(inSource func() []cachedfile.Cache) (all []cachedfile.Cache) {
	if f == nil {
		return nil
	}
	for _, c := range f.caches {
		all = append(all, c.describe(inSource()))
	}
	return all
}

func (c *cache) describe(inSource []cachedfile.Cache) (found cachedfile.Cache) {
	knownDirs, knownPaths := map[string]bool{}, map[string]bool{}
	for _, known := range inSource {
		knownDirs[path.Dir(known.Line)] = true
		for _, name := range known.Paths {
			knownPaths[paths.Real(name)] = true
		}
	}
	var lines []string
	for s := range c.byStack {
		if s.line != "" {
			lines = append(lines, s.line)
			found.StagesBefore = max(found.StagesBefore, s.stagesBefore)
		}
	}
	slices.Sort(lines)
	found.Line = strings.Join(slices.Compact(lines), " or ")
	found.Complete = c.complete || !slices.ContainsFunc(lines, func(line string) bool { return !knownDirs[path.Dir(line)] })
	for _, name := range slices.Sorted(maps.Keys(c.byPath)) {
		if !knownPaths[name] {
			found.Paths = slices.Concat(found.Paths, []string{name}, c.watch.Aliases(name))
		}
	}
	return found
}

// Err says why some build could not be observed, or is nil.
func (f *Finder) Err() error {
	if f == nil {
		return nil
	}
	return f.err
}

// StageAdded implements [program.Build.StageAdded].
func (f *Finder) StageAdded(ctx context.Context, stages int) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.recording != nil {
		f.recording.stageAdded(ctx, stages)
	}
}

// record returns nil if the build has no stage on this machine, or cannot be observed.
func (f *Finder) record(build func()) (found *opens) {
	if f == nil {
		build()
		return nil
	}
	r := &recording{observer: &f.observer}
	f.setRecording(r)
	defer func() { // a build may panic
		f.setRecording(nil)
		found = r.stop()
		if r.err != nil {
			f.err = r.err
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
