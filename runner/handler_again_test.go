package runner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// timedRestart is no longer needed if it has run since the change, as with systemd.
type timedRestart struct{ Log, Started string }

func (r timedRestart) Do() sh.Script {
	return "echo restart >>" + sh.Word(r.Log) + ` && sleep 0.02 && cut -d ' ' -f 22 /proc/self/stat >` + sh.Word(r.Started)
}

func (r timedRestart) Paid() sh.Script {
	return `[ "$owed_at" != - ] && [ -e ` + sh.Word(r.Started) + ` ] && [ "$(cat ` + sh.Word(r.Started) + `)" -gt "$owed_at" ]`
}

// The service is down, and a task needs it before the pending work. The run that does both may stop before the last restart.
func TestHandlerThatRunsEarlyRunsAgainAfterPendingWork(t *testing.T) {
	t.Parallel()
	for _, shape := range []string{"in Go", "beside YAML"} {
		for _, way := range []string{"apply", "plan", "interrupted"} {
			t.Run(shape+"/"+way, func(t *testing.T) {
				t.Parallel()
				l := newLab(t, "a")
				l.write("a", "unit", "1\n")
				s := service{l, "1", "good", shape}
				site := recipe(func(p *recipes.Play) error {
					restart := func(h *recipes.Host) *recipes.Handler {
						return h.Handler("restart", timedRestart{l.path("a", "log"), l.path("a", "started")})
					}
					p.Stage("install", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
						if shape == "beside YAML" {
							playbook.Task(h, "debug: {msg: hello}")
						}
						h.DoThen(l.word("a", "unit", "1"), restart(h))
						h.Flush()
						h.Do(command.Run{Name: "use", Script: s.step("use", "true")})
					}))
					p.Stage("configure", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
						conf := h.Task(l.word("a", "conf", "good"))
						h.Task(command.Run{Name: "migrate", Script: s.step("migrate", "true")}).IfChanged(conf)
						conf.Notify(restart(h))
						h.Do(command.Run{Name: "pause", Script: "! " + sh.Cmd("grep", "-qsx", "pause", l.path("a", "broken"))})
					}))
					return nil
				})
				fail := func(step string) {
					l.write("a", "log", "")
					l.write("a", "broken", step+"\n")
					_, err := l.apply(t.Context(), runner.Options{}, site)
					if err == nil {
						t.Fatalf("%s has not failed", step)
					}
					l.write("a", "broken", "")
				}
				fail("migrate")
				l.write("a", "log", "")
				want := "restart\nuse\nmigrate\nrestart\n"
				if way == "interrupted" {
					fail("pause")
					want = "restart\nuse\nmigrate\nrestart\nuse\n"
				}
				var err error
				if way == "plan" {
					err = l.applyPlan(l.planned(site), site)
				} else {
					_, err = l.apply(t.Context(), runner.Options{}, site)
				}
				l.expectLog(want, err)
			})
		}
	}
}

// Three stages have the restart. The last one fails in its migration, and has a task before it that may need the service.
func TestPendingHandlerAndPendingWork(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		inHandler bool   // the migration
		unit      string // in the second run
		started   bool   // by hand, between the runs
		want      string
	}{
		"one early run is enough":            {unit: "1", want: "restart use migrate restart"},
		"a start by hand does not count":     {unit: "1", started: true, want: "use migrate restart"},
		"a handler's script comes first":     {inHandler: true, unit: "1", want: "use migrate restart"},
		"a new change does not wait for one": {inHandler: true, unit: "2", want: "restart use migrate restart"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a")
			l.write("a", "unit", "1\n")
			s := service{l: l, unit: "1"}
			restart := func(h *recipes.Host) *recipes.Handler {
				return h.Handler("restart", action{Name: "restart", Log: l.path("a", "log"), Since: `[ "$owed_at" != - ] && ` + sh.Cmd("test", "-e", l.path("a", "started"))})
			}
			site := recipe(func(p *recipes.Play) error {
				p.Stage("install", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { h.DoThen(l.word("a", "unit", s.unit), restart(h)) }))
				p.Stage("idle", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { h.DoThen(l.word("a", "unit", s.unit), restart(h)) }))
				p.Stage("configure", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
					h.Do(command.Run{Name: "use", Script: s.step("use", "true")})
					conf := h.Task(l.word("a", "conf", "good"))
					if c.inHandler {
						conf.Notify(h.Handler("migrate", command.Action{Script: s.step("migrate", "true")}))
					} else {
						h.Task(command.Run{Name: "migrate", Script: s.step("migrate", "true")}).IfChanged(conf)
					}
					conf.Notify(restart(h))
				}))
				return nil
			})
			l.write("a", "broken", "migrate\n")
			_, err := l.apply(t.Context(), runner.Options{}, site)
			if err == nil {
				t.Fatal("the first run has succeeded")
			}
			l.write("a", "broken", "")
			l.write("a", "log", "")
			if c.started {
				l.write("a", "started", "")
			}
			s.unit = c.unit
			rec, _, err := l.recorded(true, site)
			if got := strings.Count(rec.results(), "restart=planned"); err != nil || got != strings.Count(c.want, "restart") {
				t.Errorf("the check has %s; error: %v", rec.results(), err)
			}
			_, err = l.apply(t.Context(), runner.Options{}, site)
			l.expectLog(strings.ReplaceAll(c.want, " ", "\n")+"\n", err)
		})
	}
}

