package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

// Under the linear strategy, hosts wait for each other by their positions. The IDs of a Go recipe's
// steps cannot serve as those, since its conditions and loops give each host its own.

// rendezvous is a task that the hosts of a stage do together: the nth use of one line of the recipe.
type rendezvous struct {
	rendezvousKey
	rank int // counts from 1
}

type rendezvousKey struct {
	stage int
	place value.Place
	sum   string
	time  int
}

// itinerary merges the orders in which hosts have their tasks. Each host's is kept, unless it contradicts
// an earlier one's.
type itinerary struct {
	order map[int][]*rendezvous // by stage
	byKey map[rendezvousKey]*rendezvous
}

// take returns a host's rendezvous after its last one, which may be nil.
func (all *itinerary) take(key rendezvousKey, last *rendezvous) *rendezvous {
	if t := all.byKey[key]; t != nil {
		return t
	}
	if all.byKey == nil {
		all.order, all.byKey = map[int][]*rendezvous{}, map[rendezvousKey]*rendezvous{}
	}
	t, order, at := &rendezvous{rendezvousKey: key}, all.order[key.stage], 0
	if last != nil {
		at = last.rank
	}
	// It follows what other hosts do in an earlier branch of the same condition.
	for at < len(order) && order[at].place.File == key.place.File && order[at].place.Line < key.place.Line && order[at].time == key.time &&
		(last == nil || last.place.File != key.place.File || last.place.Line < order[at].place.Line) {
		at++
	}
	order = slices.Insert(order, at, t)
	for i := at; i < len(order); i++ {
		order[i].rank = i + 1
	}
	all.order[key.stage], all.byKey[key] = order, t
	return t
}

// placeOf returns a position that can be compared with those of other hosts.
func (w *walker) placeOf(sc *scope) []int {
	if w.in == nil {
		return sc.position
	}
	return slices.Concat(w.in.place, sc.position[min(len(w.in.position), len(sc.position)):])
}
