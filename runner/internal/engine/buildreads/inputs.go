package buildreads

import (
	"maps"
	"slices"
	"strings"

	xtrace "golang.org/x/exp/trace"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/openwatch"
	"github.com/hrun-dev/hrun/internal/program"
)

// Inputs is what a whole build has read.
type Inputs struct {
	// Files has the number of stages that the build had added before it opened each, by all the paths that are
	// known to lead to it. It is empty if something else may have read them.
	Files map[string]int

	// Complete says that the build's goroutines have opened no other file, and have not tested for one, listed a
	// directory, started a program or made a connection. They may still have had data from others, or from a cache.
	Complete bool
}

// ObserveInputs runs a build and returns what it reads. The outline and the number of stages, from an earlier
// build, tell it which directories to watch. It returns the zero value if the build cannot be traced.
func (f *Finder) ObserveInputs(outline *program.Outline, stages int, build func()) Inputs {
	if f == nil {
		return Inputs{}
	}
	r := f.newRecording(0)
	r.forInputs = true
	r.watchDirectoriesOfPlay(outline, stages)
	r.start()
	r.mark(0)
	found := f.record(r, build)
	if found.byStack == nil {
		return Inputs{}
	}
	return inputsOf(found)
}

func (r *recording) watchDirectoriesOfPlay(outline *program.Outline, stages int) {
	for stage := range stages {
		for _, local := range outline.LocalTasks(stage) {
			r.watchDirectoriesOf(local.Task)
		}
	}
	r.watch.Add(".")
}

func inputsOf(found *opens) Inputs {
	calls := slices.DeleteFunc(found.calls, givesNoInput)
	opened := 0
	for _, c := range calls {
		if c.Action == fileaccess.Opens {
			opened++
		}
	}
	// inotify does not say who has read a file, so the two counts have to agree.
	read := found.byPath.total(func(string) bool { return true })
	if read > opened || openwatch.AreRead(slices.Collect(maps.Keys(found.byPath)), quietTime) {
		return Inputs{}
	}
	in := Inputs{Files: map[string]int{}, Complete: read == len(calls)}
	for name, reads := range found.byPath {
		for _, alias := range append(found.watch.Aliases(name), name) {
			in.Files[alias] = reads.stagesBefore
		}
	}
	return in
}

// givesNoInput reports true for the calls of the recording itself, and for those about a file that hrun also opens.
// The same holds for os.MkdirAll, which does not say whether the directory has existed.
func givesNoInput(c fileaccess.Call) bool {
	return slices.ContainsFunc(c.Stack, func(f xtrace.StackFrame) bool {
		name := strings.TrimPrefix(f.Func, program.Module)
		records := hasAnyPrefix(name, "runner/internal/engine/buildreads.(*recording).", "internal/localos/openwatch.")
		return records || name == "os.MkdirAll" || name == "tasks/file.Local" && c.Action == fileaccess.Other
	})
}
