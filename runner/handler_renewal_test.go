package runner_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// upgrade is a recipe whose restart has to follow a migration, and also has a place in an earlier stage.
type upgrade struct {
	service
	handler   string // "Go" or "YAML"
	flush     string // likewise
	migration string // "IfChanged", "call", "delegated" or "handler"
	cause     string // "plain", "in After" or "after a result"
	recovery  string // "apply", "plan", or what else happens before the migration succeeds
}

func (u upgrade) restart(h *recipes.Host) *recipes.Handler {
	if u.handler == "YAML" {
		return playbook.Handler(h, fmt.Sprintf("{name: restart, shell: %q}", u.step("restart", "true")))
	}
	return u.service.restart(h)
}

func (u upgrade) install(p *recipes.Play) (version recipes.Step) {
	p.Stage("install", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
		h.Task(u.l.word("a", "unit", u.unit)).Notify(u.restart(h))
		if u.flush == "YAML" {
			playbook.Task(h, "meta: flush_handlers")
		}
		version = h.Task(command.Read{Name: "version", Script: "echo 1"})
	}))
	return version
}

func (u upgrade) build(p *recipes.Play) error {
	version := u.install(p)
	if u.cause == "after a result" {
		_, known := p.Result(version)
		if !known {
			return nil
		}
	}
	p.Stage("configure", p.Inventory.Hosts(), asRole(u.configure))
	return nil
}

func (u upgrade) configure(h *recipes.Host) {
	script := u.step("migrate", "true")
	var handlers []*recipes.Handler
	if u.migration == "handler" {
		handlers = append(handlers, h.Handler("migrate", command.Action{Script: script}))
	}
	handlers = append(handlers, u.restart(h))
	change := func(h *recipes.Host, _ recipes.Result) error {
		conf := h.Task(u.l.word("a", "conf", "good")).Notify(handlers...)
		switch u.migration {
		case "IfChanged":
			h.Task(command.Run{Name: "migrate", Script: script}).IfChanged(conf)
		case "delegated":
			h.Task(command.Run{Name: "migrate", Script: script}).On(u.l.host[1]).IfChanged(conf)
		case "call":
			playbook.Task(h, fmt.Sprintf("{name: migrate, shell: %q}", script)).IfChanged(conf)
		}
		return nil
	}
	h.Do(command.Read{Name: "pause", Script: "! " + sh.Cmd("grep", "-qsx", "pause", u.l.path("a", "broken"))})
	if u.cause == "in After" {
		h.After(recipes.Step{}, change)
	} else {
		h.AddError(change(h, recipes.Result{}))
	}
}

func upgrades() (all []upgrade) {
	for _, places := range [][2]string{{"Go", "Go"}, {"Go", "YAML"}, {"YAML", "Go"}, {"YAML", "YAML"}} {
		for _, migration := range []string{"IfChanged", "call", "delegated", "handler"} {
			for _, cause := range []string{"plain", "in After", "after a result"} {
				for _, recovery := range []string{"apply", "plan", "notified early", "notified early and interrupted", "interrupted"} {
					all = append(all, upgrade{handler: places[0], flush: places[1], migration: migration, cause: cause, recovery: recovery})
				}
			}
		}
	}
	return all
}

// The first run fails in its migration. The next may notify the restart early, or fail before the migration.
func TestRestartFollowsAPendingMigration(t *testing.T) {
	t.Parallel()
	for _, u := range soak.Sample(t, 24, upgrades()...) {
		t.Run(fmt.Sprintf("handler in %s/flush in %s/%s/%s/%s", u.handler, u.flush, u.migration, u.cause, u.recovery), func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a", "delegate")
			u.service = service{l: l, unit: "1"}
			onlyA := runner.Options{Limit: "a"}
			l.write("a", "unit", "1\n")
			fail := func(step string) {
				l.write("a", "broken", step+"\n")
				_, err := l.apply(t.Context(), onlyA, u.build)
				if err == nil {
					t.Fatalf("%s has not failed", step)
				}
				l.write("a", "broken", "")
			}
			fail("migrate")
			if strings.HasPrefix(u.recovery, "notified early") {
				u.unit = "2"
			}
			if strings.HasSuffix(u.recovery, "interrupted") {
				fail("pause")
			}
			var err error
			if u.recovery == "plan" {
				l.viaFile(onlyA, u.build)
			} else {
				_, err = l.apply(t.Context(), onlyA, u.build)
			}
			log := l.read("a", "log")
			early, found := strings.CutSuffix(log, "migrate\nrestart\n")
			skipsScript := u.migration == "handler" && u.cause == "plain" && u.unit == "1" && early != ""
			if err != nil || !found || strings.Contains(early, "migrate") || skipsScript {
				t.Errorf("the log is %q; error: %v", log, err)
			}
			l.expectNothingPending()
		})
	}
}

