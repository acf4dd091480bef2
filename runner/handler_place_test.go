package runner_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// service is a recipe on host a whose handler has two places. Its steps log themselves, and fail if their name is in broken.
type service struct {
	l          *lab
	unit, conf string
	shape      string
}

func (s service) step(name string, more sh.Script) sh.Script {
	fails := sh.Cmd("grep", "-qsx", name, s.l.path("a", "broken"))
	return "! " + fails + " && " + more + " && echo " + sh.Word(name) + " >>" + sh.Word(s.l.path("a", "log"))
}

func (s service) restart(h *recipes.Host) *recipes.Handler {
	return h.Handler("restart", command.Action{Script: s.step("restart", "! "+sh.Cmd("grep", "-qs", "bad", s.l.path("a", "conf")))})
}

func (s service) install(h *recipes.Host) {
	if strings.HasSuffix(s.shape, "beside YAML") {
		playbook.Task(h, "debug: {msg: hello}")
	}
	h.Task(s.l.word("a", "unit", s.unit)).Notify(s.restart(h))
}

func (s service) rollingRestart(h *recipes.Host) *recipes.Handler { return s.withDrain(s.restart(h)) }

func (s service) withDrain(restart *recipes.Handler) *recipes.Handler {
	restart.Rolling = &recipes.Rolling{
		Name:   "web",
		Before: []tasks.Task{command.Run{Name: "drain", Script: s.step("drain", "true")}},
		After:  []tasks.Task{command.Run{Name: "undrain", Script: s.step("undrain", "true")}},
	}
	return restart
}

func (s service) configure(h *recipes.Host) {
	restart := s.restart(h)
	if s.shape == "rolling" {
		restart = s.rollingRestart(h)
	}
	conf := h.Task(s.l.word("a", "conf", s.conf)).Notify(restart)
	h.Task(command.Run{Name: "migrate", Script: s.step("migrate", "true")}).IfChanged(conf)
}

func (s service) build(p *recipes.Play) error {
	hosts := p.Inventory.Hosts()
	if strings.HasPrefix(s.shape, "stages") || s.shape == "rolling" {
		p.Stage("install", hosts, asRole(s.install))
		p.Stage("configure", hosts, asRole(s.configure))
		return nil
	}
	p.Stage("all", hosts, asRole(s.install), asRole((*recipes.Host).Flush), asRole(s.configure))
	return nil
}

func TestPendingHandlerWithSeveralPlaces(t *testing.T) {
	t.Parallel()
	plain := []string{"flush", "stages", "beside YAML", "stages beside YAML"}
	for name, c := range map[string]struct {
		shapes       []string
		broken, conf string // in the run that fails
		unit         string // in the next
		want         string
	}{
		"follows pending work":         {plain, "migrate", "good", "1", "migrate\nrestart\n"},
		"follows a correction":         {plain, "", "bad", "1", "migrate\nrestart\n"},
		"runs early if notified again": {plain, "migrate", "good", "2", "restart\nmigrate\nrestart\n"},
		"runs early for an early task": {plain, "restart", "good", "1", "restart\nmigrate\nrestart\n"},
		"stays in its rolling update":  {[]string{"rolling"}, "drain", "good", "1", "drain\nrestart\nundrain\n"},
	} {
		for _, shape := range c.shapes {
			for _, way := range []string{"apply", "plan"} {
				t.Run(name+"/"+shape+"/"+way, func(t *testing.T) {
					t.Parallel()
					l := newLab(t, "a")
					l.write("a", "broken", c.broken+"\n")
					_, err := l.apply(t.Context(), runner.Options{}, service{l, "1", c.conf, shape}.build)
					if err == nil {
						t.Fatal("the first run has succeeded")
					}
					l.write("a", "broken", "")
					l.write("a", "log", "")
					next := recipe(service{l, c.unit, "good", shape}.build)
					if way == "plan" {
						err = l.applyPlan(l.planned(next), next)
					} else {
						_, err = l.apply(t.Context(), runner.Options{}, next)
					}
					if got, _ := os.ReadFile(l.path("a", "log")); err != nil || string(got) != c.want {
						t.Errorf("the log is %q, want %q; error: %v", got, c.want, err)
					}
					l.expectNothingPending()
				})
			}
		}
	}
}

