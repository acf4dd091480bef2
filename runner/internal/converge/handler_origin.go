package converge

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact"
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
	return it.host.handlers.toWrite(markers)
}

// noteNotified accounts for the item's change: its handlers now run for this run's sake.
func (it *item) noteNotified() {
	for _, m := range it.notify {
		it.owner.handlers.setNotified(m, true)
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
	if m == nil || m.IsUpdate() || h.handlers.notified[m.File()] || h.recovered() {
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
