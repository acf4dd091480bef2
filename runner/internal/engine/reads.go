package engine

import "github.com/hrun-dev/hrun/internal/localos/readcount"

// Without a recipe's source, only the system can tell whether its build reads files.

// enoughReadingBuilds must come in a row, since one may only fill a cache, or overlap with a read of the runtime.
const enoughReadingBuilds = 3

// countReads runs a build.
func (b *builder) countReads(build func()) {
	b.readingBuilds++
	read := readcount.MayRead(build)
	if !read {
		b.readingBuilds = 0
	}
}

// probeForReads reports whether the play reads files, and may build it to find out. [builder.endComparison] must follow.
func (b *builder) probeForReads() bool {
	for b.readingBuilds > 0 && b.readingBuilds < enoughReadingBuilds {
		_, _ = b.buildToCompare(b.facts) // only its reads matter
	}
	return b.readingBuilds > 0
}
