package buildreads

import (
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"

	xtrace "golang.org/x/exp/trace"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/openwatch"
	"github.com/hrun-dev/hrun/internal/program"
)

// Inputs is what a whole build has read.
type Inputs struct {
	// Files has, by path, the number of stages that the build had added before it opened each. It is empty if
	// something else may have read them.
	Files map[string]int

	// Complete says that the build got nothing else from outside the process. It has not tested for a file,
	// listed a directory, started a program or made a connection.
	Complete bool

	// FirstUse is the number of stages before the program's code first did any of that, or read a file. It is
	// [math.MaxInt] if it never did.
	FirstUse int
}

// Survey runs a build of a play, whose outline has a number of stages. It returns nil if there is no trace.
func (f *Finder) Survey(outline *program.Outline, stages int, build func()) *Inputs {
	if f == nil {
		return nil
	}
	r := f.newRecording(0)
	r.isSurvey = true
	r.watchDirectoriesOfPlay(outline, stages)
	r.start()
	r.mark(0)
	found := f.record(r, build)
	if found.byStack == nil {
		return nil
	}
	return programModules().inputsOf(found)
}

func (r *recording) watchDirectoriesOfPlay(outline *program.Outline, stages int) {
	for stage := range stages {
		for _, local := range outline.LocalTasks(stage) {
			r.watchDirectoriesOf(local.Task)
		}
	}
	r.watch.Add(".")
	for _, path := range outline.ReadPaths() {
		r.watch.Add(filepath.Dir(path))
	}
}

func (m modules) inputsOf(found *opens) *Inputs {
	in := &Inputs{Files: map[string]int{}, Complete: true, FirstUse: math.MaxInt}
	opened := 0
	for _, c := range slices.DeleteFunc(found.calls, givesNoInput) {
		if c.Action == fileaccess.Opens && !c.Foreign {
			opened++
		} else {
			in.Complete = false
		}
		frames, caller := m.callerOf(c)
		if caller >= 0 && m.userLine(frames[caller:]) != "" {
			in.FirstUse = min(in.FirstUse, c.Mark)
		}
	}
	// inotify does not say who has read a file, so the two counts have to agree.
	read := found.byPath.total(func(string) bool { return true })
	if read > opened || openwatch.AreRead(slices.Collect(maps.Keys(found.byPath)), quietTime) {
		in.Complete = false
		return in
	}
	in.Complete = in.Complete && read == opened
	for path, reads := range found.byPath {
		in.Files[path] = reads.stagesBefore
	}
	return in
}

// givesNoInput reports true for the calls of the recording itself, and for those about a file that hrun also opens.
func givesNoInput(c fileaccess.Call) bool {
	return slices.ContainsFunc(c.Stack, func(f xtrace.StackFrame) bool {
		name := strings.TrimPrefix(f.Func, program.Module)
		records := hasAnyPrefix(name, "runner/internal/engine/buildreads.(*recording).", "internal/localos/openwatch.")
		return records || name == "tasks/file.Local" && c.Action == fileaccess.Other
	})
}
