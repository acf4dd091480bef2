package interp

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// A new build alone cannot judge the steps of a Go role that has a cache or side effects. They are also compared
// with the files themselves: those that the role's source reads, and those that its steps on this machine name.

// writer is a step that may write on this machine.
type writer struct {
	*goStep
	dir   string   // of the playbook
	names []string // see [namesOf]
	files []string // that those have led to before it ran
}

func (w writer) namedFiles() []string { return cachedfile.Named(w.dir, w.names...) }

// noteWriter precedes such a step, or follows one that another host runs.
func (r *builtRole) noteWriter(w *walker, t *project.Task, s *goStep, view *vars.View) {
	next := writer{goStep: s, dir: paths.Abs(w.tree.Dir), names: namesOf(t, s.Step, view)}
	next.files = next.namedFiles()
	w.run.cached.Add(next.files)
	r.writers = append(r.writers, next)
}

// namesOf returns the texts in which the task of a step may name the files that it writes.
func namesOf(t *project.Task, s *program.Step, view *vars.View) (texts []string) {
	switch {
	case s.Kind == program.Task && localuse.WritesWholeFiles(s.Task):
		return localuse.Overwrites(s.Task)
	case s.Kind == program.Task:
		return stepid.Of(s.Task).Texts
	}
	for _, args := range t.Args {
		for _, name := range []string{project.FreeForm, "argv", "chdir", "cmd", "dest", "path"} {
			if n, ok := args.Get(name); ok {
				text, _ := view.Text(n) // the module reports that
				texts = append(texts, text)
			}
		}
	}
	return texts
}

func (b *builtSteps) textsOf(l stepList, s *program.Step) []string {
	return stepid.Of(b.dataOf(l.work, s)).Texts
}

// hasLostContent reports whether a step has what a local file held before the run changed it.
func (b *builtSteps) hasLostContent(w *walker, l stepList, s *program.Step) bool {
	return w.run.cached.HasLost(b.textsOf(l, s))
}

// cacheKey is the same for equal steps of any build. It leaves out indirect uses, which are found later.
func (l stepList) cacheKey(s *program.Step) string { return new(builtSteps).timelessKey(l, s) }

// watchCaches follows a build. Even one that only looks for handlers fills a cache.
func (l stepList) watchCaches(w *walker) {
	for _, cache := range l.work.Caches() {
		w.run.cached.Refresh([]cachedfile.Cache{cache}, 0)
		for _, s := range l.usersOf(cache) {
			w.run.cached.NoteBuilt(cache, l.cacheKey(s))
		}
	}
}

func (l stepList) usersOf(cache cachedfile.Cache) []*program.Step {
	return l.only(func(s *program.Step) bool { return s.Branch == nil && cache.Reaches(l.sourceLine(s)) }).steps
}

// checkCaches returns an error if a step has a changed file from a cache.
func (b *builtSteps) checkCaches(w *walker, s *goStep) error {
	if b.role.seen == 0 && b.role.changes == 0 {
		return nil
	}
	line := b.sourceLine(s.Step)
	for _, cache := range b.work.Caches() {
		if !cache.Reaches(line) {
			continue
		}
		w.run.cached.Refresh([]cachedfile.Cache{cache}, 0)
		verdict, files := w.run.cached.Judge(cache, b.cacheKey(s.Step), b.textsOf(b.stepList, s.Step))
		byOthers := slices.ContainsFunc(files, func(path string) bool { return !b.role.countsWith(w, cache, path, s) })
		if byOthers && !s.restores {
			return fmt.Errorf("the task is out of date: %s", cache.Problem())
		}
		if verdict != cachedfile.Current {
			w.notice(warning.LocalFile.Labelf("%s may be out of date: %s", line, cache.Problem()))
		}
	}
	return nil
}

// countsWith reports whether the role makes a file from the cache. That is how all hosts get the same number.
func (r *builtRole) countsWith(w *walker, cache cachedfile.Cache, path string, present *goStep) bool {
	own := present.of.built
	lost := own.hasLostContent(w, own.stepList, present.Step)
	for _, b := range r.all() {
		for _, s := range b.usersOf(cache) {
			// The source shows only lines, so a script in the same call may not use the cache.
			doubtful := lost && s != present.Step && s.Caller == present.Caller && s.Kind == program.Task && !localuse.WritesWholeFiles(s.Task)
			texts := b.textsOf(b.stepList, s)
			if (!doubtful || w.run.cached.Increments(texts, path)) && w.run.cached.Explains(texts, path, r.hasNamed(s, path)) {
				return true
			}
		}
	}
	return false
}

func (r *builtRole) all() []*builtSteps {
	all := []*builtSteps{r.own}
	for _, t := range r.taken {
		all = append(all, t.added)
	}
	return all
}

func (r *builtRole) hasNamed(s *program.Step, path string) bool {
	same := func(named string) bool { return paths.Real(named) == paths.Real(path) }
	return slices.ContainsFunc(r.writers, func(w writer) bool { return w.Step == s && slices.ContainsFunc(w.namedFiles(), same) })
}

// outdatesDespiteEffects is like [builtSteps.outdates], for a branch with side effects. Each new build repeats
// them, and may differ because of them, so it needs a sign that a file is the cause.
func (b *builtSteps) outdatesDespiteEffects(w *walker, s *program.Step) bool {
	lost := b.hasLostContent(w, b.stepList, s)
	if b.holdsFile && w.run.cached.Affects(b.role.reads, b.textsOf(b.stepList, s)) || lost && (b.holdsFile || b.role.probeForReads()) {
		b.compare(w)
	}
	now := b.counterparts(s)
	if len(now.steps) == 0 { // the function adds it only once
		return lost && b.holdsFile && len(b.role.counts) == 0
	}
	if !b.exceedCounts(b.values(now).Within(b.suspect)) {
		return false
	}
	renewed := lost && !b.sampled && !b.hasLostContent(w, now, now.steps[0])
	if !renewed && !b.spareHas(s) || b.role.countsInBranch(w, s) {
		return false
	}
	return renewed || b.exceedCounts(b.staleAmong(w, b.values(now)))
}

// spareHas reports whether a build with the old files still has a step.
func (b *builtSteps) spareHas(s *program.Step) bool {
	spare, key := b.replaySpare(), b.timelessKey(b.stepList, s)
	return len(spare.only(func(other *program.Step) bool { return b.timelessKey(spare, other) == key }).steps) > 0
}

// countsInBranch makes up for [builtSteps.noteRewrite] in the branches with side effects.
func (r *builtRole) countsInBranch(w *walker, present *program.Step) bool {
	for _, earlier := range r.writers {
		b := earlier.of.built
		if !b.hasEffects || earlier.Step == present {
			continue
		}
		b.compare(w)
		if len(b.values(b.counterparts(earlier.Step)).Within(b.suspect)) > 0 {
			return true
		}
	}
	return false
}
