package engine

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A function of After or a deferred task may hold a local file that the build has read, and use it only for
// some results. No comparison shows that before the function has run.
//
// Invariant: after a change of the control node, such a function is from a new build. Otherwise that of a new
// build gets the same result afterwards, and the run fails if it adds other work; see [lateCheck].

// lateWork is what a run knows of those functions in the running build.
type lateWork struct {
	first   int        // the index of the build's first stage
	spare   *sideBuild // see [builder.needsSpare]
	changed *sideBuild // from after the last change in an earlier stage; may be nil

	counted map[string]bool // the new words of a file that the recipe rewrites from its old content; nil without one
}

// sideBuild is a play whose functions are only called to compare their work.
type sideBuild struct {
	*recipes.Play
	redo   func() // sets the recipe's fields as that build has; may be nil
	stages int    // whose results it has had
	chose  bool   // it has other tasks, and the choice of the running build stands
}

func isLate(s stepid.Step) bool { return s.Late }

// canRenewLateWork reports whether later stages have such functions, and can safely come from a new build. That
// would lack what an earlier function has set, and have another time.
func (c *comparison) canRenewLateWork() bool {
	if c.run.engine.share != nil || c.spare == nil {
		return false
	}
	stepBinds := func(s stepid.Step) bool { return s.Late && s.Made != nil || s.HasTime() }
	funcBinds := func(fn *program.AfterFunc) bool { return !sourceOf(fn).Pure || len(fn.Added()) > 0 }
	return slices.ContainsFunc(stagesOf(c.last, c.at+1, len(c.done)).steps(), isLate) &&
		!slices.ContainsFunc(stagesOf(c.last, 0, c.at+1).steps(), stepBinds) &&
		!slices.ContainsFunc(c.collected.called, funcBinds)
}

// count takes the new values of a step that has rewritten a file; see [comparison.keepValues].
func (l *lateWork) count(values, old stepid.Values) {
	words := values.NewWords(old)
	maps.Copy(words, l.counted)
	l.counted = words
}

// onlyCounts reports whether new values follow from such a file.
func (l *lateWork) onlyCounts(values, old stepid.Values) bool {
	words := values.NewWords(old)
	for word := range words {
		if !l.counted[word] {
			return false
		}
	}
	return l.counted != nil && (len(words) > 0 || len(l.counted) == 0)
}
