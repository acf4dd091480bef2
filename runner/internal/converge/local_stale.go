package converge

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/localos/localfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// An upload knows the local path that it was read from, wherever that was done.
//
// Invariant: such a task fails if the path has other content when the task is reached, even if the host
// is in sync. So it never follows a link of its chain that may change the path.

// localOrigins is what a run knows of those paths.
type localOrigins struct {
	digests localfile.Digests
	gone    sync.Map                  // the origins whose path was missing when a task was reached
	reused  map[localfile.Origin]bool // the recipe has read several versions at once, as from a temporary file

	// See local_staletree.go.
	started time.Time
	trees   map[*localfile.Tree]localfile.Listing // as the run has found them
	latest  listings
}

func localOrigin(t tasks.Task) localfile.Origin {
	switch t := innermost(t).(type) {
	case recipes.Delegated:
		return localOrigin(t.Task)
	case *file.Upload:
		return localOrigin(*t)
	case file.Upload:
		return localuse.OriginOf(t)
	}
	return localfile.Origin{}
}

// NoteOrigins is called with each build of the play that may run. No host may be at work.
func (f *Fleet) NoteOrigins(stages []*recipes.Stage) {
	added, versions := map[localfile.Origin]bool{}, map[string]int{}
	for _, s := range stages {
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				f.noteEarlyTrees(w.Task)
				o := localOrigin(w.Task)
				if _, known := f.origins.reused[o]; !known && !added[o] {
					added[o] = true
					versions[o.Path]++
				}
			}
		}
	}
	for o := range added {
		set(&f.origins.reused, o, versions[o.Path] > 1)
	}
}

// checkOrigin is like [plan.staleError], but only warns in Rescue or Always, which may put back old content.
func (p plan) checkOrigin() error {
	p.noteIfGone()
	err := p.staleError()
	if err == nil || !p.item.cleansUp {
		return err
	}
	p.item.host.fleet.cfg.Events.Warn(warning.LocalFile.Labelf("%s: %s sends a local file as it was before a change", p.item.step.Caller.Short(), p.item.step.Title))
	return nil
}

func (p plan) noteIfGone() {
	o := localOrigin(p.item.task)
	if o.Path == "" || p.skipped || p.item.cleansUp {
		return
	}
	_, err := os.Stat(o.Path)
	if err != nil {
		p.item.host.fleet.origins.gone.Store(o, true)
	}
}

// OriginWasGone reports whether a task is an upload whose local path could not be tested. The task may be nil.
func (f *Fleet) OriginWasGone(t tasks.Task) bool {
	_, gone := f.origins.gone.Load(localOrigin(t))
	return gone
}

// staleError says that the task's local path has changed, or is nil. A large file is verified while it is sent.
func (p plan) staleError() error {
	if p.skipped {
		return nil
	}
	o, known := localOrigin(p.item.task), &p.item.host.fleet.origins
	if o.Path == "" {
		return p.item.host.fleet.staleTreeError(p.item.task)
	}
	if p.change.Upload() != nil || known.reused[o] || !known.digests.Changed(o) {
		return nil
	}
	onPurpose := "read it from a copy"
	if upload, ok := innermost(p.item.task).(file.Upload); ok && upload.Source.File.Path == "" {
		onPurpose = "read it outside Build, and pass file.Source{Text: source.Text}"
	}
	return &tasks.FinalError{Err: fmt.Errorf("the task is out of date: %s has changed since the recipe read it; "+
		"run again, or read it in a later stage or in Host.After; to send the old content, %s", o.Path, onPurpose)}
}

// mayBeStaleAfter reports whether the task has to wait until the plans are applied.
func (p plan) mayBeStaleAfter(earlier []plan) bool {
	var paths []string
	if path := localOrigin(p.item.task).Path; path != "" {
		paths = append(paths, path)
	}
	for _, t := range p.item.host.fleet.earlyTrees(p.item.task) {
		paths = append(paths, t.Path)
	}
	if len(paths) == 0 {
		return false
	}
	overlaps := func(r effect.Resource) bool {
		return r.Kind == effect.Anything || r.Kind == effect.Path && slices.ContainsFunc(paths, func(path string) bool {
			return strings.HasPrefix(path, r.Name) || strings.HasPrefix(r.Name, path+"/")
		})
	}
	return p.staleError() != nil || slices.ContainsFunc(earlier, func(e plan) bool {
		return e.changes() && (e.change.Waits || slices.ContainsFunc(e.item.effects(e.from).Alters, overlaps))
	})
}
