package converge

import (
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/describe"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// markersToWrite returns the markers that the item's change writes.
func (it *item) markersToWrite() []program.Marker {
	markers := slices.Clone(it.notify)
	for i := range markers {
		if o := &markers[i].Origin; o.Task == "" {
			o.Task = redact.Message(it.host.events.Mask.Text(report.Event{Task: it.step.Title, Type: it.eventType()}.Title()))
			o.Source = it.step.Caller.String()
		}
	}
	return it.host.toWrite(markers)
}

// toWrite returns markers that have the time, and keep the notes of earlier runs.
func (h *Host) toWrite(markers []program.Marker) []program.Marker {
	markers = slices.Clone(markers)
	for i, m := range markers {
		m.Origin = program.Origin{
			Time: time.Now().UTC().Truncate(time.Second), Task: h.events.Mask.Text(m.Origin.Task), Source: describe.Source(m.Origin.Source),
		}
		markers[i] = program.WithNotes(m, h.unclaimed[m.File()].Notes)
	}
	return markers
}

// noteNotified accounts for the item's change: its handlers now run for this run's sake.
func (it *item) noteNotified() {
	for _, m := range it.notify {
		set(&it.owner.notified, m.File(), true)
	}
}

// leftBehind returns the record that makes a handler or a conditional task of a recipe due, unless
// this run has notified it too.
func (it *item) leftBehind() *program.Record {
	m := it.marker()
	h := it.owner
	if it.when != nil {
		m = it.when.marker()
	}
	if m == nil || m.IsUpdate() || h.notified[m.File()] || h.recovered() {
		return nil
	}
	if r, ok := h.unclaimed[m.File()]; ok {
		return &r
	}
	return nil
}

// labelLeftover says in an event that its task is done for the record of an earlier run, which may be nil.
func (h *Host) labelLeftover(e *report.Event, r *program.Record) {
	if r == nil {
		return
	}
	e.Leftover = &report.Leftover{Since: r.Origin.Time, Task: r.Origin.Task, Source: r.Origin.Source}
	if e.Result == report.Failed {
		e.Hint = strings.TrimPrefix(e.Hint+"\nit stays pending until it succeeds; to drop it, "+h.howToDrop(*r), "\n")
	}
}

// howToDrop tells the run's audience how to get rid of a record.
func (h *Host) howToDrop(r program.Record) string {
	m := program.Marker{Name: r.Name}
	become := slices.ContainsFunc(h.pendingIn[m.File()], func(in inventory.Host) bool { return in.Connection.Become.Enabled })
	return h.events.Audience.Setting("run: "+dropCommand([]string{h.Name}, m, become), "remove "+r.Path)
}

func dropCommand(hosts []string, m program.Marker, become bool) string {
	command := "hrun handlers " + sh.Quote(strings.Join(hosts, ","))
	if become {
		command += " -b"
	}
	return command + " --drop " + sh.Quote(m.Label())
}