func TestPendingMigrationOnlyRenewsHandlersThatAreOwed(t *testing.T) {
	t.Parallel()
	for _, why := range []string{"another cause has it", "it was dropped", "the failure was ignored", "it has run at a flush in YAML"} {
		t.Run(why, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a")
			s := service{l: l, unit: "1"}
			l.write("a", "unit", "1\n")
			site := recipe(func(p *recipes.Play) error {
				return p.On("all", asRole(func(h *recipes.Host) {
					playbook.Task(h, "debug: {msg: hello}")
					if why != "it was dropped" {
						s.install(h)
						h.Flush()
					}
					unit := h.Task(l.word("a", "unit", "1")).Notify(s.restart(h))
					conf := h.Task(l.word("a", "conf", "good"))
					if why != "another cause has it" {
						conf.Notify(s.restart(h))
					}
					if why == "it has run at a flush in YAML" {
						playbook.Task(h, "meta: flush_handlers")
					}
					migrate := h.Task(command.Run{Name: "migrate", Script: s.step("migrate", "true")}).IfChanged(unit, conf)
					if why == "the failure was ignored" {
						migrate.IgnoreFailure()
					}
				}))
			})
			l.write("a", "broken", "migrate\n")
			_, err := l.apply(t.Context(), runner.Options{}, site)
			if (err == nil) != (why == "the failure was ignored") {
				t.Fatalf("the first run has returned %v", err)
			}
			if why == "it was dropped" {
				l.remove("state-a", "owed/to-restart")
			}
			l.write("a", "broken", "")
			l.write("a", "log", "")
			_, err = l.apply(t.Context(), runner.Options{}, site)
			log, _ := os.ReadFile(l.path("a", "log"))
			if err != nil || strings.Contains(string(log), "restart") {
				t.Errorf("the log is %q; error: %v", log, err)
			}
		})
	}
}

func TestRenewedHandlerIsStillShownAsPending(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	s := service{l: l, conf: "good"}
	site := recipe(func(p *recipes.Play) error { return p.On("all", asRole(s.configure)) })
	l.write("a", "broken", "migrate\n")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.write("a", "broken", "")
	rec, _ := l.succeeds(false, site)
	for _, e := range rec.events {
		if e.Type == report.TypeHandler && e.Result == report.Changed && e.Leftover != nil && e.Leftover.Task == "cell conf" {
			return
		}
	}
	t.Errorf("no handler names its cause: %s", rec.results())
}

// The host boots between a change and the script that completes it, and the run fails before its own reboot.
func TestRebootBeforeAScriptDoesNotCountAfterACrash(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"between two runs", "within the run"} {
		t.Run(when, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			step := func(name string) action {
				return action{Name: name, Log: m.path("a", "log"), Unless: m.path("a", "no "+name)}
			}
			stage := func() *recipes.Stage {
				return m.stage("s", func(h *recipes.Host) {
					generate, test := h.Handler("generate", step("generate")), h.Handler("test", step("test"))
					reboot := h.Handler("reboot", bootedInto{m, "", time.Minute})
					h.DoThen(m.word("a", "grub", "1"), generate, reboot)
					h.DoThen(m.word("a", "other", "1"), test)
					if when == "within the run" {
						h.Do(bootedInto{m, "the-second", time.Minute})
					}
				})
			}
			fail := func(name string, react func(report.Event)) {
				m.write("a", "no "+name, "")
				_, err := m.on(stage(), react)
				if err == nil {
					t.Fatalf("%s has not failed", name)
				}
				m.remove("a", "no "+name)
			}
			if when == "between two runs" {
				fail("generate", func(report.Event) {})
				m.boot("the-second", 0)
			}
			fail("test", goingDown(func() { m.boot("the-second", 0) }))
			_, err := m.on(stage(), goingDown(func() { m.boot("the-third", 0) }))
			m.expectLog("generate\ntest\n", err)
			m.expectText(m.read("a", "boot"), "the-third\n")
		})
	}
}

