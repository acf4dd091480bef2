package converge

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
)

// The origin of a marker only names its first cause, which is not enough for handler_renewal.go. So the marker of a
// task with IfChanged, or of a handler's script, also lists the handlers that have to follow that work.

// These extend a note of [handlerid.Then], which has the version. Earlier releases ignore such a line.
const (
	inUpdateSuffix = " rolling" // the stage of the cause runs the handler in a rolling update
	afterSuffix    = " after "  // in a copy, which stands for several markers; the file of the work's marker follows
)

// followers are those of one marker.
type followers struct {
	found []string // the notes that earlier runs have left, even once the marker is gone

	notes []string // to write; they add up until the work is done, as each cause rewrites the marker
	cause *item    // the latest; nil if only earlier runs have had one
}

// withFound takes a line of a marker that an earlier run has left.
func (f followers) withFound(line string) followers {
	if handlerid.IsThen(line) && !slices.Contains(f.found, line) {
		f.found = append(f.found, line)
		f.notes = append(f.notes, line)
	}
	return f
}

func (f *followers) add(note string) {
	if !slices.Contains(f.notes, note) {
		f.notes = append(f.notes, note)
	}
}

// follows reports whether an earlier run has noted that a handler has to follow some pending work.
func (p *pendingHandlers) follows(work string, m program.Marker) bool {
	return slices.Contains(p.followers[work].found, handlerid.Then(m))
}

// followsInUpdate is like follows, for a handler that has to run in a rolling update.
func (p *pendingHandlers) followsInUpdate(work string, m program.Marker) bool {
	return slices.Contains(p.followers[work].found, handlerid.Then(m)+inUpdateSuffix)
}

// keepFollowers adds the followers of the pending work to the copies that a namesake sets aside.
func (p *pendingHandlers) keepFollowers(copies []program.Record) {
	for _, work := range byName(p.found) {
		if _, isCopy := handlerid.Original(work); isCopy {
			continue
		}
		for _, note := range p.followers[work.Name].found {
			note += afterSuffix + work.Marker().File()
			for i, c := range copies {
				if !slices.Contains(c.Notes, note) {
					copies[i].Notes = append(slices.Clip(c.Notes), note)
				}
			}
		}
	}
}

// restoreFollowers is the reverse of [pendingHandlers.keepFollowers].
func restoreFollowers(restored, copies []program.Record) {
	for i, work := range restored {
		for _, c := range copies {
			for _, line := range c.Notes {
				note, isOfWork := strings.CutSuffix(line, afterSuffix+work.Marker().File())
				if isOfWork && handlerid.IsThen(note) {
					restored[i].Notes = append(restored[i].Notes, note)
				}
			}
		}
	}
}

// noteFollowers precedes the writing of the item's markers.
func (it *item) noteFollowers() {
	p := &it.host.handlers
	markers := slices.DeleteFunc(slices.Clone(it.notify), func(m program.Marker) bool { return m.Action == nil || m.IsUpdate() })
	for _, work := range markers {
		f := p.followers[work.Name]
		mayHaveNotes := len(markers) > 1 || len(f.notes) > 0
		if !mayHaveNotes || !work.IsCondition() && !isScript(work) {
			continue
		}
		order := it.host.indexedWork()
		position := order.positionOf(it)
		if f.isDoneBefore(order, position, work.Name) {
			f.notes = nil
		}
		for _, m := range markers {
			if m.Name == work.Name || m.IsCondition() || !order.reachesFirst(position, work, m) {
				continue
			}
			f.add(handlerid.Then(m))
			if it.host.rollsHandler(it.stage, m.Name) {
				f.add(handlerid.Then(m) + inUpdateSuffix)
			}
		}
		f.cause = it
		set(&p.followers, work.Name, f)
	}
}

// isDoneBefore reports whether a place between the latest cause and a position removes the work's marker.
func (f followers) isDoneBefore(order *workOrder, position int, work string) bool {
	cause := -1
	if f.cause != nil {
		cause = order.positionOf(f.cause)
	}
	return slices.ContainsFunc(order.places[work], func(i int) bool { return cause < i && i < position && order.all[i].removesMarkerOf(work) })
}

// workOrder indexes [Host.workInOrder], so that each of thousands of causes need not search it.
type workOrder struct {
	all       []*item
	positions map[*item]int
	flows     map[*program.Step]int
	places    map[string][]int // by the name of a marker, in ascending order
}

// indexedWork keeps its result until steps are added, withdrawn or given another marker.
func (h *Host) indexedWork() *workOrder {
	if h.order != nil {
		return h.order
	}
	order := &workOrder{all: h.workInOrder()}
	for i, it := range order.all {
		set(&order.positions, it, i)
		if it.step.Kind == program.Stream {
			set(&order.flows, it.step, i)
		}
		if m := it.placeMarker(); m != nil {
			set(&order.places, m.Name, append(order.places[m.Name], i))
		}
	}
	h.order = order
	return order
}

// positionOf is like [item.positionIn].
func (o *workOrder) positionOf(it *item) int {
	if it.ofFlow != nil {
		return o.flows[it.ofFlow]
	}
	return o.positions[it]
}

// reachesFirst reports whether the work from a position on has a place of one marker before any of another.
func (o *workOrder) reachesFirst(position int, first, second program.Marker) bool {
	places := o.places[first.Name]
	next, _ := slices.BinarySearch(places, position)
	if next == len(places) {
		return false
	}
	return !slices.ContainsFunc(o.places[second.Name], func(i int) bool { return position <= i && i < places[next] && !o.all[i].lazy })
}
