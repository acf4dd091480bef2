package engine

import (
	"context"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/readcount"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// Without a recipe's source, only the system can tell whether its build reads files.

// enoughReadingBuilds must come in a row, since one may only fill a cache, or overlap with a read of the runtime.
const enoughReadingBuilds = 6

// countReads runs a build. The files of its uploads do not count, since an upload tests its own file.
func (b *builder) countReads(known recipes.Facts) (play *recipes.Play, err error) {
	b.readingBuilds++
	started := time.Now()
	read := readcount.MayReadMore(func() int64 {
		play, err = b.plainBuild(known)
		if err != nil {
			return 0
		}
		return bytesOfUploads(play, started)
	})
	if b.access.lists() {
		b.readingBuilds = enoughReadingBuilds
	} else if !read {
		b.readingBuilds = 0
	}
	return play, err
}

// bytesOfUploads returns how much file.Local has read for the uploads of a play since some time.
func bytesOfUploads(play *recipes.Play, since time.Time) (total int64) {
	counted := map[time.Time]bool{} // hosts may share a read
	for _, s := range play.Stages {
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				upload, is := w.Task.(file.Upload)
				if !is {
					continue
				}
				if at := localuse.ReadAt(w.Task); at.After(since) && !counted[at] {
					counted[at] = true
					total += int64(len(upload.Source.Text)) + upload.Source.File.Size
				}
			}
		}
	}
	return total
}

// probeForReads reports whether the play reads files, and may call [builder.buildToCompare] to find out.
func (b *builder) probeForReads() bool {
	for b.readingBuilds > 0 && b.readingBuilds < enoughReadingBuilds {
		_, _ = b.buildToCompare(b.facts) // only its reads matter
	}
	return b.readingBuilds > 0
}

// confirmReads calls probeForReads before a play runs, since a later build may skip the reads. It undoes what
// the extra builds have collected. A play with late functions must be the latest build, so it builds that again.
func (b *builder) confirmReads(ctx context.Context, play *recipes.Play) (toRun *recipes.Play, reads bool, err error) {
	if b.readingBuilds == 0 || b.readingBuilds >= enoughReadingBuilds || !b.dependsOnReads(play) {
		return play, b.readingBuilds > 0, nil
	}
	b.collected.Keep()
	reads = b.probeForReads()
	b.collected.Revert()
	if program.OutlineOf(play.Context()).Hides() {
		play, err = b.play(ctx)
	}
	return play, reads, err
}

// dependsOnReads reports whether a step after a local stage has a value from code that may read a file.
func (b *builder) dependsOnReads(play *recipes.Play) bool {
	if !b.pauses(play) {
		return false
	}
	for at := b.nextLocalStage(play) + 1; at < len(play.Stages); at++ {
		if inGo(play.Stages[at]) && slices.ContainsFunc(stepsOf(play, at), mayHideRead) {
			return true
		}
	}
	return false
}

// recordBuild returns the system calls of a build. It reports false if the build or the trace has failed.
func (b *builder) recordBuild() (calls []fileaccess.Call, known bool) {
	recording := b.access.observer.Record()
	if recording == nil {
		return nil, false
	}
	var buildErr, traceErr error
	b.guarded(func() {
		defer func() { calls, traceErr = recording.Stop() }()
		recording.Mark(0)
		_, buildErr = b.plainBuild(b.facts)
	})
	return calls, buildErr == nil && traceErr == nil
}

func mayHideRead(s stepid.Step) bool { return s.FileUse.InSource.MayHideRead() }
