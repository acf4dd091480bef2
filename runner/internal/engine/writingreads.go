package engine

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A command.Read must not change its host, but one that builds a file is a likely mistake. A lookup may write files
// too, and reports no change. Counting each as a change would cost correct recipes further builds and doubts, so they
// count only if a file has been written.

// watchWrites starts a new period for [comparison.findsWrittenFile]. Call it after the build that will run, and after
// each change of the control node. The start of a stage would be too late, since a read is a probe and may run early.
func (b *builder) watchWrites() {
	outline := program.OutlineOf(b.last.Context())
	if outline.HasLocalWork.Load() || outline.Hides() || mixesGoAndYAML(b.last) {
		b.watchedSince = filestamp.Now()
	}
}

func mixesGoAndYAML(play *recipes.Play) bool {
	return slices.ContainsFunc(play.Stages, hasYAML) && slices.ContainsFunc(play.Stages, inGo)
}

func hasYAML(s *recipes.Stage) bool {
	return slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool {
		return slices.ContainsFunc(h.Work, func(w recipes.Work) bool {
			_, is := w.Task.(program.Flow)
			return is
		})
	})
}

// unreportedChanges returns the reads of a stage that may have written a file for the recipe. One more change, without
// a host, stands for its lookups.
func (c *comparison) unreportedChanges(reads converge.LocalReads) []converge.LocalChange {
	if reads.IsEmpty() || c.watchedSince.IsZero() || c.done[c.at].ReadOnly() || !c.mayUseFiles() {
		return nil
	}
	if reads.Lookups && program.OutlineOf(c.last.Context()).HasUserCode() {
		return append(reads.Scripts, converge.LocalChange{Task: "a lookup", Script: true})
	}
	return reads.Scripts
}

// noteUnreported makes them the changes of the stage, if it has none and a file has been written. Beside other changes
// they only add to the steps that are compared, and the file must be from before those; see [converge.LocalReads].
func (c *comparison) noteUnreported(unreported []converge.LocalChange, until time.Time) {
	if len(unreported) == 0 {
		return
	}
	if len(c.changes) == 0 {
		if c.findsWrittenFile(unreported, func(string) bool { return true }) {
			c.changes = unreported
		}
		return
	}
	if until.IsZero() || program.OutlineOf(c.last.Context()).Overwrites() { // a build has written files too
		return
	}
	var named []string
	for _, l := range c.changes {
		if !l.Script {
			named = append(named, l.Paths()...)
		}
	}
	explained := maps.Collect(nearby.Files(named))
	isFromRead := func(path string) bool { return explained[path] == nil && !filestamp.ChangedAfter(path, until) }
	if c.findsWrittenFile(unreported, isFromRead) {
		c.earlier = unreported
	}
}

// findsWrittenFile looks at the files that the recipe reads, and at the directories and outputs of the scripts. It
// cannot tell who has written one.
func (c *comparison) findsWrittenFile(unreported []converge.LocalChange, counts func(path string) bool) bool {
	outline := program.OutlineOf(c.last.Context())
	roots := slices.AppendSeq(outline.ReadPaths(), maps.Keys(c.run.engine.BuildReads.Reads()))
	for _, l := range unreported {
		if l.Host == "" {
			roots = append(roots, outline.SourceDirs()...) // where a lookup runs
		} else {
			roots = append(roots, l.Outputs()...)
		}
	}
	for path := range nearby.Files(roots) {
		if filestamp.ChangedAfter(path, c.watchedSince) && counts(path) {
			return true
		}
	}
	return false
}

// warnOfUnseenWrites follows a stage without a change. A read may have written a file whose path is unknown, so the
// steps that use such a file are compared with a new build. It only warns, since a step may also have a value from a
// server that Build asks. Paused may be nil.
func (c *comparison) warnOfUnseenWrites(ctx context.Context, unreported []converge.LocalChange, paused *sideBuild) {
	if len(unreported) == 0 || c.hasUnseenWrite {
		return
	}
	outline := program.OutlineOf(c.last.Context())
	mustStayLatest := paused == nil && outline.Hides() // see [builder.pauseAhead]
	if mustStayLatest || outline.Overwrites() {
		return
	}
	running := c.fileUsersAfter(unreported, c.runningList())
	if len(running.later) == 0 {
		return
	}
	c.collected.Watch(outline.Recipes)
	defer c.collected.Revert()
	renewed, err := c.sideBuild()
	if err != nil {
		return
	}
	c.conceal(renewed)
	listOf := func(b *sideBuild) stepList { return c.fileUsersAfter(unreported, c.listOf(b)) }
	stale := c.changedIn(ctx, running, listOf(renewed), c.early.withheld, listOf)
	c.hasUnseenWrite = len(stale) > 0
	if c.hasUnseenWrite {
		c.run.events.Warn(warning.LocalFile.Labelf("%s may be out of date: it uses a local file, and differs in a new Build, although stage %s reports no change; "+
			"if a read or a lookup makes that file, use a task that reports a change", stale.Step(), c.done[c.at].Name))
	}
}

// fileUsersAfter reduces the later steps to those whose source shows a file that may have changed. That includes the
// ones that follow some changes within the stage.
func (c *comparison) fileUsersAfter(changes []converge.LocalChange, l stepList) stepList {
	inStage := slices.DeleteFunc(slices.Clone(l.all), func(s stepid.Step) bool { return s.Stage != c.done[c.at].Name })
	unchanged := c.late.files.Unchanged()
	l.later = slices.DeleteFunc(slices.Concat(c.used(c.after(changes, inStage)), l.later), func(s stepid.Step) bool {
		return s.FileUse.InSourceWithout == nil || !s.FileUse.InSourceWithout(unchanged).ShowsRead()
	})
	return l
}
