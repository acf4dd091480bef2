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
// Invariant: the run fails at its end if a step visibly has the old content, although the recipe reads the file
// after the stage that changes it. If hrun cannot tell, it warns.
type caches struct {
	watch   cachedfile.Watch
	written bool // a step may have written a file that the recipe reads
}

// watchCaches precedes a stage.
func (b *builder) watchCaches(at int) {
	if b.changesLocalFiles(b.last) && b.mayChangeFiles(b.last, at) {
		b.caches.watch.Refresh(program.OutlineOf(b.last.Context()).Caches(), at)
	}
}

// checkCaches follows a stage.
func (c *comparison) checkCaches() {
	writes := c.inputWrites()
	if !c.caches.written && len(writes) == 0 {
		return
	}
	all := program.OutlineOf(c.last.Context()).Caches()
	if len(all) > 0 {
		c.caches.watch.Refresh(all, c.at+1)
		steps := c.stepsRun()
		if !c.caches.written {
			steps = c.after(writes, steps)
		}
		c.checkCachedSteps(all, c.used(steps))
	}
	c.caches.written = true
}

func (c *comparison) checkCachedSteps(all []cachedfile.Cache, steps []stepid.Step) {
	steps = slices.DeleteFunc(steps, func(s stepid.Step) bool { return !c.run.fleet.Selected(s.Host) })
	for _, cache := range all {
		for _, s := range steps {
			if !cache.Reaches(s.Line) {
				continue
			}
			verdict := c.caches.watch.Judge(cache, s.Texts)
			if verdict == cachedfile.Stale && !s.Rescues {
				c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s is out of date: %s", s.Describe(), cache.Problem()))
			} else if verdict != cachedfile.Current {
				c.run.events.Warn(warning.LocalFile.Labelf("%s may be out of date: %s", s.Line, cache.Problem()))
			}
		}
	}
}
