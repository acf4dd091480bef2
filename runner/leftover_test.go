package runner_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
)

// warnings returns what the run has warned of.
func (r *record) warnings() (ws []string) {
	for _, e := range r.events {
		if e.Kind == report.Warning {
			ws = append(ws, e.Warning)
		}
	}
	return ws
}

// A pending handler that was renamed or belongs to another recipe is reported. One that the run has,
// under any name of the machine, is not.
func TestPendingHandlerThatTheRunDoesNotHave(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	l.host[1].Connection.State = l.host[0].Connection.State
	for _, name := range []string{"restart+app", "reload", "gate+of+cluster"} {
		l.owe("a", name)
	}
	stage := func(of map[string]string) *recipes.Stage {
		return l.stage("s", func(h *recipes.Host) {
			h.DoThen(cell{Path: l.path(h.Name, "x"), Want: "1"}, h.Handler(of[h.Name], action{Name: of[h.Name], Log: l.path("a", "log")}))
		})
	}
	for _, check := range []bool{true, false} {
		rec, _, err := l.run(check, stage(map[string]string{"a": "restart the app", "b": "reload", "c": "restart app"}))
		if err != nil {
			t.Fatal(err)
		}
		var want []string
		for _, of := range [][2]string{{"rolling update cluster", "rolling update cluster"}, {"handler restart app", "restart app"}} {
			want = append(want, "a: "+of[0]+" is pending from an earlier run, but is not part of this one: apply the recipe that it belongs to, with all its tags and stages; if the recipe no longer adds it, do its work by hand and run: hrun handlers a --drop '"+of[1]+"'")
		}
		if got := rec.warnings(); !slices.Equal(got, want) {
			t.Errorf("check %v: %q\nwant %q", check, got, want)
		}
	}
	_, sum, err := l.run(true, l.stage("s", func(h *recipes.Host) { h.Do(cell{Path: l.path(h.Name, "x"), Want: "1"}) }))
	if err != nil || sum.Drift() != report.DriftUnknown || sum.Hosts["c"].Unchecked != 0 {
		t.Errorf("%v: the check finds %+v", err, sum)
	}
	rec, sum, err := l.run(false, stage(map[string]string{"a": "restart app", "b": "reload", "c": "reload"}))
	if got := rec.warnings(); err != nil || len(got) != 1 || !strings.Contains(got[0], "rolling update cluster") || sum.Hosts["c"].Trips != 1 {
		t.Errorf("%v, %d trips: %q", err, sum.Hosts["c"].Trips, got)
	}
}
