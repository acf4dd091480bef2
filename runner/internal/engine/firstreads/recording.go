package firstreads

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/openwatch"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
)

// recording follows one build. It starts late, since a process can have only one trace, and most plays need none.
type recording struct {
	observer *fileaccess.Observer
	trace    *fileaccess.Recording // nil before the first stage on this machine
	watch    openwatch.Watch
	err      error
}

func (r *recording) stageAdded(ctx context.Context, stages int) {
	outline := program.OutlineOf(ctx)
	local := outline.HasUserCode() && slices.ContainsFunc(outline.Targets(stages-1), isLocal)
	if local && r.trace == nil && r.err == nil {
		r.trace, r.err = r.observer.Record()
	}
	if r.trace == nil {
		return
	}
	if local {
		r.watch.Add(directoriesOf(outline.LocalTasks(stages - 1))...)
	}
	r.trace.Mark(stages)
}

func isLocal(host inventory.Host) bool { return host.Connection.Kind == inventory.Local }

// directoriesOf returns those in which some tasks are likely to make files.
func directoriesOf(tasks []program.LocalTask) (dirs []string) {
	for _, t := range tasks {
		dirs = append(dirs, cachedfile.NamedDirs(".", stepid.Of(t.Task).Texts...)...)
	}
	return append(dirs, ".")
}

// stop returns nil if there is no trace.
func (r *recording) stop() *opens {
	if r.trace == nil {
		return nil
	}
	all, err := r.trace.Stop()
	byPath := r.watch.Stop()
	if err != nil {
		r.err = err
		return nil
	}
	return &opens{byStack: programModules().countByStack(all), byPath: byPath, watch: &r.watch}
}
