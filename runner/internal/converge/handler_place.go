package converge

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// A handler may have several places, at flushes and in stages, but only one marker. If an earlier run has left that
// pending, the first place completes it, since the service may be down and the tasks that follow may need it.
//
// Invariant: a place before the marker's cause leaves it pending if the handler would otherwise skip its rolling
// update, or come before a correction or other pending work. Unless that update has yet to begin on the host, or that
// work is a handler's script, no task between the place and the cause may have other work, since it might need the
// service. See handler_again.go for a place that cannot wait.

// waitsForCause reports whether the item is such a place.
func (it *item) waitsForCause() bool {
	m := it.marker()
	if m == nil || it.silent() || it.dynamic || it.independent || it.step.Caller.InHrun() {
		return false
	}
	left := it.leftBehind()
	if left == nil || it.host.markers.pending[m.Name] {
		return false
	}
	if it.precedesCause == nil {
		it.precedesCause = new(it.hasBetterPlace(left.Origin))
	}
	return *it.precedesCause && (!it.precedesUndrain || it.cannotRunEarly())
}

// hasBetterPlace goes by the last observations, so a check and an apply agree only if it is called once.
func (it *item) hasBetterPlace(origin program.Origin) bool {
	all, name := it.host.workInOrder(), it.marker().Name
	own := slices.Index(all, it)
	if own < 0 {
		return false
	}
	if origin.Rolling && !it.rolls && it.host.hasUpdateAhead(all, own, name, origin) {
		return true
	}
	cause := causeAmong(all, name, origin)
	later := placeAfter(all, cause, name)
	if cause <= own || later < 0 {
		return false
	}
	if it.mustWaitForWork(all[:own]) {
		return true
	}
	place := all[later]
	if it.rolls && !place.rolls {
		return false
	}
	if place.awaitsItsTurn() {
		return true
	}
	isUrgent := func(other *item) bool { return (other.notifies(name) || other.silent()) && other.differsNow() }
	mayNeedService := func(other *item) bool { return !other.isIdle() && !isUrgent(other) }
	if slices.ContainsFunc(all[own:cause], mayNeedService) {
		return false
	}
	return place.rolls && !it.rolls || slices.ContainsFunc(all[own:later], isUrgent) || it.keepsMarker()
}

// causeAmong returns the index of the task that has left a handler pending, or -1.
func causeAmong(all []*item, handler string, origin program.Origin) int {
	i := slices.IndexFunc(all, func(it *item) bool { return it.notifies(handler) && it.originTitle() == origin.Task })
	if i < 0 { // its title may hold a version
		i = slices.IndexFunc(all, func(it *item) bool { return it.notifies(handler) && it.originSource() == origin.Source })
	}
	return i
}

// onlySharesLine reports whether a result of [causeAmong] has another title and stage than the origin, as
// when several stages call one function. The name of a stage may hold a version, which does not count.
func (it *item) onlySharesLine(origin program.Origin) bool {
	words := func(stage string) []string {
		return slices.DeleteFunc(strings.Fields(stage), versionLike().MatchString)
	}
	isSameStage := origin.Stage == "" || slices.Equal(words(it.host.handlers.hide(it.stage)), words(origin.Stage))
	return !isSameStage && it.originTitle() != origin.Task
}

var versionLike = lazyregexp.New(`^(v?\d|[0-9a-f]{7,}$)`)

// placeAfter returns the index of the handler's first place after its cause, or -1.
func placeAfter(all []*item, cause int, handler string) int {
	for i := cause; cause >= 0 && i < len(all); i++ {
		if all[i].isPlaceOf(handler) && !all[i].lazy && !all[i].dynamic {
			return i
		}
	}
	return -1
}

// isPlaceOf is like [item.handles], but also knows the flow of a handler in YAML.
func (it *item) isPlaceOf(handler string) bool {
	m := it.placeMarker()
	return m != nil && m.Name == handler
}

func (it *item) placeMarker() *program.Marker {
	if c := it.call(); c != nil {
		if m, isHandler := c.StandIn.(program.Marker); isHandler {
			return &m
		}
	}
	return it.marker()
}

// hasUpdateAhead reports whether a later place of the handler is a rolling update that has yet to begin on the
// host. If the play still waits for a result, that place may be missing along with the cause.
func (h *Host) hasUpdateAhead(all []*item, position int, name string, origin program.Origin) bool {
	later := all[position:]
	i := slices.IndexFunc(later, func(other *item) bool { return other.rolls && other.handles(name) })
	if i >= 0 {
		return later[i].awaitsItsTurn()
	}
	cause := causeAmong(all, name, origin)
	lacksCause := cause < 0 || all[cause].onlySharesLine(origin)
	isUpdate := func(r program.Record) bool { return strings.HasPrefix(r.Name, program.UpdatePrefix) }
	return h.fleet.keepsResults && lacksCause && !slices.ContainsFunc(byName(h.handlers.found), isUpdate)
}

