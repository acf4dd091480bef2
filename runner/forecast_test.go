package runner_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A file in a planned directory is planned. If no task creates its directory, it fails, without steps.
func TestFileInAPlannedDirectoryIsPlanned(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	conf := file.Content{Path: l.path("a", "etc/conf"), Body: "new\n"}
	made := l.stage("made", func(h *recipes.Host) { h.Do(file.Directory{Path: l.path("a", "etc")}, conf) })
	rec, _, err := l.run(true, made)
	if err != nil {
		t.Fatal(err)
	}
	e := rec.find(conf.String())
	if e.Result != "planned" || e.Err != nil || len(e.Steps) != 1 || e.Steps[0].Want != "new\n" {
		t.Errorf("check tells %s, %v, %+v", e.Result, e.Err, e.Steps)
	}
	alone := l.stage("alone", func(h *recipes.Host) { h.Do(conf) })
	for _, check := range []bool{true, false} {
		rec, _, err := l.run(check, alone)
		if e := rec.find(conf.String()); err == nil || e.Result != "failed" || len(e.Steps) != 0 {
			t.Errorf("alone, check %v: %s, %+v, %v", check, e.Result, e.Steps, err)
		}
	}
	if _, sum, err := l.run(false, made); err != nil || sum.Hosts["a"].Changed != 2 {
		t.Errorf("%+v, %v", sum, err)
	}
}

// A host that serves no clients yet may do so after the planned changes. Check then reports the end of
// its rolling update as possible.
func TestTurnOfAHostThatWillServeIsForeseen(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	serves, healthy := l.path("a", "serves"), cell{Path: l.path("a", "healthy"), Want: "yes"}
	l.write("a", "healthy", "yes\n")
	stages := []*recipes.Stage{
		l.stage("service", func(h *recipes.Host) { h.Do(cell{Path: serves, Want: "yes"}) }),
		l.stage("settings", func(h *recipes.Host) {
			restart := h.Handler("restart", meeting{"true"})
			restart.Rolling = &recipes.Rolling{
				Name: "farm", Rank: sh.Script("if [ -e " + sh.Word(serves) + " ]; then echo 0; else echo free; fi"),
				Before: []tasks.Task{healthy}, Gate: []tasks.Task{healthy},
			}
			h.DoThen(cell{Path: l.path("a", "conf"), Want: "1"}, restart)
		}),
	}
	check, _, err := l.run(true, stages...)
	if err != nil {
		t.Fatal(err)
	}
	apply, _, err := l.run(false, stages...)
	if err != nil {
		t.Fatal(err)
	}
	for task, want := range map[string][2]report.Result{"handler restart": {report.Planned, report.Changed}, "turn at farm": {report.Waiting, report.OK}} {
		if got := [2]report.Result{check.find(task).Result, apply.find(task).Result}; got != want || len(apply.find(task).Steps) == 0 {
			t.Errorf("%s: check and apply say %s, want %s; apply has the steps %v", task, got, want, apply.find(task).Steps)
		}
	}
}
