package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
)

// The origin of a marker only names its first cause, which is not enough for handler_renewal.go. So the marker of a
// task with IfChanged, or of a handler's script, also lists the handlers that have to follow that work.

// followers are those of one marker.
type followers struct {
	found []string // the notes that earlier runs have left, even once the marker is gone

	notes []string // to write; they add up until the work is done, as each cause rewrites the marker
	cause *item    // the latest; nil if only earlier runs have had one
}

// withFound takes a line of a marker that an earlier run has left.
func (f followers) withFound(line string) followers {
	if handlerid.IsThen(line) {
		f.found = append(f.found, line)
		f.notes = append(f.notes, line)
	}
	return f
}

// follows reports whether an earlier run has noted that a handler has to follow some pending work.
func (p *pendingHandlers) follows(work string, m program.Marker) bool {
	return slices.Contains(p.followers[work].found, handlerid.Then(m))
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
		all := it.host.workInOrder()
		position := it.positionIn(all)
		if f.isDoneBefore(all[:position], work.Name) {
			f.notes = nil
		}
		for _, m := range markers {
			note := handlerid.Then(m)
			if m.Name != work.Name && !m.IsCondition() && !slices.Contains(f.notes, note) && reachesFirst(all[position:], work, m) {
				f.notes = append(f.notes, note)
			}
		}
		f.cause = it
		set(&p.followers, work.Name, f)
	}
}

// isDoneBefore reports whether one of the items after the latest cause removes the work's marker.
func (f followers) isDoneBefore(items []*item, work string) bool {
	for _, it := range slices.Backward(items) {
		if f.cause != nil && f.cause.isPartOf(it) {
			break
		}
		if it.removesMarkerOf(work) {
			return true
		}
	}
	return false
}

// reachesFirst reports whether the items have a place of one marker before any of another.
func reachesFirst(items []*item, first, second program.Marker) bool {
	for _, it := range items {
		if it.isPlaceOf(first.Name) {
			return true
		}
		if it.isPlaceOf(second.Name) && !it.lazy {
			break
		}
	}
	return false
}