// countBoots applies a recipe, and boots the machine whenever it goes down.
func (m *machine) countBoots(site recipe) (boots int, err error) {
	options := m.options(&record{}, func(e report.Event) {
		if says("going down")(e) {
			boots++
			m.boot(fmt.Sprint("boot-", boots), 0)
		}
	})
	_, err = m.apply(m.t.Context(), options, site)
	return boots, err
}

func TestRebootThatHasRunIsNotRenewed(t *testing.T) {
	t.Parallel()
	for _, by := range []string{"a flush in YAML", "the first of two flushes in a call", "a flush in After", "a task"} {
		t.Run(by, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			m.write("a", "tasks.yml", "- meta: flush_handlers\n- {command: 'true', notify: generate}\n- meta: flush_handlers\n")
			role := asRole(func(h *recipes.Host) {
				generate := h.Handler("generate", action{Name: "generate", Log: m.path("a", "log")})
				reboot := h.Handler("reboot", bootedInto{m, "", time.Minute})
				upgrade := func(h *recipes.Host, _ recipes.Result) error {
					kernel := h.Task(m.word("a", "kernel", "1")).Notify(reboot)
					if by != "a task" {
						kernel.Notify(generate)
					}
					switch by {
					case "a flush in YAML":
						playbook.Task(h, "meta: flush_handlers")
					case "the first of two flushes in a call":
						playbook.Task(h, "import_tasks: "+m.path("a", "tasks.yml"))
					case "a flush in After":
						h.Flush()
					default:
						h.Do(bootedInto{m, "boot-1", time.Minute})
					}
					h.Task(command.Run{Name: "verify", Script: "true"}).IfChanged(kernel)
					h.DoThen(m.word("a", "menu", "1"), generate)
					return nil
				}
				if by == "a flush in After" {
					h.After(recipes.Step{}, upgrade)
				} else {
					h.AddError(upgrade(h, recipes.Result{}))
				}
			})
			boots, err := m.countBoots(func(p *recipes.Play) error { return p.On("all", role) })
			if err != nil || boots != 1 {
				t.Errorf("%d reboots; error: %v", boots, err)
			}
		})
	}
}

// The script fails in the first run. The only task that notifies both handlers at their last place is in sync.
func TestTaskInSyncRenewsNoReboot(t *testing.T) {
	t.Parallel()
	for _, first := range []string{"an earlier stage", "a flush in YAML", "a flush in Go"} {
		t.Run(first, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			m.write("a", "grub", "1\n")
			rebootOf := func(h *recipes.Host) *recipes.Handler { return h.Handler("reboot", bootedInto{m, "", time.Minute}) }
			site := recipe(func(p *recipes.Play) error {
				if first == "an earlier stage" {
					p.Stage("base", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { h.DoThen(m.word("a", "grub", "1"), rebootOf(h)) }))
				}
				return p.On("all", asRole(func(h *recipes.Host) {
					generate := h.Handler("generate", action{Name: "generate", Log: m.path("a", "log"), Unless: m.path("a", "broken")})
					kernel := h.Task(m.word("a", "kernel", "1")).Notify(rebootOf(h))
					switch first {
					case "a flush in YAML":
						kernel.Notify(generate)
						playbook.Task(h, "meta: flush_handlers")
					case "a flush in Go":
						kernel.Notify(generate)
						h.Flush()
					}
					h.DoThen(m.word("a", "grub", "1"), generate, rebootOf(h))
					h.DoThen(m.word("a", "menu", "1"), generate)
				}))
			})
			m.write("a", "broken", "")
			boots, err := m.countBoots(site)
			if err == nil || boots != 0 {
				t.Fatalf("the first run has %d reboots; error: %v", boots, err)
			}
			m.remove("a", "broken")
			boots, err = m.countBoots(site)
			if err != nil || boots != 1 {
				t.Errorf("%d reboots; error: %v", boots, err)
			}
		})
	}
}

