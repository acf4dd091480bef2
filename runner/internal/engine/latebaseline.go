package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// takeBaseline finds the functions to test, and their work with the old files.
func (l *lateCheck) takeBaseline() {
	l.ran = addedBy(l.called)
	if l.spare == nil {
		return
	}
	if slices.ContainsFunc(l.collected.called, func(fn *program.AfterFunc) bool { return sourceOf(fn).Samples }) {
		l.late.spare.stages = 0 // it must take its samples when the new builds do
	}
	l.findSuspects()
	maps.Copy(l.ran, l.workOfRun(l.suspect))
	l.old = l.workOf(l.late.spare, l.suspect, sameResults)
	if len(l.unrepeatable()) > 0 && l.collected.Collected() {
		l.rewinds = true
		l.old = l.workOf(l.late.spare, l.suspect, sameResults)
	}
	lines := l.unrepeatable()
	for _, fn := range l.called {
		failsAgain := !sourceOf(fn).MayRead && slices.ContainsFunc(l.old[site{fn.Host, fn.Line}], isRejected)
		if (lines[fn.Line] || failsAgain) && l.followsChange(fn) {
			l.untestable = append(l.untestable, fn)
		}
	}
}

// unrepeatable returns the lines of the functions that leave out a step when they are called again with the old
// files. It sums up the hosts, since a function may add work only for the first that arrives.
func (l *lateCheck) unrepeatable() map[string]bool {
	type step struct{ function, line string }
	missing := map[step]int{}
	for at, steps := range l.old {
		for _, s := range l.ran[at] {
			missing[step{at.line, s.Line}]++
		}
		for _, s := range steps {
			missing[step{at.line, s.Line}]--
		}
	}
	lines := map[string]bool{}
	for s, n := range missing {
		if n > 0 {
			lines[s.function] = true
		}
	}
	return lines
}

func (l *lateCheck) followsChange(fn *program.AfterFunc) bool {
	return l.late.changed != nil || l.follows[site{fn.Host, fn.Line}]
}

func (l *lateCheck) findSuspects() {
	steps := stepsOf(l.last, l.at)
	l.follows = map[site]bool{}
	for _, s := range l.after(l.changes, steps) {
		l.follows[site{s.Host, s.Line}] = len(l.changes) > 0
	}
	l.untestable = nil
	l.suspect, l.own = map[site]bool{}, map[site]bool{}
	add := func(at site, inStage bool) {
		if inStage {
			l.own[at] = true
		}
		if inStage || l.late.changed != nil {
			l.suspect[at] = true
		}
	}
	for _, s := range steps {
		if at := (site{s.Host, s.Line}); s.Late && s.Made != nil {
			add(at, l.follows[at])
		}
	}
	for _, fn := range l.called {
		at := site{fn.Host, fn.Line}
		hasWork := len(l.ran[at]) > 0
		mayOnlyCollect := fn.Source == nil && !hasWork && !l.changesForOthers() && l.late.changed == nil
		mayCount := len(l.changes) == 1 && hasWork && fn.Host == l.changes[0].Host // see [lateWork.count]
		// If Always restores a file of its own stage, a new build has the same work.
		mayNeedOld := fn.Rescues || fn.CleansUp && l.late.changed != nil
		switch {
		case sourceOf(fn).Idle:
			l.warnOfIdle(fn)
		case mayNeedOld, l.collected.wouldDouble(fn):
			if l.followsChange(fn) {
				l.untestable = append(l.untestable, fn)
			}
		case mayOnlyCollect && !l.reads:
			l.skipped = l.skipped || l.follows[at]
		default:
			add(at, l.follows[at] || mayCount)
		}
	}
}

// warnOfIdle takes a function that is not called again. With the new file, it might add work through unknown code.
func (l *lateCheck) warnOfIdle(fn *program.AfterFunc) {
	written := l.late.written || l.follows[site{fn.Host, fn.Line}] && len(l.inputWrites()) > 0
	if !written || !fn.Source.Acts {
		return
	}
	holds := fn.HoldsOtherFile(l.readFiles.unchanged())
	if holds.ShowsRead() || holds.MayHideRead() && l.hidesChangedInput() {
		l.run.events.Warn(warning.LocalFile.Labelf("%s: this function of After may have used a local file as it was before a change; read the file inside the function", fn.Line))
	}
}

// hidesChangedInput reports whether the stage may have a changed file that the source does not name.
func (l *lateCheck) hidesChangedInput() bool {
	named := program.OutlineOf(l.last.Context()).ReadPaths()
	early, _ := l.inputs.changed(l.at)
	return slices.ContainsFunc(early, func(path string) bool {
		return !slices.ContainsFunc(named, func(name string) bool { return paths.Real(name) == paths.Real(path) })
	})
}

// reportUntestable fails the run if such a function seems to use a file that a step may have written. The hosts
// finish first, since the file may well be current.
func (l *lateCheck) reportUntestable() {
	if len(l.untestable) == 0 {
		return
	}
	followsWrite := map[site]bool{}
	if writes := l.inputWrites(); len(writes) > 0 {
		for _, s := range l.after(writes, stepsOf(l.last, l.at)) {
			followsWrite[site{s.Host, s.Line}] = true
		}
	}
	sends := func(s stepid.Step) bool { return maySend(s, true) }
	unchanged := l.readFiles.unchanged()
	for _, fn := range l.untestable {
		l.standing.doubt(site{fn.Host, fn.Line})
		problem := fn.Line + ": this function of After has side effects, so hrun cannot call it again to test whether it has used an old local file"
		written := l.late.written || followsWrite[site{fn.Host, fn.Line}]
		sendsUnseen := fn.Source == nil && l.reads && (l.hasWorkedForOthers() || slices.ContainsFunc(fn.Added(), sends))
		holdsFile := fn.HoldsOtherFile(unchanged)
		switch {
		case fn.CleansUp: // it may put back old content
			if written && (holdsFile(l.reads) || sendsUnseen) {
				l.run.events.Warn(warning.LocalFile.Labelf("%s: this function of After may have used a local file as it was before a change", fn.Line))
			}
		case written && holdsFile(l.reads):
			l.errAtEnd = cmp.Or(l.errAtEnd, fmt.Errorf("%s; read the file inside the function, or %s", problem, lockHint))
		case written && sendsUnseen:
			l.errAtEnd = cmp.Or(l.errAtEnd, fmt.Errorf("%s; deploy the source with the program, or %s", problem, lockHint))
		case len(fn.Added()) > 0, l.reads && fn.Source == nil, fn.HoldsFile(l.reads):
			l.run.events.Warn(warning.LocalFile.Labelf("%s; %s", problem, lockHint))
		}
	}
}

// hasWorkedForOthers reports whether the running build has had a stage that may make its inputs. A function without
// source then counts even if it adds no work, since an old file may be the reason for that.
func (c *comparison) hasWorkedForOthers() bool {
	for at := c.late.first; at <= c.at; at++ {
		if worksForOthers(c.last, at) {
			return true
		}
	}
	return false
}