// The restart fails for a passing reason, and leaves the service down.
func TestPendingHandlerRunsEarlyForATaskThatMayNeedIt(t *testing.T) {
	t.Parallel()
	for _, shape := range []string{"stages", "rolling"} {
		t.Run(shape, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a")
			l.write("a", "unit", "1\n")
			site := func(conf string) recipe {
				s := service{l, "1", conf, shape}
				return func(p *recipes.Play) error {
					use := asRole(func(h *recipes.Host) { h.Do(command.Run{Name: "use", Script: s.step("use", "true")}) })
					p.Stage("install", p.Inventory.Hosts(), asRole(s.install), asRole((*recipes.Host).Flush), use)
					p.Stage("configure", p.Inventory.Hosts(), asRole(s.configure))
					return nil
				}
			}
			l.write("a", "broken", "restart\n")
			_, err := l.apply(t.Context(), runner.Options{}, site("1"))
			if err == nil {
				t.Fatal("the first run has succeeded")
			}
			l.write("a", "broken", "")
			l.write("a", "log", "")
			_, err = l.apply(t.Context(), runner.Options{}, site("2"))
			if got := l.read("a", "log"); err != nil || !strings.HasPrefix(got, "restart\nuse\n") {
				t.Errorf("the log is %q; error: %v", got, err)
			}
		})
	}
}

func TestFailureNamesTheHandlerThatWaits(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "broken", "migrate\n")
	for _, warns := range []bool{false, true} {
		result, err := l.client(runner.Options{}).Apply(t.Context(), recipe(service{l, "1", "good", "flush"}.build))
		if err == nil || strings.Contains(fmt.Sprint(result.Warnings), "handler restart is pending from an earlier run, and waits") != warns {
			t.Errorf("warnings: %q; error: %v", result.Warnings, err)
		}
	}
}

// The hosts that an update has not reached still serve, so no task needs their restart.
func TestPendingHandlerStaysInItsRollingUpdateAfterANewBuild(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "unit", "1\n")
	l.write("a", "version", "")
	site := func(version string) recipe {
		s := service{l, "1", "good", "rolling"}
		return func(p *recipes.Play) error {
			hosts := p.Inventory.Hosts()
			p.Stage("build", hosts, asRole(func(h *recipes.Host) { h.Do(file.Content{Path: l.path("a", "version"), Body: version}) }))
			built := string(recipes.Must(os.ReadFile(l.path("a", "version"))))
			p.Stage("install", hosts, asRole(s.install), asRole(func(h *recipes.Host) {
				h.Do(file.Content{Path: l.path("a", "app"), Body: built})
			}))
			p.Stage("configure", hosts, asRole(s.configure))
			return nil
		}
	}
	l.write("a", "broken", "migrate\n")
	_, err := l.apply(t.Context(), runner.Options{}, site("1"))
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.write("a", "broken", "")
	_, err = l.apply(t.Context(), runner.Options{}, site("2"))
	if got := l.read("a", "log"); err != nil || got != "migrate\ndrain\nrestart\nundrain\n" {
		t.Errorf("the log is %q; error: %v", got, err)
	}
}

func TestPendingHandlerStaysInAnUpdateWithoutOtherSteps(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "unit", "1\n")
	s := service{l, "1", "good", "stages"}
	site := recipe(func(p *recipes.Play) error {
		p.Stage("install", p.Inventory.Hosts(), asRole(s.install))
		p.Stage("configure", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
			s.restart(h).Rolling = &recipes.Rolling{Name: "web"}
			h.Do(command.Run{Name: "prepare", Script: s.step("prepare", "true")})
		}), asRole(s.configure))
		return nil
	})
	l.write("a", "broken", "restart\n")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.write("a", "broken", "")
	l.write("a", "log", "")
	_, err = l.apply(t.Context(), runner.Options{}, site)
	if got := l.read("a", "log"); err != nil || got != "prepare\nrestart\n" {
		t.Errorf("the log is %q; error: %v", got, err)
	}
}