// precedesUpdateOf reports whether a flush in the flow has to leave a pending handler to its rolling update.
func (d *driver) precedesUpdateOf(m program.Marker) bool {
	h := d.host
	origin := h.handlers.origins[m.Name]
	if !origin.Rolling || d.flow.rolls {
		return false
	}
	all := h.workInOrder()
	return h.hasUpdateAhead(all, d.flow.positionIn(all), m.Name, origin)
}

// rollsHandler reports whether a stage runs a handler in a rolling update.
func (h *Host) rollsHandler(stage, handler string) bool {
	return slices.ContainsFunc(h.parts, func(p *Part) bool {
		return p.Stage == stage && p.steps.Batches != nil && slices.ContainsFunc(p.work, func(it *item) bool { return it.handles(handler) })
	})
}

// workInOrder returns the work of all stages.
func (h *Host) workInOrder() (all []*item) {
	for _, p := range h.parts {
		if !p.withdrawn {
			all = append(all, descendants(p.work)...)
		}
	}
	return all
}

// awaitsItsTurn reports whether the handler is in a rolling update that no run is known to have begun on its host.
func (it *item) awaitsItsTurn() bool {
	i := slices.IndexFunc(it.notify, program.Marker.IsUpdate)
	if i < 0 { // an update without other steps leaves no marker
		return it.rolls
	}
	_, hasBegun := it.host.handlers.found[it.notify[i].Name]
	return !hasBegun
}

// differsNow ignores the forecast and work that always runs. For a task with a condition, ask its marker.
func (it *item) differsNow() bool {
	if it.when != nil || !it.probesHere() || !it.probed() {
		return false
	}
	p := it.planFrom(it.seen.Stdout)
	return p.changes() && !p.change.Always
}

// isIdle reports whether the item is known to have no work of its own.
func (it *item) isIdle() bool {
	switch {
	case it.step.Kind == program.Try, it.step.Kind == program.Barrier, it.frames():
		return true
	case it.marker() != nil, it.when != nil, it.cleansUp && it.lazy:
		return true
	}
	return it.probesHere() && it.probed() && it.planFrom(it.seen.Stdout).inSync()
}

// hasPostponed reports whether the handler's latest place has left it pending. A flow must do the same then.
func (h *Host) hasPostponed(handler string) bool {
	it := h.latestPlace(handler)
	return it != nil && (it.waitsForCause() || it.keepsMarker() && it.result.Err == nil)
}

// latestPlace returns nil if no place of the handler has a result yet.
func (h *Host) latestPlace(handler string) *item {
	for _, it := range slices.Backward(h.items) {
		if it.reported && it.handles(handler) {
			return it
		}
	}
	return nil
}

// warnOfPostponed follows the failure of a task, which may have needed such a handler.
func (h *Host) warnOfPostponed() {
	for _, r := range byName(h.handlers.unclaimed) {
		if h.hasPostponed(r.Name) {
			h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: handler %s is pending from an earlier run, and waits until after %s; "+
				"if the failed task needs its service, start that by hand", h.Name, r.Name, r.Origin.Task))
		}
	}
}

// warnOfMissedUpdates follows a run whose play has never got the rolling update that a handler has waited for.
func (h *Host) warnOfMissedUpdates() {
	for _, r := range byName(h.handlers.unclaimed) {
		if r.Origin.Rolling && !h.Failed() && !h.fleet.cfg.Check && h.hasPostponed(r.Name) {
			h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: handler %s stays pending, since this run has not reached its rolling update; "+
				"if a result has left that stage out, make the recipe add it in every run", h.Name, r.Name))
		}
	}
}

func reboots(m program.Marker) bool {
	_, is := m.Action.(tasks.Rebooter)
	return is
}

func (it *item) handles(handler string) bool {
	return it.marker() != nil && it.marker().Name == handler
}

func (it *item) notifies(handler string) bool {
	return slices.ContainsFunc(it.notify, func(m program.Marker) bool { return m.Name == handler })
}

// originTitle returns the item's title as a marker has it.
func (it *item) originTitle() string {
	return it.host.handlers.hide(report.Event{Task: it.step.Title, Type: it.eventType()}.Title())
}

// originSource is like originTitle, for its line.
func (it *item) originSource() string { return reporttext.Source(it.step.Caller.String()) }
