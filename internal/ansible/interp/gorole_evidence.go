package interp

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/value"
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

// lastWriter returns the zero value if there is none.
func (r *builtRole) lastWriter() writer {
	if len(r.writers) == 0 {
		return writer{}
	}
	return r.writers[len(r.writers)-1]
}

// noteWriter precedes such a step, or follows one that another host runs.
func (r *builtRole) noteWriter(w *walker, t *project.Task, s *goStep, view *vars.View) {
	next := writer{goStep: s, dir: paths.Abs(w.tree.Dir), names: namesOf(t, s.Step, view)}
	next.files = next.namedFiles()
	w.run.cached.Add(next.files)
	r.watchCopies(w, next)
	w.run.embedded.Add(r.own.work.SourceDirs())
	r.writers = append(r.writers, next)
}

// buildSteps follows the scripts that a role delegates to the control node. One host may run them for all.
type buildSteps struct {
	passed []*goStep // those with [fileUse.builds] that this host has run or skipped
	starts *sync.Map // shared by all hosts
}

func (b buildSteps) noteStart(s *goStep) { b.starts.Store(s.of.built.placeOf(s.Step), time.Now()) }

// passBuild follows a step with [fileUse.builds], and reports whether that may have changed the control node.
func (r *builtRole) passBuild(s *goStep, o *outcome, changed bool) bool {
	byLeader, _ := o.result.Get("changed") // of run_once
	if !changed && byLeader != true && !o.skipped {
		return false
	}
	if changed && r.lastWriter().goStep == s && len(r.madeFiles()) > 0 {
		r.builds.noteStart(s) // any connection has led to this machine, and not to a container
	}
	r.builds.passed = append(r.builds.passed, s)
	return r.hasBuiltSince(len(r.builds.passed) - 1)
}

