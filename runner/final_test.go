package runner_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unfit is a task for another kind of host.
type unfit struct{ cell }

func (unfit) Plan(string) (tasks.Change, error) {
	return tasks.Change{}, &tasks.FinalError{Err: errors.New("not for this host")}
}

// Check fails a task that no planned change can fix, instead of reporting it as waiting.
func TestWhatNothingCuresFailsInCheck(t *testing.T) {
	t.Parallel()
	for _, survey := range []bool{false, true} {
		l := newLab(t, "a")
		conf, never := cell{Path: l.path("a", "conf"), Want: "1"}, unfit{cell{Path: l.path("a", "unit")}}
		first, second := l.stage("files", func(h *recipes.Host) { h.Do(conf) }), l.stage("units", func(h *recipes.Host) { h.Do(never) })
		second.SetReadOnly(survey)
		rec, _, err := l.run(true, first, second)
		if final := (*tasks.FinalError)(nil); !errors.As(err, &final) {
			t.Errorf("survey %v: error is %v", survey, err)
		}
		if planned, failed := rec.find(conf.String()), rec.find(never.String()); planned.Result != "planned" || failed.Result != "failed" {
			t.Errorf("survey %v: %s, then %s", survey, planned.Result, failed.Result)
		}
	}
}

// choosy is a handler that does not fit this host.
type choosy struct{ action }

func (choosy) Fits() sh.Script { return "echo 'wrong host' >&2; exit 1" }

// A handler that can never run does not fail the run unless it is pending.
// Finding that out costs no round trip.
func TestHandlerThatCanNeverBeDoneFailsInCheck(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	conf := cell{Path: l.path("a", "conf"), Want: "1"}
	st := l.stage("files", func(h *recipes.Host) { h.DoThen(conf, h.Handler("restart", choosy{action{Name: "x", Log: "/x"}})) })
	rec, sum, err := l.run(true, st)
	if final := (*tasks.FinalError)(nil); !errors.As(err, &final) || final.Error() != "wrong host" || sum.Hosts["a"].Trips != 1 {
		t.Errorf("error is %v, after %d trips", err, sum.Hosts["a"].Trips)
	}
	if e := rec.find("handler restart"); e.Result != "failed" {
		t.Errorf("the handler is %s", e.Result)
	}
	l.write("a", "conf", "1\n")
	if _, _, err := l.run(true, st); err != nil {
		t.Errorf("nothing is pending: %v", err)
	}
}
