package interp_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A Go recipe may have tasks in YAML, and calls of single modules.

type word struct {
	vars.Flat
	Word string
}

func onAll(role recipes.RoleFunc) recipe {
	return func(p *recipes.Play) error { return p.On("all", role) }
}

// say appends a template to the host's log.
func say(h *recipes.Host, text string, values ...vars.Struct) recipes.Step {
	return playbook.Task(h, `{name: say, shell: "echo `+text+` >>{{ dir }}/log"}`, values...)
}

// restart declares a handler that adds to the host's log.
func (l *lab) restart(h *recipes.Host) *recipes.Handler {
	return h.Handler("restart", scripted{"echo restart >>" + sh.Word(l.dir+"/"+h.Name+"/log")})
}

// logs is a Go role that adds a word to the host's log.
func (l *lab) logs(word string) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		h.Task(command.Run{Name: word, Script: "echo " + sh.Word(word) + " >>" + sh.Word(l.dir+"/"+h.Name+"/log")})
		return nil
	}
}

func TestFieldsOfATaskHaveTheirRanks(t *testing.T) {
	l := newLab(t, "a")
	l.apply(onAll(func(h *recipes.Host) error {
		r := struct {
			vars.Flat
			Default  string
			Derived  string `default:"{{ default }}+"`
			Assigned string `hrun:"assigned"`
		}{Default: "default"}
		err := vars.Bind(h, &r)
		r.Assigned = "go"
		playbook.Task(h, `{shell: "echo {{ derived }} {{ assigned }} >>{{ dir }}/log", vars: {default: own}}`, &r)
		playbook.Task(h, `set_fact: {default: set, assigned: yaml}`, &r)
		say(h, "{{ derived }} {{ assigned }}", &r)
		r.Assigned = "again"
		say(h, "{{ assigned }}", &r)
		return err
	}))
	l.expect(l.read("a/log"), "own+ go set+ yaml again")
}

func TestTagsOfATask(t *testing.T) {
	l := newLab(t, "a")
	l.filter = recipes.Filter{Tags: []string{"on"}, SkipTags: []string{"off"}}
	l.apply(onAll(func(h *recipes.Host) error {
		l.restart(h)
		say(h, "untagged")
		say(h, "go").Tags("on")
		playbook.Task(h, `
			block:
			  - {shell: "echo yaml >>{{ dir }}/log", tags: "on", notify: restart}
			  - {fail: , tags: ["on", "off"]}
			  - fail:`)
		h.Try(func(h *recipes.Host) error { say(h, "body"); return nil }).Always(l.logs("always"))
		return nil
	}))
	l.expect(l.read("a/log"), "go yaml restart")
}

func TestMistakesInATaskChangeNothing(t *testing.T) {
	l := newLab(t, "a")
	for text, want := range map[string]string{
		"lineinfiel: {}":                          `did you mean "lineinfile"?`,
		"\n\tping:\n\twen: true":                  "recipe_test.go:",
		"- ping:":                                 "without a leading dash",
		"import_tasks: missing.yml":               "missing.yml was not found",
		"{meta: end_play, when: false}":           "meta: end_play cannot end the tasks of a Go recipe",
		"block: [{meta: end_role}]":               "meta: end_role cannot",
		"{name: x, debug: {msg: '{{ 1 | no }}'}}": "filter no",
	} {
		l.fails(want, onAll(func(h *recipes.Host) error {
			err := l.logs("before")(h)
			playbook.Task(h, text).Notify(l.restart(h))
			return err
		}))
	}
	for text, want := range map[string]string{"ping:": "needs a name", "{name: x, block: []}": "cannot be a block", "{name: restart, ping: }": "two different handlers"} {
		l.fails(want, onAll(func(h *recipes.Host) error {
			say(h, "task").Notify(l.restart(h), playbook.Handler(h, text))
			return nil
		}))
	}
	l.expect(l.read("a/log"), "")
}

