package buildreads

import (
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/openwatch"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// recording follows one build. It starts late, since a process can have only one trace, and most plays need none.
type recording struct {
	observer  *fileaccess.Observer
	stagesRun int  // a cache gets their files as they are now
	forInputs bool // it covers a whole build for [Finder.ObserveInputs], instead of looking for caches

	started bool
	marked  int
	trace   *fileaccess.Recording // nil if another one is running
	watch   openwatch.Watch
	scanned map[string]bool // the digests of the tasks whose directories it has
}

func (r *recording) stageAdded(outline *program.Outline, stage int) {
	isLocal := func(host inventory.Host) bool { return host.Connection.Kind == inventory.Local }
	if stage >= r.stagesRun && outline.HasUserCode() && slices.ContainsFunc(outline.Targets(stage), isLocal) {
		r.start()
		for _, local := range outline.LocalTasks(stage) {
			r.watchDirectoriesOf(local.Task)
		}
		r.watch.Add(".")
	}
	r.mark(stage + 1)
}

func (r *recording) delegatedHere(stage int, t tasks.Task) {
	if stage < r.stagesRun {
		return
	}
	r.start()
	r.watchDirectoriesOf(t)
	r.watch.Add(".")
	if !r.forInputs && localuse.MakesFiles(t) { // a cache that follows the task expects its files
		stage++
	}
	r.mark(stage)
}

func (r *recording) start() {
	if !r.started {
		r.started = true
		r.trace = r.observer.Record()
	}
}

// watchDirectoriesOf adds those in which a script is likely to make files.
func (r *recording) watchDirectoriesOf(t tasks.Task) {
	if localuse.WritesWholeFiles(t) {
		return
	}
	texts := program.TextsOf(t)
	if sum := stepid.Sum(texts...); !r.scanned[sum] {
		r.scanned[sum] = true
		r.watch.Add(cachedfile.NamedDirs(".", texts...)...)
	}
}

// mark takes the number of stages that the build has added.
func (r *recording) mark(stages int) {
	r.marked = max(r.marked, stages)
	r.watch.Mark(r.marked)
	if r.trace != nil {
		r.trace.Mark(r.marked)
	}
}

// stop returns nil if the recording has not started. After an error, the result has only paths.
func (r *recording) stop() (*opens, error) {
	if !r.started {
		return nil, nil
	}
	found := &opens{byPath: counts[string]{}, watch: &r.watch}
	for _, read := range r.watch.Stop() {
		if !isSource(read.Path) {
			found.byPath.add(read.Path, read.Mark)
		}
	}
	if r.trace == nil {
		return found, nil
	}
	all, err := r.trace.Stop()
	if err != nil {
		return found, err
	}
	m := programModules()
	found.byStack, found.access = m.countByStack(all), m.accessOfUser(all)
	if r.forInputs { // other results stay in memory for the whole job
		found.calls = all
	}
	return found, nil
}

// isSource reports whether hrun may have read a file to analyze a recipe.
func isSource(name string) bool { return path.Ext(name) == ".go" || path.Base(name) == "go.mod" }