func TestPendingHandlerStaysInItsRollingUpdateWhateverItsCause(t *testing.T) {
	t.Parallel()
	const all = "drain\nrestart\nundrain\n"
	for name, c := range map[string]struct{ want, warning string }{
		"gone":                    {want: all},
		"in After":                {want: all},
		"after a result":          {want: all},
		"in a stage that is gone": {warning: "handler restart stays pending"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a")
			l.write("a", "unit", "1\n")
			s, isFirst := service{l, "1", "good", "rolling"}, true
			configure := func(h *recipes.Host) {
				restart := s.rollingRestart(h)
				switch {
				case name == "in After":
					h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
						h.Task(l.word("a", "conf", "good")).Notify(restart)
						return nil
					})
				case name != "gone" || isFirst:
					h.Task(l.word("a", "conf", "good")).Notify(restart)
				}
			}
			site := recipe(func(p *recipes.Play) error {
				var version recipes.Step
				ask := func(h *recipes.Host) { version = h.Task(command.Read{Name: "version", Script: "echo 1"}) }
				p.Stage("install", p.Inventory.Hosts(), asRole(s.install), asRole(ask))
				if name == "after a result" || c.want == "" {
					_, known := p.Result(version)
					if !known || c.want == "" && !isFirst {
						return nil
					}
				}
				p.Stage("configure", p.Inventory.Hosts(), asRole(configure), asRole(func(h *recipes.Host) {
					h.Do(command.Run{Name: "test", Script: "! " + sh.Cmd("grep", "-qsx", "test", l.path("a", "broken"))})
				}))
				return nil
			})
			l.write("a", "broken", "test\n")
			_, err := l.apply(t.Context(), runner.Options{}, site)
			if err == nil {
				t.Fatal("the first run has succeeded")
			}
			isFirst = false
			l.write("a", "broken", "")
			l.write("a", "log", "")
			result, err := l.client(runner.Options{}).Apply(t.Context(), site)
			warnings := strings.Join(result.Warnings, "\n")
			if got := l.read("a", "log"); err != nil || got != c.want || !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
				t.Errorf("the log is %q, want %q; warnings: %q; error: %v", got, c.want, warnings, err)
			}
		})
	}
}

// The second stage breaks the service, and the next run has the correction.
func TestFirstOfTwoEqualUpdatesLeavesABrokenHostDrained(t *testing.T) {
	t.Parallel()
	for _, shape := range []string{"one handler", "two handlers", "whole stages"} {
		for _, way := range []string{"apply", "plan"} {
			t.Run(shape+"/"+way, func(t *testing.T) {
				t.Parallel()
				l := newLab(t, "a")
				l.write("a", "unit", "1\n")
				site := func(conf string) recipe {
					s := service{l, "1", conf, shape}
					stage := func(handler string, work tasks.Task) recipes.Role {
						return asRole(func(h *recipes.Host) {
							restart := s.rollingRestart(h)
							restart.Rolling.Gate = []tasks.Task{command.Run{Name: "gate", Script: "! " + sh.Cmd("grep", "-qs", "bad", l.path("a", "conf"))}}
							switch shape {
							case "two handlers":
								restart.Name = handler
							case "whole stages":
								h.RollingUpdate(restart.Rolling)
								restart.Rolling = nil
							}
							h.Task(work).Notify(restart)
						})
					}
					return func(p *recipes.Play) error {
						p.Stage("install", p.Inventory.Hosts(), stage("reload", l.word("a", "unit", "1")))
						p.Stage("configure", p.Inventory.Hosts(), stage("restart", l.word("a", "conf", conf)))
						return nil
					}
				}
				_, err := l.apply(t.Context(), runner.Options{}, site("bad"))
				if err == nil {
					t.Fatal("the first run has succeeded")
				}
				l.write("a", "log", "")
				if way == "plan" {
					err = l.applyPlan(l.planned(site("good")), site("good"))
				} else {
					_, err = l.apply(t.Context(), runner.Options{}, site("good"))
				}
				if got := l.read("a", "log"); err != nil || got != "drain\nrestart\nundrain\n" {
					t.Errorf("the log is %q; error: %v", got, err)
				}
				l.expectNothingPending()
			})
		}
	}
}

