package interp

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
)

// A Go role can keep a file in ways that neither a build nor its source shows, as with go:embed or a library's cache.
//
// Invariant: after one of the role's scripts has changed this machine, a step gets a warning if it has the whole old
// content of a file that a local step names, or of one in that step's directories. It does not fail, since that may
// be a backup.

// watchCopies precedes a step that may write on this machine.
func (r *builtRole) watchCopies(w *walker, next writer) {
	dirs := []string{next.dir}
	if next.Kind == program.Task {
		if !localuse.IsWritingScript(next.Task) {
			return
		}
		dirs = append(dirs, localuse.DirectoryOf(next.Task))
	}
	var texts []string
	for _, b := range r.all() {
		for s := range program.Walk(b.steps...) {
			kept, _ := localuse.Kept(s.Task, stepid.Of(s.Task).Texts)
			texts = append(texts, kept...)
		}
	}
	w.run.cached.AddCopies(append(dirs, cachedfile.NamedDirs(next.dir, next.names...)...), texts)
}

// warnOfOldContent precedes a step that the other checks have let pass.
func (b *builtSteps) warnOfOldContent(w *walker, s *goStep) {
	b.role.warnOfEmbeddedFiles(w, s)
	if b.role.scripts == 0 || s.section == inRescue || localuse.TestsOrigin(s.Task) {
		return
	}
	line := b.sourceLine(s.Step)
	hasKnownCache := slices.ContainsFunc(b.work.Caches(), func(c cachedfile.Cache) bool { return c.Reaches(line) })
	if hasKnownCache {
		return
	}
	b.role.refreshNamedFiles(w)
	kept, wholeFiles := localuse.Kept(s.Task, b.textsOf(b.stepList, s.Step))
	use := cachedfile.Use{Texts: kept, Body: writeback.Of(s.Task).Body(), Exact: wholeFiles}
	file, found := w.run.cached.SourceOf(use, func() []string { return b.role.outputs(w) })
	if found && !b.role.hasNamed(s.Step, file.Path()) { // a local step that names the file may be restoring it
		w.notice(warning.LocalFile.Labelf("%s has the old content of %s; "+
			"unless that is intended, make the file before the role, and read it in each build", line, file.Path()))
	}
}

// watchEmbeddedFiles precedes a play, since any task may change what a later Go role embeds.
func (w *walker) watchEmbeddedFiles() {
	if w.check == nil {
		w.run.embedded.Add(slices.Collect(maps.Keys(w.run.options.GoRoles)))
	}
}

// warnOfEmbeddedFiles looks at them once after each change.
func (r *builtRole) warnOfEmbeddedFiles(w *walker, next *goStep) {
	count := w.countLocalChanges() + int64(r.changes)
	if r.embeddedAt == count || next.section == inRescue {
		return
	}
	kept, _ := localuse.Kept(next.Task, stepid.Of(next.Task).Texts)
	if next.Kind == program.Task && len(kept) == 0 {
		return
	}
	r.embeddedAt = count
	for _, change := range w.run.embedded.TakeChanges(r.own.work.SourceDirs()) {
		w.notice(warning.LocalFile.Label(change.String()))
	}
}

// refreshNamedFiles looks at the files once after each change. It adds those that are new, since one may be a copy.
func (r *builtRole) refreshNamedFiles(w *walker) {
	if r.refreshed.changes == r.changes {
		return
	}
	for _, step := range r.writers[r.refreshed.writers:] {
		w.run.cached.Add(step.namedFiles())
	}
	w.run.cached.AddSources(r.own.work.ReadPaths())
	w.run.cached.Refresh(nil, 0)
	r.refreshed.changes = r.changes
	r.refreshed.writers = max(len(r.writers)-1, 0) // the last may not have run yet
}

// outputs returns the texts that the play has given the role, which may well have the old version of a file.
func (r *builtRole) outputs(w *walker) []string {
	texts := stepid.Of(w.state.Values()).Texts
	for _, branch := range r.taken {
		texts = append(texts, branch.result.Stdout)
	}
	return texts
}