// hasBuiltSince reports whether a host has begun one of the passed build steps, apart from the first n.
func (r *builtRole) hasBuiltSince(n int) bool {
	return slices.ContainsFunc(r.builds.passed[n:], func(s *goStep) bool {
		start, started := r.builds.starts.Load(s.of.built.placeOf(s.Step))
		return started && start.(time.Time).After(r.at)
	})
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
		if byOthers && s.section != inRescue {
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

// holdsFile reports whether the source gives a branch a file that the role has read, and that may have changed.
func (b *builtSteps) holdsFile() bool {
	if b.branch == nil {
		return false
	}
	unchanged := map[string]bool{}
	for path, stamp := range b.role.reads {
		unchanged[path] = stamp.Current()
	}
	return b.work.HoldsFile(b.branch.step.Step, unchanged) || b.branch.step.of.built.holdsFile()
}

// readsFile reports whether a branch may itself have read a file before a change.
func (b *builtSteps) readsFile() bool {
	return b.branch != nil && (b.branch.step.Branch.Source.MayRead && b.calledAt < b.role.changes || b.branch.step.of.built.readsFile())
}

// compareDespiteEffects precedes a step of a branch with side effects. Each new build repeats them, so it makes one
// only if the branch may use a changed file.
func (b *builtSteps) compareDespiteEffects(w *walker, s *goStep) {
	role, before := b.role, b.suspect
	if b.compared == role.changes {
		return
	}
	scripted := s.Kind == program.Task && b.scripts != role.scripts
	edited := role.changes-b.compared > role.creations-b.creations
	affected := scripted || b.holdsFile() || edited && b.readsFile()
	if edited && !affected {
		affected = role.probeForReads()
	}
	if !affected {
		return
	}
	b.compare(w)
	if scripted {
		b.scripted = b.suspect
		if len(b.suspect.FromLinesOf(b.values(b.only(isTypedTask)))) > 0 { // no other step would fail
			b.confirm(w)
		}
	}
	for _, last := range slices.Backward(role.writers) {
		if last.goStep != s && last.of.built == b {
			b.noteMissed(last.Step)
			b.noteRewriteDespiteEffects(w, last.Step, before)
			return
		}
	}
}

// noteRewriteDespiteEffects is like [builtSteps.noteRewrite], for the last writer of such a branch.
func (b *builtSteps) noteRewriteDespiteEffects(w *walker, s *program.Step, before stepid.Values) {
	own := b.values(b.counterparts(s)).Within(b.suspect).Without(before)
	if len(own) == 0 {
		return
	}
	counts := b.differsByFile(w, s)
	if !counts {
		return
	}
	maps.Copy(b.role.counts, own.NewWords(b.values(b.stepList)))
	if isTypedTask(s) && localuse.WritesWholeFiles(s.Task) {
		b.accept(b.suspect.Without(before))
	}
}

// differsByFile reports whether a step of such a branch differs in the latest build, and not because of its effects.
func (b *builtSteps) differsByFile(w *walker, s *program.Step) bool {
	if len(b.suspect) == 0 {
		return false
	}
	now := b.values(b.counterparts(s))
	if !b.exceedCounts(now.Within(b.suspect)) {
		return false
	}
	if !b.sampled && b.hasLostContent(w, b.stepList, s) && !b.hasLostContent(w, b.latest, b.counterparts(s).steps[0]) {
		return true // without a confirmation, which would repeat the effects
	}
	spare := b.replaySpare()
	return (spare.work == nil || b.isIn(spare, s) || b.readsFile()) && b.exceedCounts(b.staleAmong(w, now))
}

// hidesChange reports whether a step of such a branch may use a changed file, and differs even with the old one.
func (b *builtSteps) hidesChange(s *program.Step) bool {
	if b.compared == 0 || b.isIn(b.latest, s) {
		return false
	}
	addedOnce := len(b.counterparts(s).steps) == 0
	return (b.holdsFile() || addedOnce && b.readsFile()) && !b.isIn(b.replaySpare(), s)
}

// checkVarying is for a step that differs in each build, so that none of its values lasts. It returns an error if all new
// builds give it a word that it does not get from the old files, or its source shows a file that may have changed.
func (b *builtSteps) checkVarying(w *walker, s *program.Step) error {
	if b.latest.work == nil || b.isIn(b.latest.atPlace(b.placeOf(s)), s) || len(b.counterparts(s).steps) == 0 {
		return nil
	}
	siblings := b.siblingsOf(s)
	clock := stepid.NewClock(b.role.at, time.Now().Add(time.Minute)) // the builds below take some time
	stepsIn := func(l stepList) (all []stepid.Step) {
		for _, other := range l.atPlace(b.placeOf(s)).steps {
			if !siblings[other.Title] {
				all = append(all, stepid.Step{Content: stepid.Of(b.dataOf(l.work, other))})
			}
		}
		return all
	}
	wordsIn := func(l stepList) stepid.Words { return stepid.WordsOf(stepsIn(l), clock) }
	gained, old := wordsIn(b.latest), wordsIn(b.stepList)
	gained.DropOld(old)
	gained.DropCounted(old, b.role.counts)
	if len(gained) > 0 && !b.readsFile() {
		gained.DropOld(wordsIn(b.replaySpare()))
	}
	varies := false
	gained.Confirm(w.ctx, func() stepid.Words {
		_, next, _ := b.difference() // a failed build confirms nothing
		varies = varies || next.work != nil && !stepid.Same(stepsIn(next), stepsIn(b.latest))
		if !varies && b.hasEffects { // its values can be compared, and each build repeats the effects
			return nil
		}
		return wordsIn(next)
	})
	if !varies {
		return nil
	}
	if len(gained) == 0 {
		salted := !stepid.OnlyReordered(stepsIn(b.stepList), stepsIn(b.latest))
		if salted && len(b.role.counts) == 0 && b.work.HoldsFile(s, b.role.files.Unchanged()) {
			return errVarying
		}
		return nil
	}
	again := b.callAgain()
	if !b.readsFile() {
		gained.DropOld(wordsIn(again))
	}
	if len(gained) > 0 && !b.isIn(again, s) {
		return errStaleFile
	}
	return nil
}

// siblingsOf returns the titles of the other steps of a loop, if the latest build has them too.
func (b *builtSteps) siblingsOf(s *program.Step) map[string]bool {
	titles := map[string]bool{}
	for now := range program.Walk(b.latest.steps...) {
		titles[now.Title] = true
	}
	siblings := map[string]bool{}
	for _, other := range b.atPlace(b.placeOf(s)).steps {
		siblings[other.Title] = other.Title != s.Title && titles[other.Title]
	}
	return siblings
}

func (l stepList) atPlace(at value.Place) stepList {
	return l.only(func(s *program.Step) bool { return l.placeOf(s) == at })
}

// isIn reports whether another build has a step, apart from its times.
func (b *builtSteps) isIn(l stepList, s *program.Step) bool {
	key := b.timelessKey(b.stepList, s)
	return len(l.only(func(other *program.Step) bool { return b.timelessKey(l, other) == key }).steps) > 0
}