// The second stage has left a drained, with a pending migration and restart. The first stage then has work for b.
func TestHostIsNotUndrainedBeforeAPendingScript(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("a", "unit", "1\n")
	l.write("b", "unit", "1\n")
	units := map[string]string{"a": "1", "b": "1"}
	handler := func(h *recipes.Host, name string) *recipes.Handler {
		log := l.path(h.Name, "log")
		logs := func(word string) []tasks.Task {
			return []tasks.Task{command.Run{Name: word, Script: action{Name: word, Log: log}.Do()}}
		}
		hd := h.Handler(name, action{Name: name, Log: log, Unless: l.path(h.Name, "no "+name)})
		hd.Rolling = &recipes.Rolling{Name: "web", Before: logs("drain"), After: logs("undrain")}
		return hd
	}
	site := recipe(func(p *recipes.Play) error {
		p.Stage("install", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { h.DoThen(l.word(h.Name, "unit", units[h.Name]), handler(h, "restart")) }))
		p.Stage("configure", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
			h.DoThen(l.word(h.Name, "conf", "good"), handler(h, "migrate"), handler(h, "restart"))
		}))
		return nil
	})
	l.write("a", "no migrate", "")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.remove("a", "no migrate")
	l.write("a", "log", "")
	units["b"] = "2"
	_, err = l.apply(t.Context(), runner.Options{}, site)
	if got := l.read("a", "log"); got != "" || !strings.Contains(fmt.Sprint(err), "the host stays drained") {
		t.Errorf("the log is %q; error: %v", got, err)
	}
	_, err = l.apply(t.Context(), runner.Options{Filter: recipes.Filter{Stages: []string{"configure"}}}, site)
	l.expectLog("drain\nmigrate\nrestart\nundrain\n", err)
}

// The script has a place before the restart's first one, so the restart need not wait for the later stage.
func TestPendingHandlerDoesNotWaitForAScriptThatHasRun(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "unit", "1\n")
	s := service{l: l}
	change := func(h *recipes.Host, file, word string) {
		h.DoThen(l.word("a", file, word), h.Handler("validate", command.Action{Script: s.step("validate", "true")}), s.restart(h))
	}
	site := recipe(func(p *recipes.Play) error {
		p.Stage("install", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { change(h, "unit", "1") }))
		p.Stage("configure", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
			h.Do(command.Run{Name: "use", Script: s.step("use", "true")})
			change(h, "conf", "good")
		}))
		return nil
	})
	l.write("a", "broken", "validate\n")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.write("a", "broken", "")
	l.write("a", "log", "")
	_, err = l.apply(t.Context(), runner.Options{}, site)
	l.expectLog("validate\nrestart\nuse\n", err)
}

// The second stage has left a drained, with a pending migration and reboot. The first stage then has work for b.
func TestRebootWaitsForPendingWorkInASharedUpdate(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("a", "unit", "1\n")
	l.write("b", "unit", "1\n")
	units := map[string]string{"a": "1", "b": "1"}
	step := func(h *recipes.Host, name string) action {
		return action{Name: name, Log: l.path(h.Name, "log"), Unless: l.path(h.Name, "no "+name)}
	}
	change := func(h *recipes.Host, work tasks.Task) recipes.Step {
		logs := func(word string) []tasks.Task {
			return []tasks.Task{command.Run{Name: word, Script: step(h, word).Do()}}
		}
		h.RollingUpdate(&recipes.Rolling{Name: "web", Before: logs("drain"), After: logs("undrain")})
		if h.Name == "b" {
			return h.Task(work)
		}
		return h.Task(work).Notify(h.Handler("reboot", rebooting{step(h, "reboot")}))
	}
	site := recipe(func(p *recipes.Play) error {
		p.Stage("install", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { change(h, l.word(h.Name, "unit", units[h.Name])) }))
		p.Stage("configure", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
			conf := change(h, l.word(h.Name, "conf", "good"))
			h.Task(command.Run{Name: "migrate", Script: step(h, "migrate").Do()}).IfChanged(conf)
		}))
		return nil
	})
	l.write("a", "no migrate", "")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.remove("a", "no migrate")
	l.write("a", "log", "")
	units["b"] = "2"
	_, err = l.apply(t.Context(), runner.Options{}, site)
	l.expectLog("undrain\ndrain\nmigrate\nreboot\nundrain\n", err)
}
