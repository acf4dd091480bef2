package engine

import (
	"fmt"
	"maps"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A function of After or a deferred task may hold a local file that the build has read, and use it only for
// some results. No comparison shows that before the function has run. Nor can it always come from a new build,
// which may choose other work, or have another time; see laterenewal.go.
//
// Invariant: after a change of the control node, the function of a new build gets the same result, and the run
// fails if that adds other work; see [lateCheck].

// lateWork is what a run knows of those functions in the running build.
type lateWork struct {
	first   int        // the index of the build's first stage
	reads   bool       // it may have read a file
	written bool       // an earlier stage of it has [comparison.inputWrites]
	spare   *sideBuild // see [builder.needsSpare]
	changed *sideBuild // from after the last change in an earlier stage; may be nil

	files cachedfile.Snapshot // of [program.Outline.ReadPaths], if a stage may change them

	counted map[string]bool // the new words of a file that the recipe rewrites from its old content; nil without one
}

// sideBuild is a play whose functions are only called to compare their work.
type sideBuild struct {
	*recipes.Play
	redo   func() // sets the recipe's fields as that build has; may be nil
	stages int    // whose results it has had
	reads  bool   // it may have read a file; for a paused build, after its pause
	chose  bool   // it has other tasks, and the choice of the running build stands
}

// sideBuild is like [builder.buildToCompare].
func (b *builder) sideBuild() (*sideBuild, error) {
	play, err := b.buildToCompare(b.facts)
	if err != nil {
		return nil, err
	}
	return &sideBuild{Play: play, redo: b.collected.Redo(), reads: b.readingBuilds > 0}, nil
}

// conceal masks the secrets of a build, which may be nil, since a message may name its steps.
func (b *builder) conceal(side *sideBuild) {
	if side != nil {
		b.run.events.Mask.AddPlay(side.Play)
	}
}

func isLate(s stepid.Step) bool { return s.Late }

// count takes the new values of a step that has rewritten a file; see [comparison.keepValues].
func (l *lateWork) count(values, old stepid.Values) {
	words := values.NewWords(old)
	maps.Copy(words, l.counted)
	l.counted = words
}

// onlyCounts reports whether new values follow from such a file.
func (l *lateWork) onlyCounts(values, old stepid.Values) bool {
	if l.counted == nil {
		return false
	}
	words := values.NewWords(old)
	for word := range words {
		if !l.counted[word] {
			return false
		}
	}
	return len(words) > 0 || len(l.counted) == 0
}

// lostWork returns an error if a call with a made-up result has cost the run a step.
func (b *builder) lostWork() error {
	if b.last == nil {
		return nil
	}
	lost := program.PreviewsOf(b.last.Context()).Lost()
	if lost == 0 {
		return nil
	}
	return fmt.Errorf("%s: this task may be missing from the run: its function of After has added it for a made-up result, and then never again; "+
		"keep the function's state in a variable of Build, or use Play.StageOnce", lost.Short())
}
