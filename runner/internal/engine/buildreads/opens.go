package buildreads

import (
	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/openwatch"
)

// opens is what one build has done.
type opens struct {
	byStack counts[stack] // nil if the build could not be traced
	byPath  counts[string]
	watch   *openwatch.Watch
	calls   []fileaccess.Call // set only for [Finder.ObserveInputs]
	access  fileaccess.Kind   // see [Finder.Access]
}

// exceeds reports whether the build has opened more than another, and so may have filled a cache.
func (o *opens) exceeds(other *opens) bool {
	if o.byStack == nil {
		return len(o.byPath.without(other.byPath)) > 0
	}
	return o.byStack.without(other.byStack).total(stack.isUsers) > 0
}

type counts[K comparable] map[K]count

type count struct {
	n            int
	stagesBefore int // how many the build had added before the first open
}

func (c counts[K]) add(key K, stagesBefore int) {
	sum, seen := c[key]
	if !seen {
		sum.stagesBefore = stagesBefore
	}
	sum.n++
	c[key] = sum
}

// without subtracts other counts, and keeps the positive results.
func (c counts[K]) without(others counts[K]) counts[K] {
	more := counts[K]{}
	for key, own := range c {
		own.n -= others[key].n
		if own.n > 0 {
			more[key] = own
		}
	}
	return more
}

func (c counts[K]) total(included func(K) bool) (sum int) {
	for key, own := range c {
		if included(key) {
			sum += own.n
		}
	}
	return sum
}
