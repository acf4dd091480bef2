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
	follows      map[site]bool // the steps after a change in this stage
	suspect, own map[site]bool // the functions that any change concerns, and those that one in their own stage does
	dropped      stepid.Values // of lines that a new build leaves out, whatever the result
	ignored      stepid.Values // of lines that only a new build has, after another choice
	ran, old     work          // in the run, and in the spare build

	untestable []*program.AfterFunc // it cleans up, or another call would add to a list or gives less work
	skipped    bool                 // a function without source was left out, since it may only collect results
	reads      bool                 // a build was seen to read files, so no such function is left out
	rewinds    bool                 // the functions need the recipe's fields as they were before the stage
}

// newLateCheck must precede any other build, and any other call of the stage's functions.
func (c *comparison) newLateCheck() *lateCheck {
	l := c.lateCalls()
	l.takeBaseline()
	return l
}

// lateCalls returns a check that is only for the methods in latecalls.go.
func (c *comparison) lateCalls() *lateCheck {
	return &lateCheck{comparison: c, called: calledIn(c.last, c.at), asked: maps.Collect(program.OutlineOf(c.last.Context()).Answers.Range)}
}

// skips reports whether a branch must not be called again.
func (l *lateCheck) skips(b converge.LocalBranch) bool {
	return slices.ContainsFunc(l.called, func(fn *program.AfterFunc) bool {
		s := sourceOf(fn)
		return fn.Line == b.Line && (l.collected.wouldDouble(fn) || s.KeepsState && !s.MayRead)
	})
}

// verify returns an error if a function has used an outdated file.
func (l *lateCheck) verify(ctx context.Context) error {
	hidesReads := l.skipped || slices.ContainsFunc(l.untestable, func(fn *program.AfterFunc) bool {
		return fn.Source == nil || fn.HoldsFile.MayHideRead()
	})
	if hidesReads && (l.late.written || len(l.inputWrites()) > 0) {
		l.reads = l.probeForReads()
	}
	l.collected.Revert()
	if l.reads && l.skipped {
		l.takeBaseline()
	}
	l.refuseUnrepeatedReads() // first, since its error names the task, and does not depend on other reads of the process
	l.reportUntestable()
	added, gone := l.differ(l.late.changed, l.suspect)
	ownAdded, ownGone := l.ownDifference(added)
	added, gone = added.With(ownAdded), gone.With(ownGone)
	stale := l.confirm(ctx, added.With(gone))
	counted := len(stale.Within(gone)) == 0 && l.late.onlyCounts(stale, l.values(l.old))
	if len(stale) == 0 {
		stale = l.outdatedLate(ctx, added)
		counted = false
	}
	if len(l.dropped) > 0 {
		l.run.events.Warn(warning.LocalFile.Labelf("%s has run with the old local files; with the new ones, the recipe leaves it out", l.dropped.Step()))
	}
	l.warnOfIgnored(l.ignored)
	if len(l.dropped)+len(l.ignored) > 0 {
		for at := range l.suspect {
			l.standing.doubt(at)
		}
	}
	if len(stale) == 0 || counted || ctx.Err() != nil {
		return nil
	}
	return fmt.Errorf("%s is out of date: the run has changed a local file after the recipe read it; "+
		"read the file inside the function that adds this task; to use the old content, read it outside Build", stale.Step())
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
	counter := rewritten
	if l.late.counted == nil { // a line that differed before the stage has a random value or an old file
		counter = rewritten.OutsideLinesOf(earlier)
	}
	if len(l.changes) == 1 && len(counter) > 0 {
		l.late.count(counter, l.values(l.old))
	}
	return added.Without(rewritten), gone.OutsideLinesOf(l.values(all))
}

// confirm returns the differences that every new build has, and that do not grow with the age of a build.
func (l *lateCheck) confirm(ctx context.Context, stale stepid.Values) stepid.Values {
	if len(stale) == 0 {
		return nil
	}
	var first *sideBuild
	for range stepid.Confirmations(ctx) {
		b, err := l.sideBuild()
		if err != nil || len(b.Stages) <= l.at { // the stage has removed a file
			return stale.OutsideLinesOf(l.varying())
		}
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
	onlyOnce := stale.OutsideLinesOf(l.values(l.workOf(first, l.suspect, sameResults)))
	if !l.late.reads { // a line that only the first call adds may then depend on the clock
		onlyOnce = onlyOnce.FromLinesOf(l.values(l.old))
	}
	return stale.Within(added.With(gone)).With(onlyOnce)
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
	dropped := gone.OutsideLinesOf(l.values(now))
	if len(dropped) > 0 { // if another output brings a line back, the function compares its result with the file
		dropped = dropped.OutsideLinesOf(l.comparedWithOutput(l.late.spare, b, of, l.ran))
	}
	if len(dropped) == 0 && (b == nil || !b.chose) {
		return added, gone
	}
	// As for listed steps, the recipe's first choice stands.
	ignored := added.OutsideLinesOf(known)
	if len(ignored) > 0 {
		ignored = ignored.OutsideLinesOf(l.comparedWithOutput(b, l.late.spare, of, now))
	}
	l.dropped, l.ignored = l.dropped.With(dropped), l.ignored.With(ignored)
	return added.Without(ignored), gone.Without(dropped)
}
