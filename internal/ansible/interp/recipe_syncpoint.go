package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

// Under the linear strategy, hosts wait for each other by their positions. The IDs of a Go recipe's steps
// cannot serve as those, since its conditions and loops give each host its own: after a task that only the
// primary has, the same line of the recipe is step 3 there, and step 2 on the others.
//
// So the tasks of all hosts are merged into one order, by their lines in the recipe, and hosts wait by
// their rank in that.

// syncPoint is a task that the hosts of a stage do together: the nth use of one line of the recipe.
type syncPoint struct {
	syncPointKey
	rank int // counts from 1
}

// syncPointKey is the same on all hosts that have a task.
type syncPointKey struct {
	stage stageKey
	place value.Place // in the recipe
	sum   string      // of the task's YAML
	time  int         // counts the host's uses of that line, from 1
}

// stageKey gives a stage new sync points once its work is in another order.
type stageKey struct {
	index     int
	reordered bool
}

// syncOrder merges the orders in which hosts have their tasks. Each host's is kept, unless it contradicts
// an earlier one's.
type syncOrder struct {
	order map[stageKey][]*syncPoint
	byKey map[syncPointKey]*syncPoint
}

// take returns the sync point of a host's next task, given that of its last one, which may be nil.
func (all *syncOrder) take(key syncPointKey, last *syncPoint) *syncPoint {
	if t := all.byKey[key]; t != nil {
		return t
	}
	if all.byKey == nil {
		all.order = map[stageKey][]*syncPoint{}
		all.byKey = map[syncPointKey]*syncPoint{}
	}
	t := &syncPoint{syncPointKey: key}
	order := all.order[key.stage]
	at := 0
	if last != nil {
		at = last.rank
	}
	// The task comes after what other hosts do in an earlier branch of the same condition.
	inEarlierBranch := func(other *syncPoint) bool {
		isAbove := other.place.File == key.place.File && other.place.Line < key.place.Line
		followsLast := last == nil || last.place.File != key.place.File || last.place.Line < other.place.Line
		return isAbove && followsLast && other.time == key.time
	}
	for at < len(order) && inEarlierBranch(order[at]) {
		at++
	}
	order = slices.Insert(order, at, t)
	for i := at; i < len(order); i++ {
		order[i].rank = i + 1
	}
	all.order[key.stage] = order
	all.byKey[key] = t
	return t
}

// placeOf returns a position that can be compared with those of other hosts.
func (w *walker) placeOf(sc *scope) []int {
	at := sc.sharedPosition()
	if w.inRecipe == nil {
		return at
	}
	return slices.Concat(w.inRecipe.place, at[min(len(w.inRecipe.position), len(at)):])
}
