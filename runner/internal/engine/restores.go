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
// Invariant: the run fails if the step's host writes one of them back. If the control node runs a script from then
// on, the run also fails if it cannot find those files, and otherwise warns. The old values are saved in each case.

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

// suspect is a line whose steps have run on this machine, with other values than in the first build.
type suspect struct {
	site
	old, now  []stepid.Step
	changedBy string
	sources   []string // see [writeback.Watch.Sources]
	installs  []string // the files that it writes on a managed host; a script, such as a restart, counts only if it names one
	confirmed bool     // it works on the control node itself, and does not differ just by a time or by chance
	inDoubt   bool     // it may be a restore that has found nothing to do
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
	found := l.replacedWork(ctx, local)
	fates := r.files.Refresh()
	refused := r.files.Among(slices.Collect(maps.Keys(l.writeBacks.found)))
	isRefused := func(path string) bool { return slices.Contains(refused, path) }
	var open []*suspect
	for _, s := range slices.Concat(r.suspects, found) {
		if slices.ContainsFunc(s.sources, isRefused) {
			continue
		}
		own := slices.DeleteFunc(slices.Clone(local), func(t converge.LocalTask) bool { return t.Host != s.host })
		problem := l.restoreProblem(s, own, fates)
		if problem != "" {
			l.early.replaced = append(l.early.replaced, oldAndNew{s.old, s.now, problem, restoreHint})
			continue
		}
		edited := slices.ContainsFunc(s.sources, func(path string) bool { return fates[path] == writeback.Edited })
		s.inDoubt = s.inDoubt || s.confirmed && (edited || slices.ContainsFunc(own, s.mayReach))
		open = append(open, s)
	}
	r.suspects = open
}

// restoreProblem returns why the run fails after some tasks of a suspect's host, or "".
func (c *comparison) restoreProblem(s *suspect, own []converge.LocalTask, fates map[string]writeback.Fate) string {
	for _, t := range own {
		var named []string
		if c.isForThisMachine(t) {
			named = c.restores.files.Among(t.Overwrites)
		}
		for _, path := range s.sources {
			if t.Applied && fates[path] == writeback.Rewritten || slices.Contains(named, path) && fates[path] != writeback.Edited {
				return "seems to restore " + path + ", but has got the content from after stage " + s.changedBy
			}
		}
	}
	if s.confirmed && len(s.sources) == 0 && slices.ContainsFunc(own, s.mayReach) {
		return "has a value that stage " + s.changedBy + " has changed, and hrun cannot find its file to test whether the step was meant to restore it"
	}
	return ""
}

// mayReach reports whether a task is a script that may have the suspect's values.
func (s *suspect) mayReach(t converge.LocalTask) bool {
	isNamed := func(path string) bool { return slices.Contains(t.Paths, path) }
	return t.Script && (len(s.installs) == 0 || slices.ContainsFunc(s.installs, isNamed))
}

// isForThisMachine reports false if a local host only gets its task like any other host.
func (c *comparison) isForThisMachine(t converge.LocalTask) bool {
	return t.Direct && (t.Delegated || c.isAuxiliary(t.Host) || c.restores.changers[t.Host] || len(c.done[c.at].Hosts) == 1)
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
	b.run.events.Warn(warning.LocalFile.Labelf("%s has got the local files from after stage %s; in case it was meant to restore one, %s; "+
		"to confirm that it needs the new content, call Play.Result for the task that changes the file", first.line, first.changedBy, saved))
}