func TestPendingHandlerRunsOnceItHasNoRollingUpdate(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	s := service{l: l}
	site := func(restart func(*recipes.Host) *recipes.Handler) recipe {
		return func(p *recipes.Play) error {
			var test recipes.Step
			p.Stage("configure", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
				h.Task(l.word("a", "conf", "good")).Notify(restart(h))
				test = h.Task(command.Read{Name: "test", Script: "! " + sh.Cmd("grep", "-qsx", "test", l.path("a", "broken"))})
			}))
			p.Result(test)
			return nil
		}
	}
	l.write("a", "broken", "test\n")
	_, err := l.apply(t.Context(), runner.Options{}, site(s.rollingRestart))
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.write("a", "broken", "")
	_, err = l.apply(t.Context(), runner.Options{}, site(s.restart))
	l.expectLog("restart\n", err)
}

// A failed restart of the second stage leaves a drained. The first stage then has work for b, so it puts a back into service.
func TestHostIsNotUndrainedWithoutItsPendingRestart(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"apply", "plan"} {
		l := newLab(t, "a", "b")
		l.write("a", "unit", "1\n")
		l.write("b", "unit", "1\n")
		site := func(unitOfB, conf string) recipe {
			stage := func(name string, words map[string]string) recipes.Role {
				return asRole(func(h *recipes.Host) {
					restart := h.Handler("restart", action{Name: "restart", Log: l.path(h.Name, "log"), Unless: l.path(h.Name, "broken")})
					logs := func(word string) []tasks.Task {
						return []tasks.Task{command.Run{Name: word, Script: action{Name: word, Log: l.path(h.Name, "log")}.Do()}}
					}
					restart.Rolling = &recipes.Rolling{Name: "web", Before: logs("drain"), After: logs("undrain")}
					h.Task(l.word(h.Name, name, words[h.Name])).Notify(restart)
				})
			}
			return func(p *recipes.Play) error {
				p.Stage("install", p.Inventory.Hosts(), stage("unit", map[string]string{"a": "1", "b": unitOfB}))
				p.Stage("configure", p.Inventory.Hosts(), stage("conf", map[string]string{"a": conf, "b": conf}))
				return nil
			}
		}
		l.write("a", "broken", "")
		_, err := l.apply(t.Context(), runner.Options{}, site("1", "old"))
		if err == nil {
			t.Fatal("the first run has succeeded")
		}
		l.remove("a", "broken")
		l.write("a", "log", "")
		if way == "plan" {
			err = l.applyPlan(l.planned(site("2", "new")), site("2", "new"))
		} else {
			_, err = l.apply(t.Context(), runner.Options{}, site("2", "new"))
		}
		l.expectLog(strings.Repeat("drain\nrestart\nundrain\n", 2), err)
	}
}

func TestPendingHandlerWaitsForAStageOfTheSameName(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "unit", "1\n")
	s := service{l: l, unit: "1"}
	site := recipe(func(p *recipes.Play) error {
		var version recipes.Step
		err := p.On("all", asRole(s.install), asRole(func(h *recipes.Host) { version = h.Task(command.Read{Name: "version", Script: "echo 1"}) }))
		if _, known := p.Result(version); !known {
			return err
		}
		return p.On("all", asRole(func(h *recipes.Host) {
			h.Task(l.word("a", "conf", "good")).Notify(s.rollingRestart(h))
			h.Task(command.Read{Name: "test", Script: "! " + sh.Cmd("grep", "-qsx", "test", l.path("a", "broken"))})
		}))
	})
	l.write("a", "broken", "test\n")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.write("a", "broken", "")
	_, err = l.apply(t.Context(), runner.Options{}, site)
	l.expectLog("drain\nrestart\nundrain\n", err)
}
