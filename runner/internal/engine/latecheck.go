package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// lateCheck gives the results of a stage to the functions of other builds. The spare build has the old files, so
// only what differs from both it and the run counts.
type lateCheck struct {
	*comparison
	called       []*program.AfterFunc
	asked        map[any]any   // see [program.Outline.Answers]
	suspect, own map[site]bool // see [lateCheck.suspects]
	dropped      stepid.Values // of lines that a new build leaves out, whatever the result
	ran, old     work          // in the run, and in the spare build
}

// newLateCheck must precede any other build, and any other call of the stage's functions.
func (c *comparison) newLateCheck() *lateCheck {
	c.collected.Observe()
	l := &lateCheck{comparison: c, called: calledIn(c.last, c.at), ran: work{}}
	l.asked = maps.Collect(program.OutlineOf(c.last.Context()).Answers.Range)
	for _, fn := range l.called {
		at := site{fn.Host, fn.Line}
		l.ran[at] = append(l.ran[at], fn.Added()...)
	}
	if c.spare == nil {
		return l
	}
	if slices.ContainsFunc(c.collected.called, func(fn *program.AfterFunc) bool { return sourceOf(fn).Samples }) {
		c.late.spare.stages = 0 // it must take its samples when the new builds do
	}
	l.suspect, l.own = l.suspects()
	c.collected.Isolate(func() {
		for at := range l.suspect {
			l.ran[at] = append(l.ran[at], madeBy(l.ran[at], l.asked)...)
		}
		l.addDeferred(l.ran, c.last, l.suspect)
	})
	l.old = l.workOf(c.late.spare, l.suspect, sameResults)
	l.dropUnrepeatable()
	return l
}

// dropUnrepeatable gives up on a function whose second call has another number of steps, even with the old files.
func (l *lateCheck) dropUnrepeatable() {
	lines := map[string]bool{}
	for at, steps := range l.old {
		lines[at.line] = lines[at.line] || len(steps) != len(l.ran[at])
	}
	for _, sites := range []map[site]bool{l.suspect, l.own} {
		maps.DeleteFunc(sites, func(at site, _ bool) bool { return lines[at.line] })
	}
}

// skips reports whether a branch must not be called again.
func (l *lateCheck) skips(b converge.LocalBranch) bool {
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
	if len(l.dropped) > 0 {
		l.run.events.Warn(warning.LocalFile.Labelf("%s has run with the old local files; with the new ones, the recipe leaves it out", l.dropped.Step()))
	}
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
		case sourceOf(fn).Idle, fn.CleansUp:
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

// confirm returns the differences that every new build has, and that do not grow with the age of a build.
func (l *lateCheck) confirm(ctx context.Context, stale stepid.Values) stepid.Values {
	if len(stale) == 0 {
		return nil
	}
	var first *sideBuild
	for range stepid.Confirmations(ctx) {
		play, err := l.buildToCompare(l.facts)
		if err != nil || len(play.Stages) <= l.at { // the stage has removed a file
			return stale.Without(stale.FromLinesOf(l.varying()))
		}
		b := &sideBuild{Play: play, redo: l.collected.Redo()}
		added, gone := l.differ(b, l.suspect)
		if first == nil && len(l.changes) > 0 { // the stage may have changed the file once more
			stale = added.With(gone).FromLinesOf(stale)
		}
		first = cmp.Or(first, b)
		stale = stale.Within(added.With(gone))
		if len(stale) == 0 {
			return nil
		}
	}
	added, gone := l.differ(first, l.suspect)
	return stale.Within(added.With(gone))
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
	now := l.workOf(b, of, sameResults)
	known := l.values(l.ran).With(l.values(l.old))
	added = l.values(now).Without(known)
	gone = l.values(l.ran.numbered(now)).Within(l.values(l.old.numbered(now))).Without(l.values(now.numbered(now)))
	dropped := gone.Without(gone.FromLinesOf(l.values(now)))
	if len(dropped) > 0 { // if another output brings a line back, the function compares its result with the file
		dropped = dropped.Without(dropped.FromLinesOf(l.values(l.workOf(b, of, otherOutput))))
		l.workOf(b, of, sameResults) // a map outside the recipe must end up with the real results
	}
	if len(dropped) > 0 || b != nil && b.chose { // as for listed steps, the recipe's first choice stands
		l.dropped = l.dropped.With(dropped)
		return added.FromLinesOf(known), gone.Without(dropped)
	}
	return added, gone
}
