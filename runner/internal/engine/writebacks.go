package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/recipes"
)

// A step of a replaced stage writes a local file back if it has changed along with that file, overwrites
// it, and leaves it as the new build has read it.
//
// Invariant: the run then fails at its end, and saves the original; see package writeback.

// writeBacks follows the local files that later stages overwrite.
type writeBacks struct {
	replacedAfter string                    // the stage that has outdated the running build, or ""
	watched       map[localWrite]*overwrite // of the running build
	noted         int                       // how many stages found covers
	found         map[string]writeBack      // by path
}

// localWrite finds the same steps in another build.
type localWrite struct{ line, path string }

type overwrite struct {
	tasks map[string]bool // the sums of their content
	read  writeback.File  // as of the running build

	// Once the tasks and the file have changed together:
	original  writeback.File
	changedBy string
}

type writeBack struct {
	*overwrite
	step string
}

// watch takes a new running build, and the index of its next stage.
func (w *writeBacks) watch(play *recipes.Play, from int) {
	earlier := w.watched
	w.watched = map[localWrite]*overwrite{}
	for stage := max(from, 1); stage < len(play.Stages); stage++ { // the first cannot be replaced
		for _, t := range program.OutlineOf(play.Context()).LocalTasks(stage) {
			w.add(t)
		}
	}
	for key, now := range w.watched {
		old := earlier[key]
		switch {
		case old == nil:
		case !old.original.IsEmpty():
			now.original, now.changedBy = old.original, old.changedBy
		case w.replacedAfter != "" && now.differsFrom(old):
			now.original, now.changedBy = old.read, w.replacedAfter
		}
	}
	w.replacedAfter = ""
}

func (w *writeBacks) add(t program.LocalTask) {
	paths := localuse.Overwrites(t.Task)
	if len(paths) == 0 {
		return
	}
	sum := stepid.Of(t.Task).Timeless().Sum()
	for _, path := range paths {
		key := localWrite{t.Step.Line, path}
		if w.watched[key] == nil {
			w.watched[key] = &overwrite{tasks: map[string]bool{}, read: writeback.Read(path)}
		}
		w.watched[key].tasks[sum] = true
	}
}

// differsFrom reports whether both the file and a task have changed.
func (o *overwrite) differsFrom(old *overwrite) bool {
	for sum := range o.tasks {
		if !old.tasks[sum] {
			return !o.read.Equal(old.read)
		}
	}
	return false
}

// noteWriteBacks takes the number of stages that have run, or will not run any more.
func (b *builder) noteWriteBacks(stages int) {
	for stage := b.writeBacks.noted; stage < stages && b.writeBacks.hasOriginals(); stage++ {
		b.noteWriteBacksOf(stage)
	}
	b.writeBacks.noted = stages
}

func (b *builder) noteWriteBacksOf(stage int) {
	for _, t := range program.OutlineOf(b.last.Context()).LocalTasks(stage) {
		for _, path := range localuse.Overwrites(t.Task) {
			o := b.writeBacks.watched[localWrite{t.Step.Line, path}]
			_, known := b.writeBacks.found[path]
			if known || o == nil || !o.isLostBy(t) {
				continue
			}
			if h := b.run.fleet.Lookup(t.Step.Host); h != nil && h.StepUse(b.done[stage].Name).Succeeded(t.Step) {
				b.writeBacks.found[path] = writeBack{o, t.Step.Describe()}
			}
		}
	}
}

func (w *writeBacks) hasOriginals() bool {
	for _, o := range w.watched {
		if !o.original.IsEmpty() {
			return true
		}
	}
	return false
}

// isLostBy reports whether a task has left the new content in place of the original. A task with the whole
// content shows that even if its stage has edited the file since.
func (o *overwrite) isLostBy(t program.LocalTask) bool {
	if o.original.IsEmpty() || o.original.Equal(o.read) {
		return false
	}
	return writeback.Of(t.Task).Equal(o.read) || o.read.IsCurrent()
}

// refuse saves the originals, and adds their names to the error of the run, which may be nil.
func (w *writeBacks) refuse(err error) error {
	for _, path := range slices.Sorted(maps.Keys(w.found)) {
		found := w.found[path]
		saved := found.original.Save()
		err = errors.Join(err, fmt.Errorf("%s writes back a local file that stage %s has changed; %s; "+
			"to restore the file, read it outside Build; to edit the new one, read it in Host.After", found.step, found.changedBy, saved))
	}
	return err
}
