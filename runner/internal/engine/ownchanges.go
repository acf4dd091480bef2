package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A function of After may read a file, add a step that changes it, and then use what it has read. Another call
// usually shows that; see [converge.LocalBranch]. This file has the cases in which it does not.

// afterOwnWrite returns the steps of a function that follow the first one to write on this machine.
func (l *lateCheck) afterOwnWrite(steps []stepid.Step) []stepid.Step {
	writes := l.inputWrites()
	at := slices.IndexFunc(steps, func(s stepid.Step) bool {
		return slices.ContainsFunc(writes, func(w converge.LocalChange) bool { return w.Host == s.Host && w.Line == s.Line })
	})
	if at < 0 {
		return nil
	}
	return steps[at+1:]
}

// nestedBranches returns those of the functions that may pass such a file to a nested one.
func (l *lateCheck) nestedBranches() (all []converge.LocalBranch) {
	for _, fn := range l.called {
		if !hasNested(fn) || rereads(fn) || fn.CleansUp || len(l.afterOwnWrite(fn.Added())) == 0 {
			continue
		}
		again := func() []stepid.Step {
			steps, _ := fn.Repeat(&fn.Calls) // see [lateCheck.refuseUnrepeatedReads]
			l.concealWork(&sideBuild{Play: l.last}, work{{}: steps})
			return slices.DeleteFunc(l.afterOwnWrite(steps), func(s stepid.Step) bool { return s.Rescues })
		}
		all = append(all, converge.LocalBranch{Line: fn.Line, Ran: fn.Added(), Again: again})
	}
	return all
}

// rereads reports whether a nested function reads a file itself, as to get the new content or to compare it with the old.
func rereads(fn *program.AfterFunc) bool {
	return slices.ContainsFunc(fn.Added(), func(s stepid.Step) bool { return s.Rereads })
}

func hasNested(fn *program.AfterFunc) bool {
	for range fn.Nested.Range {
		return true
	}
	return false
}

// refuseUnrepeatedReads fails the run if such a function sends a file after its change, and cannot be called again.
func (l *lateCheck) refuseUnrepeatedReads() {
	for _, fn := range l.called {
		failsNow := slices.ContainsFunc(l.old[site{fn.Host, fn.Line}], isRejected)
		hasEffects := l.collected.wouldDouble(fn)
		mayReread := rereads(fn) || fn.Source == nil && hasNested(fn)
		if fn.CleansUp || !sourceOf(fn).MayRead || mayReread || !failsNow && !hasEffects {
			continue
		}
		later := l.afterOwnWrite(fn.Added())
		i := slices.IndexFunc(later, func(s stepid.Step) bool { return !s.Rescues && maySend(s, false) })
		if i >= 0 {
			l.errAtEnd = cmp.Or(l.errAtEnd, fmt.Errorf("%s may be out of date: its function of After may have read a local file before it changed that, "+
				"and hrun cannot call the function again; make the change in a step before the function", later[i].Describe()))
		}
	}
}
