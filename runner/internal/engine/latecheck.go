package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// lateCheck gives the results of a stage to the functions of other builds. The spare build has the old files, and is
// treated like the new ones. So a difference from both it and the run has no other cause than the files.
type lateCheck struct {
	*comparison
	called       []*program.AfterFunc
	asked        map[any]any   // see [program.Outline.Answers]
	suspect, own map[site]bool // see [lateCheck.suspects]
	ran, old     work          // in the run, and in the spare build
}

// site is a line of a recipe, on one host.
type site struct{ host, line string }

// work has the steps that the functions at some sites add. It lacks the sites that a build does not have.
type work map[site][]stepid.Step

// newLateCheck must precede any other build, and any other call of the stage's functions.
func (c *comparison) newLateCheck() *lateCheck {
	c.collected.Observe()
	l := &lateCheck{comparison: c, called: calledIn(c.last, c.at), ran: work{}}
	l.asked = maps.Collect(program.OutlineOf(c.last.Context()).Answers.Range)
	for _, fn := range l.called {
		at := site{fn.Host, fn.Line}
		l.ran[at] = append(l.ran[at], fn.Added()...)
	}
	if c.spare != nil {
		l.suspect, l.own = l.suspects()
		c.collected.Isolate(func() { l.addDeferred(l.ran, c.last, l.suspect) })
		l.old = l.workOf(c.late.spare, l.suspect)
	}
	return l
}

// spares reports whether a branch must not be called again.
func (l *lateCheck) spares(b converge.LocalBranch) bool {
	return slices.ContainsFunc(l.called, func(fn *program.AfterFunc) bool { return fn.Line == b.Line && l.collected.wouldDouble(fn) })
}

// verify returns an error if a function has used an outdated file.
func (l *lateCheck) verify(ctx context.Context) error {
	if len(l.suspect) == 0 {
		return nil
	}
	l.collected.Revert()
	added, gone := l.differ(l.late.changed, l.suspect)
	ownAdded, ownGone := l.ownDifference(added)
	added, gone = added.With(ownAdded), gone.With(ownGone)
	stale := l.confirm(ctx, added.With(gone))
	counted := len(stale.Within(gone)) == 0 && l.late.onlyCounts(stale, l.values(l.old))
	if len(stale) == 0 || counted || ctx.Err() != nil {
		return nil
	}
	return fmt.Errorf("%s is out of date: the run has changed a local file after the recipe read it; "+
		"read the file inside the function that adds this task; to use the old content, read it outside Build", stale.Step())
}

// suspects returns the functions that any change concerns, and those that a change in their own stage does.
func (l *lateCheck) suspects() (all, own map[site]bool) {
	steps := stepsOf(l.last, l.at)
	follows := map[site]bool{}
	for _, s := range l.afterChanges(steps) {
		follows[site{s.Host, s.Line}] = true
	}
	all, own = map[site]bool{}, map[site]bool{}
	add := func(at site, inStage bool) {
		if inStage && len(l.changes) > 0 {
			own[at] = true
		}
		if own[at] || l.late.changed != nil {
			all[at] = true
		}
	}
	for _, s := range steps {
		if at := (site{s.Host, s.Line}); s.Late && s.Made != nil {
			add(at, follows[at])
		}
	}
	for _, fn := range l.called {
		at := site{fn.Host, fn.Line}
		hasWork := len(l.ran[at]) > 0
		switch {
		case sourceOf(fn).Idle:
		case !l.collected.wouldDouble(fn):
			mayOnlyCollect := fn.Source == nil && !hasWork && !l.changesForOthers()
			add(at, follows[at] && !mayOnlyCollect || len(l.changes) == 1 && hasWork && fn.Host == l.changes[0].Host)
		case hasWork && (l.late.changed != nil || follows[at]):
			l.run.events.Warn(warning.LocalFile.Labelf("%s: this function of After has the local files as Build has read them, "+
				"and hrun cannot test whether they have changed; %s", fn.Line, lockHint))
		}
	}
	return all, own
}

