package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// caches follows the local files that a recipe reads in its first build only; see package cachedfile.
//
// Invariant: the run fails at its end if a step has the old content, or was built before the file changed,
// although the recipe reads the file after the stage that changes it. Otherwise it may warn.
type caches struct {
	watch   cachedfile.Watch
	written bool // a step may have written a file that the recipe reads
}

// watchCaches precedes a stage.
func (b *builder) watchCaches(at int) {
	if !b.changesLocalFiles(b.last) || !b.mayChangeFiles(b.last, at) {
		return
	}
	outline, watch := program.OutlineOf(b.last.Context()), &b.caches.watch
	all := outline.Caches()
	if len(all)+len(b.observedCaches()) == 0 {
		return
	}
	for _, local := range outline.LocalTasks(at) {
		watch.Add(cachedfile.Named(".", stepid.Of(local.Task).Texts...))
	}
	watch.Refresh(all, at)
	for _, s := range outline.Between(at, len(b.last.Stages)) {
		for _, cache := range all {
			if !s.Late && cache.Reaches(s.Line) { // a late function may be the first to use the cache
				watch.NoteBuilt(cache, cacheKey(s))
			}
		}
	}
}

func cacheKey(s stepid.Step) string { return s.Line + s.Timeless().Sum() }

// checkCaches follows a stage. If there is any cache, it returns the steps that have run after a write.
func (c *comparison) checkCaches() (users []stepid.Step) {
	writes := c.inputWrites()
	if !c.caches.written && len(writes) == 0 {
		return nil
	}
	all := program.OutlineOf(c.last.Context()).Caches()
	if len(all)+len(c.observedCaches()) > 0 {
		c.caches.watch.Refresh(all, c.at+1)
		steps := c.stepsRun()
		if !c.caches.written {
			steps = c.after(writes, steps)
		}
		users = slices.DeleteFunc(c.used(steps), func(s stepid.Step) bool { return !c.run.fleet.Selected(s.Host) })
		c.checkCachedSteps(all, users)
	}
	c.caches.written = true
	return users
}

func (c *comparison) checkCachedSteps(all []cachedfile.Cache, steps []stepid.Step) {
	for _, cache := range all {
		cache.StagesBefore = c.run.engine.BuildReads.StagesBefore(cache)
		for _, s := range steps {
			if !cache.Reaches(s.Line) {
				continue
			}
			verdict, _ := c.caches.watch.Judge(cache, cacheKey(s), s.Texts)
			if verdict == cachedfile.Stale && !s.Rescues {
				c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s is out of date: %s", s.Describe(), cache.Problem()))
			} else if verdict != cachedfile.Current {
				c.run.events.Warn(warning.LocalFile.Labelf("%s may be out of date: %s", s.Line, cache.Problem()))
			}
		}
	}
}