func TestResultOfATask(t *testing.T) {
	l := newLab(t, "a")
	l.apply(onAll(func(h *recipes.Host) error {
		for _, step := range []recipes.Step{
			playbook.Task(h, `{command: "true"}`),
			playbook.Task(h, `{command: "true", changed_when: false}`),
			playbook.Task(h, `{command: "true", when: false}`),
			playbook.Task(h, `{command: "false", ignore_errors: true, changed_when: false}`),
			playbook.Task(h, `{fail: }`).IgnoreFailure(),
			recipes.Step{}.Notify(l.restart(h)),
		} {
			h.After(step, func(h *recipes.Host, r recipes.Result) error {
				say(h, fmt.Sprintf("%.1v%.1v%.1v", fmt.Sprint(r.Changed), fmt.Sprint(r.Skipped), fmt.Sprint(r.Err != nil)))
				return nil
			})
		}
		say(h, "never").IfChanged(recipes.Step{})
		h.Try(func(h *recipes.Host) error {
			playbook.Task(h, `{name: broken, fail: {msg: why}}`)
			return nil
		}).Rescue(func(h *recipes.Host) error {
			say(h, "{{ ansible_failed_task.name }} {{ ansible_failed_result.msg }} {{ ansible_play_hosts[0] }}")
			return nil
		})
		return nil
	}))
	l.expect(l.read("a/log"), "tff fff ftf fff fft ftf broken why a")
}

func TestRunOnceAmongHostsWithDifferentSteps(t *testing.T) {
	l := newLab(t, "a", "b", "c")
	l.apply(onAll(func(h *recipes.Host) error {
		if h.Name == "a" {
			h.Do(command.Run{Name: "one", Script: ":"}, command.Run{Name: "two", Script: ":"})
		} else if h.Name == "c" {
			playbook.Task(h, `set_fact: {only: c}`)
		}
		playbook.Task(h, `{shell: "echo {{ hostvars.c.only }}{{ inventory_hostname }} >>{{ dir }}/../once; cat {{ dir }}/../once", run_once: true, register: once}`)
		say(h, "{{ once.stdout }}")
		return nil
	}))
	l.expect(l.read("once")+" "+l.read("b/log")+" "+l.read("c/log"), "ca ca ca")
}

func TestAnyErrorsFatalStopsTypedTasks(t *testing.T) {
	l := newLab(t, "a", "b")
	l.useConfig("[defaults]\nany_errors_fatal = true\n")
	l.fails("failed", onAll(func(h *recipes.Host) error {
		playbook.Task(h, `{fail: {msg: failed}, when: inventory_hostname == "b"}`)
		return l.logs("after")(h)
	}))
	l.expect(l.read("a/log"), "")
}

func TestHostListsFollowTypedTasks(t *testing.T) {
	l := newLab(t, "a", "b", "c")
	l.fails("broken", recipe(func(p *recipes.Play) error {
		s := p.Stage("all", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			if h.Name == "b" {
				h.Task(command.Run{Name: "broken", Script: "false"})
			}
			say(h, "{{ [ansible_play_hosts_all, ansible_play_hosts, ansible_play_batch] | map('join') | join(' ') }}")
			return nil
		}))
		s.Serial, s.MaxFail = recipes.Batches{recipes.Hosts(2)}, recipes.Hosts(1)
		return nil
	}))
	l.expect(l.read("a/log")+", "+l.read("c/log"), "abc ac a, abc ac c")
}

func TestSavedPlanHoldsATaskToItsTextAndFields(t *testing.T) {
	l := newLab(t, "a")
	site := func(text, field string) recipe {
		return onAll(func(h *recipes.Host) error {
			playbook.Handler(h, `{name: log, shell: "echo {{ ansible_date_time.iso8601_micro }} >>{{ dir }}/log"}`)
			playbook.Task(h, `{shell: "echo made", register: made}`)
			playbook.Task(h, `{name: write, copy: {dest: "{{ dir }}/conf", content: "{{ made.stdout }} {{ word }} `+text+`"}, notify: log}`, &word{Word: field})
			return nil
		})
	}
	made := l.pinned(site("text", "field"))
	l.refuses("the task write", made, site("edited", "field"))
	l.refuses("the task write", made, site("text", "edited"))
	l.must(l.applyPlan(made, site("text", "field")))
	l.expect(fmt.Sprint(l.read("a/conf"), l.read("a/log") != ""), "made field texttrue")
}

