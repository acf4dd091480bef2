package converge

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type thing struct{}

func (thing) String() string                    { return "thing" }
func (thing) Probe() sh.Script                  { return "" }
func (thing) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// Work without a result has failed, whatever the reason.
func TestWorkWithoutOutcomeHasFailed(t *testing.T) {
	t.Parallel()
	fleet := NewFleet(Config{Open: func(inventory.Host) Session { return nil }, Events: &event.Emitter{}, Forks: 1})
	h := fleet.Host(inventory.Host{Name: "a"})
	p := h.Add("s", 0, program.Part{Work: []*program.Step{{Task: thing{}}, {Task: thing{}}, {Task: thing{}}}}, false)
	p.work[0].report(report.OK, nil)
	p.RequireResults()
	if !h.Failed() {
		t.Error("the audit passed")
	}
	p.Skip()
	if err := errors.Join(h.Outcome.Errors()...); !errors.Is(err, errNoResult) {
		t.Errorf("got error %v", err)
	}
	if got, want := h.Outcome.counts, (report.Counts{OK: 1, Failed: 1, Skipped: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
