package engine

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A step that a new build has given a changed file may have been meant to restore it, in a way that writebacks.go
// cannot see in advance. So once such a step has run on this machine, the files behind its new values are watched.
//
// Invariant: the run fails if the step's host writes one of them back, or if hrun finds no changed file. If the step
// may still be a restore that has found nothing to do, the run warns. It saves the old values that it has.

const (
	newContentHint = "for the new content, call Play.Result for the task that changes the file"
	restoreHint    = "for the old content, read the file before you add that stage; " + newContentHint
)

// restores is what a run knows of those steps.
type restores struct {
	files    writeback.Watch
	since    time.Time       // when the present stage has started
	changers map[string]bool // the hosts that have changed them; true if one has done so as a managed host
	first    *firstBuild     // nil until it is replaced
	suspects []*suspect
}

func newRestores() restores { return restores{files: writeback.Watch{}, changers: map[string]bool{}} }

// firstBuild is the last build that the recipe has asked for. It has the files as they were then.
type firstBuild struct {
	steps      []stepid.Step
	spare      *sideBuild
	replacedBy string // a stage
	end        int    // the index of the first stage that waits for a result, and so for a new build
}

// watchRestores precedes a replacement.
func (c *comparison) watchRestores() {
	r := &c.restores
	if r.first == nil {
		r.first = &firstBuild{steps: allListedSteps(c.last), spare: c.late.spare, replacedBy: c.done[c.at].Name, end: math.MaxInt}
		if len(c.last.Needs()) > 0 {
			r.first.end = len(c.done)
		}
	}
	paths := slices.Clone(program.OutlineOf(c.last.Context()).ReadPaths())
	for _, l := range c.changes {
		paths = append(paths, l.Paths()...)
		r.changers[l.Host] = r.changers[l.Host] || !l.Delegated && !c.isAuxiliary(l.Host)
	}
	r.files.Find(append(paths, "."), r.since)
	c.run.fleet.WatchLocalTasks()
}

// checkRestores follows each stage.
func (l *lateCheck) checkRestores(ctx context.Context) {
	local := l.run.fleet.TakeLocalTasks()
	if len(local) == 0 {
		return
	}
	r := &l.restores
	stage := localStage{tasks: map[string][]converge.LocalTask{}, files: maps.Clone(r.files)}
	stage.fates = r.files.Refresh()
	for _, t := range local {
		if !l.hasLocalPaths(t) {
			t.Overwrites = nil
		}
		stage.tasks[t.Host] = append(stage.tasks[t.Host], t)
	}
	found := l.replacedWork(ctx, stage)
	refused := r.files.Among(slices.Collect(maps.Keys(l.writeBacks.found)))
	var open []*suspect
	for _, s := range slices.Concat(r.suspects, found) {
		switch problem := s.problemAfter(stage); {
		case overlap(s.sources, refused):
		case problem != "":
			l.early.replaced = append(l.early.replaced, oldAndNew{old: s.old, now: s.now, reason: problem, hint: restoreHint})
		default:
			s.inDoubt = s.inDoubt || s.isDoubtfulAfter(stage)
			open = append(open, s)
		}
	}
	r.suspects = open
}

// hasLocalPaths reports whether a task is meant for the files of this machine. Over SSH, they may be those of
// a container, which would hardly have the new content already.
func (c *comparison) hasLocalPaths(t converge.LocalTask) bool {
	return c.isForThisMachine(t) || c.restores.changers[t.Host] && !t.Applied
}

// isForThisMachine reports false if a local host only gets its task like any other host.
func (c *comparison) isForThisMachine(t converge.LocalTask) bool {
	return t.Direct && (c.isForOthers(t) || c.restores.changers[t.Host] || len(c.done[c.at].Hosts) == 1)
}

func (c *comparison) isForOthers(t converge.LocalTask) bool {
	return t.Delegated || c.isAuxiliary(t.Host)
}

// isAuxiliary reports whether a host is in the stage only to work for others.
func (c *comparison) isAuxiliary(host string) bool {
	return slices.ContainsFunc(c.done[c.at].Hosts, func(h *recipes.Host) bool { return h.Name == host && program.IsAuxiliary(h.Host) })
}

// saveDoubtfulRestores ends a run.
func (b *builder) saveDoubtfulRestores() {
	var first *suspect
	var texts []string
	for _, s := range b.restores.suspects {
		if lost := stepid.LostTexts(s.old, s.now); s.inDoubt && len(lost) > 0 {
			first = cmp.Or(first, s)
			texts = append(texts, lost...)
		}
	}
	if first == nil {
		return
	}
	slices.Sort(texts)
	saved := writeback.SaveTexts(slices.Compact(texts))
	b.run.events.Warn(warning.LocalFile.Labelf("%s read local files after stage %s changed them; in case it was meant to restore one, %s; "+
		"remove them, as they may hold secrets; to avoid this, call Play.Result for the task that changes the file", first.line, first.changedBy, saved))
}
