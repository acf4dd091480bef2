package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/engine/oldcontent"
)

// A program can keep a file in ways that no build shows: in a parameter, with go:embed, or in a cache that it has
// filled earlier. So the steps that have run are also compared with the files that the local tasks name.
//
// Invariant: the run warns if a step has the old content of such a file. It does not fail, since that may be a
// backup, unless an earlier run of the client has failed for the same step.

// oldUses is what a run knows of those steps.
type oldUses struct {
	earlier oldcontent.Uses // of the client's other runs
	found   oldcontent.Uses

	// The lines and the real paths that the checks of caches have reported. True if the run fails for one.
	reported map[string]bool
}

func newOldUses(memory *oldcontent.Memory) oldUses {
	return oldUses{earlier: memory.Recall(), found: oldcontent.Uses{}, reported: map[string]bool{}}
}

func (o *oldUses) noteReported(lineOrPath string, fails bool) {
	o.reported[lineOrPath] = o.reported[lineOrPath] || fails
}

// findOldUses follows a stage, and [comparison.checkCaches].
func (c *comparison) findOldUses() {
	o, watch := &c.oldUses, &c.caches.watch
	defer o.found.DropRestored()
	hasChanges := c.caches.written && watch.HasChanges()
	if !hasChanges && len(o.earlier) == 0 {
		return
	}
	writes := c.inputWrites()
	ran := slices.DeleteFunc(c.used(c.stepsRun()), func(s stepid.Step) bool { return s.Rescues || !c.hasReached(s) })
	outputs := sync.OnceValue(c.outputs)
	seen := map[string]bool{} // hosts often have the same step
	find := func(s stepid.Step, stages int) {
		key := cacheKey(s)
		if seen[key] {
			return
		}
		seen[key] = true
		use, known := o.earlier[key]
		if !known && hasChanges {
			use = oldcontent.Use{Line: cmp.Or(s.YAMLLine, s.Line)}
			use.File, known = watch.OnlySourceOf(s.Texts, stages, outputs)
		}
		if known {
			o.found[key] = use
		}
	}
	for _, s := range c.following(writes, ran) {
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

// reportOldUses ends a run. It takes its error, which may be nil, and returns the one that it has then.
func (b *builder) reportOldUses(err error) error {
	o := &b.oldUses
	for _, key := range slices.Sorted(maps.Keys(o.found)) {
		use := o.found[key]
		path := use.File.Path()
		failsForLine, hasLine := o.reported[use.Line]
		failsForPath, hasPath := o.reported[path]
		switch {
		case use.Refused:
			err = cmp.Or(err, fmt.Errorf("%s still has the old content of %s, for which an earlier run has failed; "+
				"read the file each time; to send the old content on purpose, use a new runner.Client", use.Line, path))
		case hasLine || hasPath:
			use.Refused = failsForLine || failsForPath
			o.found[key] = use
		case err == nil && len(b.rewritten) == 0 && b.late.counted == nil:
			b.run.events.Warn(warning.LocalFile.Labelf("%s has the old content of %s; "+
				"unless that is intended, read the file in each Build, after you have added the stage that changes it", use.Line, path))
		}
	}
	b.run.engine.OldContent.Add(o.found)
	return err
}

func (c *comparison) hasReached(s stepid.Step) bool {
	h := c.run.fleet.Lookup(s.Host)
	return c.run.fleet.Selected(s.Host) && (h == nil || !h.Failed() || c.use[s.Host].Reached(s))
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
