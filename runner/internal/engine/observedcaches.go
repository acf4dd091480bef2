package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/engine/buildreads"
)

// observedCaches follows the caches that the source does not show; see package buildreads. Any step may use them.
//
// Invariant: the run fails at its end if a step follows the change of such a file, and the recipe reads the
// file after it has added that stage. If the file is unknown, the run at least warns.
type observedCaches struct {
	due   bool                 // the next build may be the first to reach a cache
	files map[string]*heldFile // by path
}

type heldFile struct {
	cachedfile.Original
	changedAt int // the number of stages that had run by then, or 0
}

// lookForCaches runs a build.
func (b *builder) lookForCaches(build func()) {
	if !b.observed.due {
		build()
		return
	}
	b.observed.due = b.run.engine.BuildReads.Observe(len(b.done), build)
}

func (b *builder) observedCaches() []buildreads.Cache {
	return b.run.engine.BuildReads.Caches(program.OutlineOf(b.last.Context()).Caches)
}

// watchObservedCaches precedes a stage.
func (b *builder) watchObservedCaches() {
	if !b.changesLocalFiles(b.last) {
		return
	}
	for _, cache := range b.observedCaches() {
		for path := range cache.Files {
			if b.observed.files[path] == nil {
				b.observed.files[path] = &heldFile{Original: cachedfile.OriginalOf(path)}
				b.caches.watch.Follow(path) // for a retry
			}
		}
	}
}

// checkObservedCaches follows a stage, before any other build. It takes the steps that have run after a write.
func (c *comparison) checkObservedCaches(users []stepid.Step) {
	if !c.caches.written {
		return
	}
	finder, changed := c.run.engine.BuildReads, false
	for _, f := range c.observed.files {
		if f.changedAt == 0 && f.Outdated() {
			f.changedAt = c.at + 1
			changed = true
		}
	}
	if changed { // a cache may notice that
		finder.Recheck(c.buildWhole)
	}
	if finder.Err() != nil && !program.OutlineOf(c.last.Context()).HasSource() {
		c.run.events.Warn(warning.LocalFile.Labelf("hrun cannot tell whether the recipe keeps a local file from its first Build: %v", finder.Err()))
	}
	if len(users) == 0 {
		return
	}
	for _, cache := range c.observedCaches() {
		c.checkObservedCache(cache, users)
	}
}

func (c *comparison) checkObservedCache(cache buildreads.Cache, users []stepid.Step) {
	var changed, stale []string
	for path, stagesBefore := range cache.Files {
		f := c.observed.files[path]
		if f == nil || f.changedAt == 0 {
			continue
		}
		changed = append(changed, path)
		if cache.Certain && f.changedAt <= stagesBefore {
			stale = append(stale, path)
		}
	}
	needsNew := false // a rescue may be meant to have the old content
	for _, s := range users {
		needsNew = needsNew || !s.Rescues
		if !cache.Complete && !s.Rescues {
			stale = append(stale, c.caches.watch.Outdating(s.Texts, cache.StagesBefore)...)
		}
	}
	for _, path := range changed {
		c.oldUses.reported[paths.Real(path)] = true
	}
	problem := cache.Cause + " " + cachedfile.OnlyOnce
	switch {
	case len(stale) > 0 && needsNew:
		for _, path := range slices.Compact(slices.Sorted(slices.Values(stale))) {
			c.noteStaleCache(path, users)
		}
		c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("the content of %s is out of date: %s", slices.Min(stale), problem))
	case len(changed) > 0:
		c.run.events.Warn(warning.LocalFile.Labelf("the content of %s may be out of date: %s", slices.Min(changed), problem))
	case !cache.Complete:
		c.run.events.Warn(warning.LocalFile.Labelf("a step may be out of date: %s", problem))
	}
}