// ownDifference returns what the changes of the stage itself have outdated. A host's first change cannot
// be among that, and a change may well make itself unnecessary.
func (l *lateCheck) ownDifference(earlier stepid.Values) (added, gone stepid.Values) {
	added, gone = l.differ(l.renewed, l.own)
	added = added.Without(earlier)
	first, all := work{}, work{}
	for _, c := range slices.Backward(l.changes) {
		step := []stepid.Step{{Host: c.Host, Title: c.Task, Line: c.Line}}
		first[site{host: c.Host}] = step
		all[site{c.Host, c.Line}] = step
	}
	if len(first) > 1 && l.changesForOthers() {
		clear(first)
	}
	rewritten := added.FromLinesOf(l.values(first))
	if len(l.changes) == 1 && len(rewritten) > 0 {
		l.late.count(rewritten, l.values(l.old))
	}
	return added.Without(rewritten), gone.Without(gone.FromLinesOf(l.values(all)))
}

// confirm returns the differences on the same lines that every new build has.
func (l *lateCheck) confirm(ctx context.Context, stale stepid.Values) stepid.Values {
	if len(stale) == 0 {
		return nil
	}
	for n := range stepid.Confirmations(ctx) {
		play, err := l.buildToCompare(l.facts)
		if err != nil || len(play.Stages) <= l.at { // the stage has removed a file
			return stale.Without(stale.FromLinesOf(l.varying()))
		}
		added, gone := l.differ(&sideBuild{Play: play}, l.suspect)
		if n == 0 { // the stage may have changed the file once more
			stale = added.With(gone).FromLinesOf(stale)
		}
		stale = stale.Within(added.With(gone))
		if len(stale) == 0 {
			break
		}
	}
	return stale
}

// varying has values for the lines that are known to differ in each build.
func (l *lateCheck) varying() stepid.Values {
	found := l.values(l.ran).Without(l.values(l.old))
	for _, steps := range l.old {
		found.Add(slices.DeleteFunc(slices.Clone(steps), func(s stepid.Step) bool { return !s.HasTime() }), l.run.started)
	}
	return found
}

// differ returns the new values of a build, which may be nil, and the steps that it lacks. Those are only
// counted, since no build has the time of the old ones.
func (l *lateCheck) differ(b *sideBuild, of map[site]bool) (added, gone stepid.Values) {
	now := l.workOf(b, of)
	known := l.values(l.ran).With(l.values(l.old))
	added = l.values(now).Without(known)
	if b != nil && b.chose {
		return added.FromLinesOf(known), nil
	}
	return added, l.values(l.ran.numbered(now)).Within(l.values(l.old.numbered(now))).Without(l.values(now.numbered(now)))
}

// numbered returns the steps at the sites that other has, each with its number on its line for content.
func (w work) numbered(other work) work {
	numbered := work{}
	for at := range other {
		count := map[string]int{}
		for _, s := range w[at] {
			count[s.Line]++
			s.Content = stepid.Of(count[s.Line])
			numbered[at] = append(numbered[at], s)
		}
	}
	return numbered
}

func (l *lateCheck) values(w work) stepid.Values {
	values := stepid.Values{}
	values.Add(slices.Concat(slices.Collect(maps.Values(w))...), l.run.started)
	return values
}

// workOf gives the functions of a build all results that it has not had, since one may set a variable for another.
func (l *lateCheck) workOf(b *sideBuild, of map[site]bool) work {
	found := work{}
	if b == nil || len(of) == 0 {
		return found
	}
	renewed := counterparts(l.collected.called, b.Play)
	l.collected.Isolate(func() {
		if b.redo != nil {
			b.redo()
		}
		for b.stages = max(b.stages, l.late.first); b.stages <= l.at; b.stages++ {
			for _, fn := range calledIn(l.last, b.stages) {
				if renewed[fn] == nil || l.collected.wouldDouble(fn) || sourceOf(fn).Idle && mayAddUp(fn) {
					continue
				}
				steps, _ := renewed[fn].Repeat(&fn.Calls) // after an error, its steps are missing
				if at := (site{fn.Host, fn.Line}); b.stages == l.at && of[at] {
					found[at] = slices.Concat(found[at], steps, madeBy(steps, l.asked))
				}
			}
		}
		l.addDeferred(found, b.Play, of)
	})
	return found
}

func (l *lateCheck) addDeferred(to work, play *recipes.Play, of map[site]bool) {
	if len(of) == 0 || len(l.asked) == 0 {
		return
	}
	for _, s := range stagesOf(play, 0, len(play.Stages)).steps() {
		if at := (site{s.Host, s.Line}); of[at] && s.Made != nil {
			to[at] = append(to[at], madeBy([]stepid.Step{s}, l.asked)...)
		}
	}
}
