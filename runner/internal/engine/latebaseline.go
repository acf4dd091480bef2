package engine

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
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
	l.collected.Isolate(func() {
		for at := range l.suspect {
			l.ran[at] = append(l.ran[at], madeBy(l.ran[at], l.asked)...)
		}
		l.addDeferred(l.ran, l.last, l.suspect)
	})
	l.old = l.workOf(l.late.spare, l.suspect, sameResults)
	if len(l.missingSteps()) > 0 && l.collected.Collected() {
		l.rewinds = true
		l.old = l.workOf(l.late.spare, l.suspect, sameResults)
	}
	missing, sends := l.missingSteps(), l.sender()
	i := slices.IndexFunc(l.called, func(fn *program.AfterFunc) bool {
		afterChange := l.late.changed != nil || l.follows[site{fn.Host, fn.Line}]
		return missing[fn.Line] > 0 && afterChange && slices.ContainsFunc(fn.Added(), sends)
	})
	if i >= 0 && l.late.written {
		l.unrepeatable = l.called[i]
	}
}

// missingSteps returns, by line, how many fewer steps the functions add when they are called again with the old
// files. It sums up the hosts, since a function may add work only for the first that arrives.
func (l *lateCheck) missingSteps() map[string]int {
	missing := map[string]int{}
	for at, steps := range l.old {
		missing[at.line] += len(l.ran[at]) - len(steps)
	}
	maps.DeleteFunc(missing, func(_ string, n int) bool { return n <= 0 })
	return missing
}

func (l *lateCheck) findSuspects() {
	steps := stepsOf(l.last, l.at)
	l.follows = map[site]bool{}
	for _, s := range l.after(l.changes, steps) {
		l.follows[site{s.Host, s.Line}] = len(l.changes) > 0
	}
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
		doubles := l.collected.wouldDouble(fn)
		mayCount := len(l.changes) == 1 && hasWork && fn.Host == l.changes[0].Host && !doubles // see [lateWork.count]
		mayOnlyCollect := fn.Source == nil && !hasWork && !l.changesForOthers() && l.late.changed == nil
		inStage := l.follows[at] || mayCount
		if sourceOf(fn).Idle || !inStage && l.late.changed == nil {
			continue
		}
		mayBeStale := l.late.written && l.knownToRead() || sourceOf(fn).Lists
		if (doubles || mayOnlyCollect) && !mayBeStale {
			l.spared = l.late.written
			continue
		}
		if doubles {
			l.run.events.Warn(warning.AfterVariable.Labelf("%s: hrun calls this function of After again to test its local files, "+
				"so a list or a count may get its result more than once; %s", fn.Line, lockHint))
		}
		add(at, inStage)
	}
}
