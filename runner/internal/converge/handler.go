package converge

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// handlerScripts returns the scripts of a host's first round trip. The first one lists
// its pending handlers. In check mode, one follows for each of the returned handlers,
// and tests whether the host could run it.
func handlerScripts(h *Host) (scripts []session.Script, checked []*item) {
	timeout := h.fleet.cfg.TaskTimeout
	scripts = []session.Script{{Purpose: session.Listing, Body: program.ListRecords, Timeout: timeout}}
	for _, it := range h.items {
		if m := it.marker(); m != nil && h.fleet.cfg.Check {
			if r, ok := m.Action.(tasks.Refuser); ok {
				scripts = append(scripts, session.Script{Body: r.Fits(), Timeout: timeout})
				checked = append(checked, it)
			}
		}
	}
	return scripts, checked
}

// Markers returns the markers of all stages that were added to the host.
func (h *Host) Markers() (all []program.Marker) {
	for _, it := range h.items {
		if m := it.marker(); m != nil {
			all = append(all, *m)
		}
	}
	return all
}

// matchMarkers fits conditions to the markers that earlier runs have left: each inherits those of its task
// under other names, and avoids that of another step. It reports whether any has to be probed again.
func (h *Host) matchMarkers(items ...*item) (changed bool) {
	if len(h.handlers.unclaimed) == 0 {
		return false
	}
	for _, it := range items {
		for i, m := range it.notify {
			it.notify[i], _ = h.handlers.avoidOthers(m)
		}
		if !it.silent() || len(program.Inherited(*it.marker())) > 0 {
			continue
		}
		m, avoids := h.handlers.avoidOthers(*it.marker())
		m, inherits := h.handlers.inherit(m)
		if !avoids && !inherits {
			continue
		}
		it.step = new(*it.step)
		it.step.Marker = &m
		it.step.Task = m
		it.task = m
		it.revision++
		h.order = nil
		h.seen.drop(it)
		changed = true
	}
	return changed
}

// matchAllMarkers calls [Host.matchMarkers] for the work so far.
func (h *Host) matchAllMarkers() (changed bool) {
	if len(h.handlers.unclaimed) == 0 {
		return false
	}
	return h.matchMarkers(h.itemsAndFlows()...)
}

// itemsAndFlows returns the host's items and its flows, which are not listed. Some items come twice.
func (h *Host) itemsAndFlows() []*item {
	items := slices.Clone(h.items)
	for _, p := range h.parts {
		items = append(items, descendants(p.work)...)
	}
	return items
}

// markersToWrite returns the markers that the item's change writes.
func (it *item) markersToWrite() []program.Marker {
	it.host.handlers.copied.noteWrite(it.host.inventory)
	return it.host.handlers.toWrite(it.markersWithOrigins())
}

func (it *item) markersWithOrigins() []program.Marker {
	it.noteFollowers()
	markers := slices.Clone(it.notify)
	for i, m := range markers {
		if m.Origin.Task == "" {
			markers[i].Origin = it.originOf(m)
		}
	}
	return markers
}

// recordsToWrite is like [item.markersToWrite], for a call whose steps may not have written them.
func (it *item) recordsToWrite() []program.Record {
	it.noteFollowers()
	return recordsOf(it.notify)
}

// originOf returns the origin of a marker that the item's change writes.
func (it *item) originOf(m program.Marker) program.Origin {
	return program.Origin{
		Task:    it.originTitle(),
		Source:  it.step.Caller.String(),
		Stage:   it.host.handlers.hide(it.stage),
		Rolling: it.owner.rollsHandler(it.stage, m.Name),
	}
}

// noteNotified accounts for the item's change: its handlers now run for this run's sake, unless it only renews them.
func (it *item) noteNotified() {
	for _, m := range it.notify {
		switch {
		case it.leavesToUpdate(m):
			it.owner.leaveToUpdate(m)
		case slices.Contains(it.renews, m.Name):
			it.owner.handlers.noteRenewed(m)
		default:
			it.owner.handlers.setNotified(m, true)
		}
	}
}

// trackFailedNotifier warns of work that is only due because of a failed script. No probe tells whether that
// has changed the host, so its markers stay, although its result is not a change.
func (p plan) trackFailedNotifier(r report.Result) {
	it := p.item
	handlers := &it.owner.handlers
	if (r == report.Failed || r == report.Rescued) && p.change.Always && it.mayHaveRun {
		for _, m := range it.notify {
			set(&handlers.failedBy, m.File(), cmp.Or(it.ofFlow, it.step).Mention())
		}
	}
	m := it.marker()
	if r != report.Changed || m == nil || m.IsUpdate() {
		return
	}
	script := handlers.failedBy[m.File()]
	delete(handlers.failedBy, m.File())
	if script == "" || handlers.notified[m.File()] || it.leftBehind() != nil && !it.owner.recovered() {
		return
	}
	work := m.String()
	if m.IsCondition() {
		work = "the " + m.Name
	}
	it.host.events.WarnOf(it.owner.Name, warning.FailedNotifier.Labelf("%s has failed, but counts as a change for %s; for work that needs its success, use After", script, work))
}

// leftBehind returns the record that makes a handler or a conditional task of a recipe due, unless
// a change of this run has notified it too. After a takeover, it may also be one that the lost worker has written.
func (it *item) leftBehind() *program.Record {
	m := it.marker()
	h := it.owner
	if it.when != nil {
		m = it.when.marker()
	}
	if m == nil || m.IsUpdate() || h.handlers.notified[m.File()] && !h.handlers.renewed[m.File()] {
		return nil
	}
	for _, file := range append(program.Inherited(*m), m.File()) {
		if r, ok := h.handlers.unclaimed[file]; ok {
			return &r
		}
	}
	return nil
}

func dropCommand(hosts []string, m program.Marker, become bool) string {
	command := "hrun handlers " + sh.Quote(strings.Join(hosts, ","))
	if become {
		command += " -b"
	}
	return command + " --drop " + sh.Quote(m.Label())
}