// The first stage notifies the restart, and so uses up its marker. A flush in YAML then runs the pending script.
func TestScriptAtAFlushInYAMLRenewsTheRestart(t *testing.T) {
	t.Parallel()
	for _, handler := range []string{"Go", "YAML"} {
		l := newLab(t, "a")
		l.write("a", "unit", "1\n")
		u := upgrade{service: service{l: l, unit: "1"}, handler: handler, flush: "YAML", migration: "handler"}
		site := recipe(func(p *recipes.Play) error {
			u.install(p)
			p.Stage("configure", p.Inventory.Hosts(), asRole(u.configure), asRole(func(h *recipes.Host) { playbook.Task(h, "meta: flush_handlers") }))
			return nil
		})
		l.write("a", "broken", "migrate\n")
		_, err := l.apply(t.Context(), runner.Options{}, site)
		if err == nil {
			t.Fatal("the first run has succeeded")
		}
		l.write("a", "broken", "")
		u.unit = "2"
		rec, _ := l.succeeds(true, site)
		if strings.Count(rec.results(), "restart=planned") != 2 {
			t.Errorf("handler in %s: the check has %s", handler, rec.results())
		}
		_, err = l.apply(t.Context(), runner.Options{}, site)
		l.expectLog("restart\nmigrate\nrestart\n", err)
	}
}

func TestStartBeforeAScriptDoesNotCountAtAFlushInYAML(t *testing.T) {
	t.Parallel()
	for first, want := range map[string]string{"generate": "generate\nrestart\n", "restart": "generate\n"} {
		l := newLab(t, "a")
		restart := timedRestart{l.path("a", "log"), l.path("a", "started")}
		site := recipe(func(p *recipes.Play) error {
			return p.On("all", asRole(func(h *recipes.Host) {
				if first == "restart" {
					h.Handler("restart", restart)
				}
				h.DoThen(l.word("a", "source", "1"), h.Handler("generate", action{Name: "generate", Log: restart.Log}), h.Handler("restart", restart))
				h.Do(command.Run{Name: "start", Script: timedRestart{"/dev/null", restart.Started}.Do()})
				playbook.Task(h, "meta: flush_handlers")
			}))
		})
		_, err := l.apply(t.Context(), runner.Options{}, site)
		l.expectLog(want, err)
	}
}

func TestDelegatedTaskNotifiesAHandlerInYAML(t *testing.T) {
	t.Parallel()
	for _, script := range []sh.Script{"true", "false"} { // a failed script may have changed something
		l := newLab(t, "a", "delegate")
		u := upgrade{service: service{l: l}, handler: "YAML"}
		site := recipe(func(p *recipes.Play) error {
			return p.On("a", asRole(func(h *recipes.Host) {
				h.Task(command.Run{Name: "change", Script: script}).On(l.host[1]).IgnoreFailure().Notify(u.restart(h))
			}))
		})
		rec, _ := l.succeeds(true, site)
		if !strings.Contains(rec.results(), "restart=planned") {
			t.Errorf("%s: the check has %s", script, rec.results())
		}
		_, err := l.apply(t.Context(), runner.Options{}, site)
		l.expectLog("restart\n", err)
	}
}

// The pending script runs in the second stage. Both that and the first have a place of the restart.
func TestScriptBeforeItsCauseLeavesTheRestartInItsRollingUpdate(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "unit", "1\n")
	s := service{l: l, unit: "1"}
	validate := func(h *recipes.Host) *recipes.Handler {
		return h.Handler("validate", command.Action{Script: s.step("validate", "true")})
	}
	site := recipe(func(p *recipes.Play) error {
		hosts := p.Inventory.Hosts()
		p.Stage("install", hosts, asRole(s.install))
		p.Stage("other", hosts, asRole(func(h *recipes.Host) {
			h.DoThen(l.word("a", "unit", "1"), validate(h), s.restart(h))
		}))
		p.Stage("configure", hosts, asRole(func(h *recipes.Host) {
			h.Do(command.Run{Name: "use", Script: "true"})
			h.DoThen(l.word("a", "conf", "good"), validate(h), s.rollingRestart(h))
			h.Do(command.Read{Name: "pause", Script: "! " + sh.Cmd("grep", "-qsx", "pause", l.path("a", "broken"))})
		}))
		return nil
	})
	l.write("a", "broken", "pause\n")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.write("a", "broken", "")
	_, err = l.apply(t.Context(), runner.Options{}, site)
	l.expectLog("validate\ndrain\nrestart\nundrain\n", err)
}
