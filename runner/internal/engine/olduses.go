package engine

import (
	"cmp"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

// A program can keep a file in ways that no build shows: in a parameter, with go:embed, or in a cache that it has
// filled earlier. So the steps that have run are also compared with the files that the local tasks name, and
// with those in the directories of local scripts.
//
// Invariant: the run warns if a step has the whole old content of such a file. It does not fail, since that may
// be a backup.

// oldUses is what a run knows of those steps.
type oldUses struct {
	found    []oldUse
	reported map[string]bool // the lines and the real paths that the checks of caches have named
}

type oldUse struct {
	line string
	file cachedfile.Change
}

func newOldUses() oldUses { return oldUses{reported: map[string]bool{}} }

// watchCopies precedes a stage. It looks below the directories that its local scripts start in or name.
func (b *builder) watchCopies(stage int) {
	outline := program.OutlineOf(b.last.Context())
	var dirs, texts []string
	for _, local := range outline.LocalTasks(stage) {
		if localuse.IsWritingScript(local.Task) {
			dirs = append(dirs, localuse.DirectoryOf(local.Task))
			dirs = append(dirs, cachedfile.NamedDirs(".", stepid.Of(local.Task).Texts...)...)
		}
	}
	if len(dirs) == 0 {
		return
	}
	for _, s := range outline.Between(stage, len(b.last.Stages)) {
		task, _ := s.FileUse.Task.(tasks.Task)
		kept, _ := localuse.Kept(task, s.Texts)
		texts = append(texts, kept...)
	}
	b.caches.watch.AddCopies(dirs, texts)
}

// findOldUses follows a stage, and [comparison.checkCaches].
func (c *comparison) findOldUses() {
	o, watch := &c.oldUses, &c.caches.watch
	o.found = slices.DeleteFunc(o.found, func(u oldUse) bool { return u.file.Refreshed().IsUndone() })
	if !c.caches.written || !watch.HasChanges() {
		return
	}
	watch.AddSources(program.OutlineOf(c.last.Context()).ReadPaths())
	outputs := sync.OnceValue(c.outputs)
	find := func(s stepid.Step, stages int) {
		line := cmp.Or(s.YAMLLine, s.Line)
		task, _ := s.FileUse.Task.(tasks.Task)
		isKnown := slices.ContainsFunc(o.found, func(u oldUse) bool { return u.line == line })
		kept, wholeFiles := localuse.Kept(task, s.Texts)
		if isKnown || len(kept) == 0 {
			return
		}
		use := cachedfile.Use{Texts: kept, Body: writeback.Of(task).Body(), Stages: stages, Exact: wholeFiles}
		file, found := watch.SourceOf(use, outputs)
		if found {
			o.found = append(o.found, oldUse{line, file})
		}
	}
	ran := c.stepsReached()
	for _, s := range c.following(c.inputWrites(), ran) {
		find(s, c.at+1)
	}
	for _, s := range ran {
		find(s, c.at)
	}
}

// outputs returns what the recipe has learned from its hosts, which may well have the old version of a file.
func (c *comparison) outputs() (texts []string) {
	for _, facts := range c.facts {
		for name, fact := range facts {
			result, err := program.ParseResult(fact)
			if program.IsResult(name) && err == nil {
				fact = result.Stdout
			}
			texts = append(texts, fact)
		}
	}
	for stage := range c.at + 1 {
		for _, fn := range calledIn(c.last, stage) {
			texts = append(texts, fn.Got.Load().Stdout)
			for _, nested := range fn.Nested.Range {
				texts = append(texts, stepid.Of(nested).Texts...)
			}
		}
	}
	for _, answer := range program.OutlineOf(c.last.Context()).Answers.Range {
		texts = append(texts, stepid.Of(answer).Texts...)
	}
	return texts
}

// warnOfOldUses is called at the end of a run. It does nothing if one of the engine's own checks has failed the run.
func (b *builder) warnOfOldUses() {
	if b.errAtEnd != nil || b.stale != nil {
		return
	}
	for _, use := range b.oldUses.found {
		path := use.file.Path()
		if !b.oldUses.reported[use.line] && !b.oldUses.reported[path] {
			b.run.events.Warn(warning.LocalFile.Labelf("%s has the old content of %s; "+
				"unless that is intended, read the file in each Build, after you have added the stage that changes it", use.line, path))
		}
	}
}

// stepsReached is like [comparison.stepsRun], without rescues and the steps that a host has not tried.
func (c *comparison) stepsReached() []stepid.Step {
	return slices.DeleteFunc(c.used(c.stepsRun()), func(s stepid.Step) bool {
		h := c.run.fleet.Lookup(s.Host)
		stoppedEarlier := h != nil && h.Failed() && !c.use[s.Host].Reached(s)
		return s.Rescues || stoppedEarlier || c.isOutsideLimit(s)
	})
}

// following returns the steps that come after some writes of the stage, other than those writes.
func (c *comparison) following(writes []converge.LocalChange, steps []stepid.Step) []stepid.Step {
	if len(writes) == 0 {
		return nil
	}
	return slices.DeleteFunc(c.after(writes, steps), func(s stepid.Step) bool {
		return slices.ContainsFunc(writes, func(l converge.LocalChange) bool { return l.Line == s.Line })
	})
}
