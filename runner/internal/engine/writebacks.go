package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A step of a replaced stage writes a local file back if it has changed along with that file, overwrites
// it, and leaves it as the new build has read it.
//
// Invariant: the run then fails at its end, and saves the original; see package writeback.

// writeBacks follows the local files that later stages overwrite.
type writeBacks struct {
	replacedAfter string                // the stage that has outdated the running build, or ""
	pending       []localWrite          // of that build's stages that have yet to run, in their order
	found         map[string]localWrite // by path
}

type localWrite struct {
	writeback.Write
	step      stepid.Step
	stage     int
	stageName string

	// Once the step and the file have changed together:
	original  writeback.File
	changedBy string
}

// key finds the same write in another build.
func (l localWrite) key() [3]string { return [...]string{l.step.Host, l.step.Line, l.Path} }

// watch takes a new running build, and the index of its next stage.
func (w *writeBacks) watch(play *recipes.Play, from int) {
	earlier := map[[3]string][]localWrite{}
	for _, old := range w.pending {
		earlier[old.key()] = append(earlier[old.key()], old)
	}
	w.pending = nil
	files := writeback.Reader{}
	for stage := max(from, 1); stage < len(play.Stages); stage++ { // the first cannot be replaced
		for _, t := range program.OutlineOf(play.Context()).LocalTasks(stage) {
			for _, write := range files.WritesOf(t.Task) {
				now := localWrite{Write: write, step: t.Step, stage: stage, stageName: play.Stages[stage].Name}
				now.original, now.changedBy = w.originalOf(write, earlier[now.key()])
				w.pending = append(w.pending, now)
			}
		}
	}
	w.replacedAfter = ""
}

// originalOf returns the content that a write may have been meant to restore, and the stage that changed it, or
// zero values. Earlier has the writes of the same line in the previous build.
func (w *writeBacks) originalOf(now writeback.Write, earlier []localWrite) (original writeback.File, changedBy string) {
	if i := slices.IndexFunc(earlier, func(old localWrite) bool { return now.HasTaskOf(old.Write) }); i >= 0 {
		return earlier[i].original, earlier[i].changedBy
	}
	for _, old := range earlier {
		if !old.original.IsEmpty() {
			return old.original, old.changedBy
		}
	}
	for _, old := range earlier {
		if w.replacedAfter != "" && now.Follows(old.Write) {
			return old.File, w.replacedAfter
		}
	}
	return writeback.File{}, ""
}

// noteWriteBacks takes the number of stages that have run, or will not run any more.
func (b *builder) noteWriteBacks(stages int) {
	w := &b.writeBacks
	for len(w.pending) > 0 && w.pending[0].stage < stages {
		next := w.pending[0]
		w.pending = w.pending[1:]
		if _, known := w.found[next.Path]; !known && b.losesOriginal(next) {
			w.found[next.Path] = next
		}
	}
}

func (b *builder) losesOriginal(l localWrite) bool {
	if l.original.IsEmpty() || l.original.Equal(l.File) || !b.run.fleet.Selected(l.step.Host) {
		return false
	}
	var use converge.StepUse
	if h := b.run.fleet.Lookup(l.step.Host); h != nil {
		use = h.StepUse(l.stageName)
	}
	if l.Whole { // also if the run has failed earlier, since the next one would take the new file for the original
		return !use.Unused(l.step)
	}
	return use.Succeeded(l.step) && l.IsCurrent()
}

// saves reports whether a text is one of the originals.
func (w *writeBacks) saves(text string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(w.found)), func(l localWrite) bool { return l.original.Has(text) })
}

// refuse saves the originals, and adds their names to the error of the run, which may be nil.
func (w *writeBacks) refuse(err error) error {
	for _, path := range slices.Sorted(maps.Keys(w.found)) {
		found := w.found[path]
		saved := found.original.Save()
		err = errors.Join(err, fmt.Errorf("%s writes back a local file that stage %s has changed; %s; "+
			"to restore the file, read it outside Build; to edit the new one, read it in Host.After", found.step.Describe(), found.changedBy, saved))
	}
	return err
}
