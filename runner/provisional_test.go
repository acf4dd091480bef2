package runner_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A task that declares nothing may alter any file, but only if it has work to do.
func TestResultAfterAnUndeclaredChangeIsProvisional(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	made := cell{Path: l.path("a", "conf"), Want: "a=1"}
	removal := file.Line{Path: made.Path, Match: "^a=", Absent: true}
	other := file.Absent{Path: l.path("a", "other")}
	rec, _, err := l.run(true, l.stage("own", func(h *recipes.Host) { h.Do(made, removal) }))
	if e := rec.find(removal.String()); err != nil || e.Result != report.OK || !e.Provisional {
		t.Errorf("after the change: %s, provisional %t, %v", e.Result, e.Provisional, err)
	}
	l.write("a", "conf", "a=1\n")
	rec, _, err = l.run(true, l.stage("own", func(h *recipes.Host) { h.Do(made, other) }))
	if e := rec.find(other.String()); err != nil || e.Result != report.OK || e.Provisional {
		t.Errorf("without it: %s, provisional %t, %v", e.Result, e.Provisional, err)
	}
}

// badlyModeled is a task whose model panics.
type badlyModeled struct{ cell }

func (b badlyModeled) Effects(string) effect.Effects {
	return effect.WithModel(effect.Manages(effect.Path.Of(b.Path)), b)
}
func (badlyModeled) Predict(got string, _ effect.State) (string, error) { return got, nil }
func (badlyModeled) Apply(string, effect.State) error                   { panic("bug") }

func TestResultAfterAModelThatPanicsIsProvisional(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	made := badlyModeled{cell{Path: l.path("a", "conf"), Want: "a=1"}}
	other := file.Absent{Path: l.path("a", "other")}
	rec, _, err := l.run(true, l.stage("own", func(h *recipes.Host) { h.Do(made, other) }))
	if e := rec.find(other.String()); err != nil || e.Result != report.OK || !e.Provisional {
		t.Errorf("%s, provisional %t, %v", e.Result, e.Provisional, err)
	}
}

// The hosts count as two machines. That one can read the other's directory stands for the network.
func TestReadIsProvisionalAfterAChangeOnAnotherMachine(t *testing.T) {
	t.Parallel()
	l := newLab(t, "db", "app")
	for i, h := range l.host {
		l.host[i].Connection.Kind, l.host[i].Connection.Address = inventory.SSH, h.Name+".invalid"
	}
	dialers := transport.ByKind{inventory.SSH: local.Prefix(func(inventory.Host) []string { return []string{"env"} })}
	version := file.Content{Path: l.path("db", "version"), Body: "new"}
	ask := command.Read{Name: "ask", Script: sh.Cmd("cat", version.Path)}
	only := func(host int, task tasks.Task) *recipes.Stage {
		role := recipes.RoleFunc(func(h *recipes.Host) error { h.Do(task); return nil })
		return new(recipes.Play).Stage(l.host[host].Name, l.host[host:host+1], role)
	}
	for present, provisional := range map[string]bool{"old": true, "new": false} {
		l.write("db", "version", present)
		rec := &record{}
		_, err := l.check(t.Context(), runner.Options{Reporter: rec, Dialers: dialers}, playOf(only(0, version), only(1, ask)))
		if e := rec.find(ask.String()); err != nil || e.Result != report.OK || e.Provisional != provisional {
			t.Errorf("with the %s version: %s, provisional %t, %v", present, e.Result, e.Provisional, err)
		}
	}
}