func TestOptionsOfAStepBecomeKeywords(t *testing.T) {
	work := func(l *lab, h *recipes.Host) error {
		b, _ := l.inv.Host("b")
		playbook.Task(h, "{name: limited, ping: }").Timeout(1500 * time.Millisecond)
		playbook.Task(h, "{name: delegated, ping: }").On(b)
		playbook.Task(h, "{name: other, ping: }").As("app")
		playbook.Task(h, "{name: retried, command: 'false'}").Retry(3, 2*time.Second).IgnoreFailure()
		h.Become()
		return nil
	}
	const want = "2s, root's shell (and home), @b, app, [2s 2s]"
	forEach(t, "a b", map[string]example{"in a recipe": {"", want}, "in a Go role": {"app : ", want}}, func(l *lab, role string) string {
		l.limit = "a"
		var site recipes.Recipe = onAll(func(h *recipes.Host) error { return work(l, h) })
		if role != "" {
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error { return work(l, h) })
			site = l.play("\nroles: [app]")
		}
		l.apply(site)
		limited := l.step(role + "limited")
		return fmt.Sprintf("%s, %s, %s, %s, %v", limited.Timeout, loginOf(limited), loginOf(l.step(role+"delegated")), l.step(role+"other").User, l.pauses)
	})
}

func TestCallOfAModuleGivesTheRecipeItsResult(t *testing.T) {
	l := newLab(t, "a")
	var got recipes.Result
	site := func(name, arguments string) recipe {
		return onAll(func(h *recipes.Host) error {
			h.After(playbook.Call(h, name, arguments).IgnoreFailure(), func(_ *recipes.Host, r recipes.Result) error {
				got = r
				return nil
			})
			return nil
		})
	}
	l.apply(site("shell", "echo out; exit 3"))
	l.expect(fmt.Sprint(l.results(), " ", got.Status, got.Skipped), "module shell=rescued 3 false")
	l.contains(got.Stdout, `"stdout": "out"`)
	l.fails("only makes sense in a playbook", site("set_fact", "{x: 1}"))
	l.refuses("a call of the module shell", l.pinned(site("shell", "echo reviewed")), site("shell", "echo edited"))
}

func TestLookaheadProbesTheLaterTasksOfARecipeButChainsNone(t *testing.T) {
	l := newLab(t, "a")
	var all []string
	l.onStep = func(s *program.Step, ahead program.Lookahead, _ *program.Outcome) error {
		if s.Title == "first" {
			ahead(true, naming(&all))
		}
		return nil
	}
	l.apply(onAll(func(h *recipes.Host) error {
		playbook.Task(h, first)
		playbook.Task(h, next)
		return nil
	}))
	l.expect(strings.Join(all, " "), "next=likely")
}

func TestTaskUsesTheConnectionOfItsRecipeWithItsOwnBecome(t *testing.T) {
	forEach(t, "a", map[string]example{
		"no keyword":    {"", "2222 false"},
		"become":        {"become: true", "2222 true"},
		"another login": {"port: 23", "23 false"},
	}, func(l *lab, keyword string) string {
		l.apply(recipe(func(p *recipes.Play) error {
			hosts := p.Inventory.Hosts()
			hosts[0].Connection.Port = 2222
			p.Stage("all", hosts, recipes.RoleFunc(func(h *recipes.Host) error {
				playbook.Task(h, "{name: earlier, ping: , port: 24}")
				playbook.Task(h, "{ping: , "+keyword+"}")
				return nil
			}))
			return nil
		}))
		shell := l.step("ping").shell
		return fmt.Sprint(shell.Port, shell.Become.Enabled)
	})
}

func TestRetryNeedsASingleCallWithoutRetriesOfItsOwn(t *testing.T) {
	l := newLab(t, "a")
	for _, text := range []string{"block: [ping: ]", "include_tasks: " + l.write("t.yml", "[]"), "{ping: , retries: 1}", "{ping: , until: true}"} {
		l.fails("Retry needs a task that calls one module", onAll(func(h *recipes.Host) error {
			playbook.Task(h, text).Retry(2, time.Second)
			return nil
		}))
	}
}
