package engine

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/readcount"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// A build that reads no file cannot hold an old one. The run then needs no tests that may disturb the program.

// readingBuilds is how many builds in a row may have read a file. One is not enough, since it may only
// have filled a cache, or overlapped with a read of the runtime.
type readingBuilds int

func (n readingBuilds) undecided() bool { return n == 1 }
func (n readingBuilds) confirmed() bool { return n > 1 }

func (n *readingBuilds) observe(build func()) {
	*n++
	read := readcount.MayRead(build)
	if !read {
		*n = 0
	}
}

// readsFiles reports whether the running build or a new one may read a file. [builder.endComparison] must follow.
func (b *builder) readsFiles() bool {
	if !b.late.reads && b.reading.undecided() {
		_, _ = b.buildToCompare(b.facts) // only its reads matter
	}
	return b.knownToRead()
}

// knownToRead is like readsFiles, but makes no build.
func (b *builder) knownToRead() bool { return b.late.reads || b.reading.confirmed() }

// mayCollect reports whether a play has a function of After that is only tested if the build reads files.
func mayCollect(play *recipes.Play) bool {
	for stage := range play.Stages {
		all := program.OutlineOf(play.Context()).AfterFuncs(stage)
		if slices.ContainsFunc(all, func(fn *program.AfterFunc) bool { return mayAddUp(fn) && !sourceOf(fn).Idle }) {
			return true
		}
	}
	return false
}
