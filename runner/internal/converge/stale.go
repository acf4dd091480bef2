package converge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/localfile"
	"github.com/hrun-dev/hrun/internal/warning"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// An upload or a tree knows the local paths that it was read from, wherever that was done.
//
// Invariant: such a task fails if a path has other content when the task is reached, even if the host
// is in sync. So it never follows a link of its chain that may change the path.

// localOrigins is what a run knows of those paths.
type localOrigins struct {
	digests localfile.Digests
	reused  map[localfile.Origin]bool // the recipe has read several versions at once, as from a temporary file
}

func originsOf(t tasks.Task) []localfile.Origin {
	switch t := innermost(t).(type) {
	case recipes.Delegated:
		return originsOf(t.Task)
	case *file.Upload:
		return originsOf(*t)
	case *file.Tree:
		return originsOf(*t)
	case file.Upload:
		if large := t.Source.File; large.Path != "" {
			return []localfile.Origin{{Path: large.Path, SHA256: large.SHA256}}
		}
		return localfile.OriginsOf(t.Source)
	case file.Tree:
		return localfile.OriginsOf(t.Entries...)
	case localfile.Hooked:
		return localfile.OriginsOf(t)
	}
	return nil
}

// NoteOrigins is called with each build of the play that may run. No host may be at work.
func (f *Fleet) NoteOrigins(stages []*recipes.Stage) {
	added, versions := map[localfile.Origin]bool{}, map[string]int{}
	for _, s := range stages {
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				for _, o := range originsOf(w.Task) {
					if _, known := f.origins.reused[o]; !known && !added[o] {
						added[o] = true
						versions[o.Path]++
					}
				}
			}
		}
	}
	for o := range added {
		set(&f.origins.reused, o, versions[o.Path] > 1)
	}
}

// staleError says that a local path of the task has changed, or is nil. A rollback may want the old
// content, and a large file is verified while it is sent.
func (p plan) staleError() error {
	origins := originsOf(p.item.task)
	if len(origins) == 0 || p.skipped || p.item.cleansUp || p.change.Upload() != nil {
		return nil
	}
	i := slices.IndexFunc(origins, p.item.host.fleet.refuses)
	if i < 0 {
		return nil
	}
	onPurpose := "read it from a copy"
	if upload, ok := innermost(p.item.task).(file.Upload); ok && upload.Source.File.Path == "" {
		onPurpose = "read it outside Build, and pass file.Source{Text: source.Text}"
	}
	return &tasks.FinalError{Err: fmt.Errorf("the task is out of date: %s has changed since the recipe read it; "+
		"run again, or read it in a later stage or in Host.After; to send the old content, %s", origins[i].Path, onPurpose)}
}

// refuses reports whether a path has changed so that its task must fail. It only warns if a directory has other
// entries that no step can have made, since those are often unrelated, like a report or a saved plan.
func (f *Fleet) refuses(o localfile.Origin) bool {
	if f.origins.reused[o] || !f.origins.digests.Changed(o) {
		return false
	}
	if o.Directory && (f.cfg.Check || f.local.count.Load() == 0) {
		f.cfg.Events.Warn(warning.LocalFile.Labelf("the entries of %s have changed since the recipe read them; this run uses the earlier ones", o.Path))
		return false
	}
	return true
}

// mayBeStaleAfter reports whether the task has to wait until the plans are applied.
func (p plan) mayBeStaleAfter(earlier []plan) bool {
	origins := originsOf(p.item.task)
	if len(origins) == 0 {
		return false
	}
	overlaps := func(r effect.Resource) bool {
		return r.Kind == effect.Anything || r.Kind == effect.Path && slices.ContainsFunc(origins, func(o localfile.Origin) bool {
			return strings.HasPrefix(o.Path, r.Name) || strings.HasPrefix(r.Name, o.Path+"/")
		})
	}
	return p.staleError() != nil || slices.ContainsFunc(earlier, func(e plan) bool {
		return e.changes() && (e.change.Waits || slices.ContainsFunc(e.item.effects(e.from).Alters, overlaps))
	})
}
