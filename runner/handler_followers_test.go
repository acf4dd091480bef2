package runner_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// twoStageSite is a service whose handlers have places in two stages.
type twoStageSite struct {
	service
	versions      map[string]int // of its settings
	first, second func(twoStageSite, *recipes.Host)
}

func newTwoStageSite(t *testing.T, first, second func(twoStageSite, *recipes.Host)) twoStageSite {
	l := newLab(t, "a")
	for _, setting := range []string{"code", "schema", "conf"} {
		l.write("a", setting, "0\n")
	}
	return twoStageSite{service{l: l}, map[string]int{}, first, second}
}

func (s twoStageSite) build(p *recipes.Play) error {
	p.Stage("first", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { s.first(s, h) }))
	p.Stage("second", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
		s.second(s, h)
		s.failIfBroken(h, "end")
	}))
	return nil
}

func (s twoStageSite) set(h *recipes.Host, setting string) recipes.Step {
	return h.Task(cell{Path: s.l.path("a", setting), Want: fmt.Sprint(s.versions[setting])})
}

func (s twoStageSite) migrate(h *recipes.Host) *recipes.Handler {
	return h.Handler("migrate", command.Action{Script: s.step("migrate", "true")})
}

func (s twoStageSite) failIfBroken(h *recipes.Host, name string) recipes.Step {
	return h.Task(command.Read{Name: name, Script: "! " + sh.Cmd("grep", "-qsx", name, s.l.path("a", "broken"))})
}

func (s twoStageSite) timedRestart(h *recipes.Host) *recipes.Handler {
	return h.Handler("restart", timedRestart{s.l.path("a", "log"), s.l.path("a", "started")})
}

func (s twoStageSite) startByHand() {
	start := timedRestart{"/dev/null", s.l.path("a", "started")}.Do()
	recipes.Must(0, exec.Command("sh", "-c", string(start)).Run())
}

// expectRun changes some settings, and lets a step fail unless broken is empty.
func (s twoStageSite) expectRun(edits, broken, want string) {
	s.l.t.Helper()
	s.expectRunOf(s.build, edits, broken, want)
}

func (s twoStageSite) expectRunOf(site recipe, edits, broken, want string) {
	l := s.l
	l.t.Helper()
	for setting := range strings.FieldsSeq(edits) {
		s.versions[setting]++
	}
	l.write("a", "broken", broken+"\n")
	l.write("a", "log", "")
	_, err := l.apply(l.t.Context(), runner.Options{}, site)
	got := strings.Join(strings.Fields(l.read("a", "log")), " ")
	if got != want || (err != nil) != (broken != "") {
		l.t.Fatalf("after edits of %q, the log is %q, want %q; error: %v", edits, got, want, err)
	}
}

func TestRestartThatHasFollowedAScriptIsNotDueForItsNextCause(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(s twoStageSite, h *recipes.Host) { s.set(h, "code").Notify(s.migrate(h), s.restart(h)) },
		func(s twoStageSite, h *recipes.Host) { s.set(h, "schema").Notify(s.migrate(h)) })
	s.expectRun("code schema", "end", "migrate restart")
	s.expectRun("schema", "", "migrate")
	s.expectRun("", "", "")
}

func TestScriptsInOppositeOrdersDoNotRenewEachOther(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(s twoStageSite, h *recipes.Host) { s.set(h, "code").Notify(s.migrate(h), s.restart(h)) },
		func(s twoStageSite, h *recipes.Host) { s.set(h, "conf").Notify(s.restart(h), s.migrate(h)) })
	s.expectRun("code conf", "end", "migrate restart")
	s.expectRun("", "", "restart migrate")
	s.expectRun("", "", "")
}

func TestEarlyScriptDoesNotBringBackARollingRestartWithoutItsDrain(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(s twoStageSite, h *recipes.Host) {
			s.set(h, "conf").Notify(s.restart(h))
			h.Flush()
			s.set(h, "schema").Notify(s.migrate(h), s.restart(h))
		},
		func(s twoStageSite, h *recipes.Host) { s.set(h, "code").Notify(s.migrate(h), s.rollingRestart(h)) })
	s.expectRun("code", "end", "")
	recipes.Must(0, os.Remove(s.l.dir+"/state-a/owed/to-restart"))
	s.expectRun("", "", "migrate drain restart undrain")
}

func TestStartBeforeAPendingMigrationDoesNotCountForARollingRestart(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(s twoStageSite, h *recipes.Host) {
			conf := s.set(h, "conf").Notify(s.timedRestart(h))
			h.Task(command.Run{Name: "migrate", Script: s.step("migrate", "true")}).IfChanged(conf)
		},
		func(s twoStageSite, h *recipes.Host) { s.set(h, "code").Notify(s.withDrain(s.timedRestart(h))) })
	s.expectRun("code", "end", "")
	s.expectRun("conf", "migrate", "")
	s.startByHand()
	s.expectRun("", "", "migrate drain restart undrain")
}

func TestRestartFollowsAScriptThatComesAfterItAtAFlushInYAML(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(s twoStageSite, h *recipes.Host) {
			restartAtAFlush(s, h)
			s.migrate(h)
		},
		func(s twoStageSite, h *recipes.Host) { s.set(h, "code").Notify(s.migrate(h), s.restart(h)) })
	s.expectRun("code", "end", "")
	s.expectRun("conf", "", "restart migrate restart")
	s.l.expectNothingPending()
}
