package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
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
	if !outline.HasUserCode() {
		return
	}
	all := outline.Caches()
	b.watchNamedFiles(at)
	b.watchCopies(at)
	b.embeds.watch.Add(outline.SourceDirs())
	watch.Refresh(all, at)
	if len(all) == 0 {
		return
	}
	for _, s := range outline.Between(at, len(b.last.Stages)) {
		for _, cache := range all {
			if !s.Late && cache.Reaches(s.Line) { // a late function may be the first to use the cache
				watch.NoteBuilt(cache, cacheKey(s))
			}
		}
	}
}

// watchNamedFiles adds the existing files that the local tasks of a stage name. Without a cache, it takes only the
// tasks that may make files for others, since a managed local host can have many.
func (b *builder) watchNamedFiles(stage int) {
	outline := program.OutlineOf(b.last.Context())
	hasCache := len(outline.Caches())+len(b.observedCaches()) > 0
	forOthers := worksForOthers(b.last, stage)
	scanned := map[string]bool{}
	for _, local := range outline.LocalTasks(stage) {
		if !hasCache && !forOthers && !localuse.IsWritingScript(local.Task) {
			continue
		}
		texts := program.TextsOf(local.Task)
		if sum := stepid.Sum(texts...); !scanned[sum] {
			scanned[sum] = true
			b.caches.watch.Add(cachedfile.Named(".", texts...))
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
	c.caches.watch.Refresh(all, c.at+1)
	if len(writes) > 0 && c.caches.watch.HasChanges() { // the stage may have made a copy
		c.watchNamedFiles(c.at)
	}
	if len(all)+len(c.observedCaches()) > 0 {
		steps := c.stepsRun()
		if !c.caches.written {
			steps = c.after(writes, steps)
		}
		users = slices.DeleteFunc(c.used(steps), c.isOutsideLimit)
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
			verdict, stale := c.caches.watch.Judge(cache, cacheKey(s), s.Texts)
			if verdict == cachedfile.Current {
				continue
			}
			c.oldUses.reported[cmp.Or(s.YAMLLine, s.Line)] = true
			if verdict == cachedfile.Stale && !s.Rescues {
				for _, path := range stale {
					c.noteStaleCache(path, []stepid.Step{s})
				}
				c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s is out of date: %s", s.Describe(), cache.Problem()))
			} else {
				c.run.events.Warn(warning.LocalFile.Labelf("%s may be out of date: %s", s.Line, cache.Problem()))
			}
		}
	}
}
