package playbook_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// say appends a template to the host's log.
func say(h *recipes.Host, text string, values ...vars.Struct) recipes.Step {
	return playbook.Task(h, `{name: say, shell: "echo `+text+` >>{{ dir }}/log"}`, values...)
}

func TestTasksShareWhatTheySet(t *testing.T) {
	l := newLab(t, "a", "b")
	l.apply(recipe(func(p *recipes.Play) error {
		var first recipes.Step
		p.Stage("first", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			w := word{Word: "then"}
			first = playbook.Task(h, `

				name: print
				command: echo {{ item }}-{{ word }}-{{ inventory_hostname }}
				loop: [1, 2]
				when: item > 1
				register: printed`, &w)
			w.Word = "later"
			playbook.Task(h, `set_fact: {system: "{{ ansible_facts.system }}"}`)
			say(h, "{{ hostvars.b.printed.results[1].stdout }}")
			return nil
		}))
		if _, known := p.Result(first); !known { // the play is built again
			return nil
		}
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			say(h, "{{ system }} {{ printed.results[1].stdout }} {{ role_name }}")
			return nil
		}))
	}))
	l.expect(l.read("a/log"), "2-then-b Linux 2-then-a playbook")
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

func TestBlocksAndIncludesInATask(t *testing.T) {
	l := newLab(t, "a")
	role := l.dir + "/roles/other"
	l.write("roles/other/tasks/main.yml", "- {shell: 'echo role >>{{ dir }}/log', notify: [theirs, restart]}\n- meta: end_role\n- fail:\n")
	l.write("roles/other/handlers/main.yml", "- {name: theirs, shell: 'echo theirs >>{{ dir }}/log'}\n")
	l.apply(onAll(func(h *recipes.Host) error {
		l.restart(h)
		playbook.Task(h, `
			block:
			  - include_vars: testdata/included/vars.yml
			  - fail:
			rescue:
			  - include_tasks: testdata/included/tasks.yml
			    loop: [1, 2]
			always:
			  - copy:
			      dest: "{{ dir }}/text"
			      content: |
			        one

			        two`)
		playbook.Task(h, `include_role: {name: `+role+`}`)
		playbook.Task(h, `import_tasks: testdata/included/tasks.yml`, vars.Named("item", 3))
		playbook.Task(h, `shell: wc -l <{{ dir }}/text >>{{ dir }}/log`)
		return nil
	}))
	l.expect(l.read("a/log"), "included-1 included-2 role included-3 3 restart theirs")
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

func TestTasksInAnotherAccount(t *testing.T) {
	l := newLab(t, "a", "b")
	a, _ := l.inv.Host("a")
	gate := word{Word: "stop"}
	account := command.Run{Name: "account", Script: `basename "$hrun_state" >>` + sh.Word(l.dir+"/a/log")}
	site := onAll(func(h *recipes.Host) error {
		l.restart(h)
		for i := range 10 {
			playbook.Task(h, `{copy: {dest: "{{ dir }}/{{ item }}", content: x}, notify: restart, `+otherAccount+`}`, vars.Named("item", i))
			if i == 0 && h.Name == "b" { // a is waiting in the other account
				h.Task(account).On(a)
			}
		}
		if h.Name == "a" {
			h.Task(account)
		}
		playbook.Task(h, `{fail: {msg: stopped}, when: word == "stop"}`, &gate)
		return nil
	})
	l.fails("stopped", site)
	gate.Word = "go on"
	l.apply(site)
	l.expect(l.read("a/log"), "state state state state restart")
	if left, _ := filepath.Glob(l.dir + "/*/*/owed/to-*"); len(left) > 0 {
		t.Errorf("still pending: %v", left)
	}
	if trips := l.check(site).Hosts["b"].Trips; trips > 7 {
		t.Errorf("the check takes %d round trips", trips)
	}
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
	l.refuses("the task write has changed", made, site("edited", "field"))
	l.refuses("the task write has changed", made, site("text", "edited"))
	l.must(l.applyPlan(made, site("text", "field")))
	l.expect(fmt.Sprint(l.read("a/conf"), l.read("a/log") != ""), "made field texttrue")
}

func TestTasksShareRoundTrips(t *testing.T) {
	l := newLab(t, "a")
	site := func(first string) recipe {
		return onAll(func(h *recipes.Host) error {
			restart := l.restart(h)
			for i := range 30 {
				text := map[bool]string{true: first, false: "x"}[i == 0]
				playbook.Task(h, `{copy: {dest: "{{ dir }}/{{ item }}", content: "{{ word }}"}, notify: restart}`, vars.Named("item", i), &word{Word: text})
				if i%3 == 0 {
					h.Task(file.Content{Path: fmt.Sprint(l.dir, "/a/typed", i), Body: "x"}).Notify(restart)
				}
			}
			return nil
		})
	}
	trips := func(r runner.Result) string { return fmt.Sprint(r.Hosts["a"].Trips) }
	l.apply(site("x"))
	l.expect(trips(l.apply(site("x"))), "2") // the facts, and all else
	l.expect(trips(l.check(site("x"))), "2")
	l.expect(trips(l.apply(site("y"))), "4")
}

func TestTasksSurviveTakeovers(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": ""})
	f.recipe = func(string) recipes.Recipe {
		return onAll(func(h *recipes.Host) error {
			h.Handler("restart", scripted{":"})
			shown := playbook.Handler(h, `{name: show, debug: {msg: "{{ hostvars[groups.all[0]].wrote.changed }}"}}`)
			playbook.Task(h, `{lineinfile: {dest: "{{ dir }}/log", line: one}, register: wrote, notify: restart}`)
			playbook.Task(h, `{ping: , run_once: true, register: once}`)
			playbook.Task(h, `{name: last, assert: {that: once.ping == "pong"}, changed_when: true}`).Notify(shown)
			return nil
		})
	}
	f.agree(&durabletest.Engine{Dies: func(queue string, n int) bool { return n < 60 && n%8 == map[string]int{"a": 3, "b": 7}[queue] }},
		"last=changed, handler restart=changed, show=ok")
}

func TestPrintedSecretInATaskIsRefused(t *testing.T) {
	token := sh.NewSecret("hunter2hunter2")
	for where, add := range map[string]func(*recipes.Host){
		"text":  func(h *recipes.Host) { say(h, fmt.Sprint(token)) },
		"field": func(h *recipes.Host) { say(h, "{{ word }}", &word{Word: fmt.Sprint(token)}) },
	} {
		_, err := recipes.Build(recipestest.Inventory(t, "a\n"), nil, recipe(func(p *recipes.Play) error {
			p.Conceal(token)
			return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
				add(h)
				return nil
			}))
		}))
		if !errors.As(err, new(*recipes.UnrevealedError)) {
			t.Errorf("in its %s: %v", where, err)
		}
	}
}

func TestTheSizeOfATaskCostsOnlyOnceForAllHosts(t *testing.T) {
	inv := recipestest.Inventory(t, "web[1:200]\n")
	allocations := func(tasks int) float64 {
		block := "block:\n" + strings.Repeat("- command: echo\n", tasks)
		site := recipe(func(p *recipes.Play) error {
			return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
				playbook.Task(h, block)
				return nil
			}))
		})
		return testing.AllocsPerRun(1, func() { recipes.Must(recipes.Build(inv, nil, site)) })
	}
	small, large := allocations(1), allocations(20)
	if large > 2*small {
		t.Errorf("%v allocations for a block of 1 task, but %v for one of 20", small, large)
	}
}

func TestTextsOfATaskHaveAllThatItMayUse(t *testing.T) {
	imported := newLab(t).write("build.yml", "- shell: make >/srv/imported")
	inv := recipestest.Inventory(t, `a out="{{ root }}/dist" root=/srv/site other=/srv/unused`+"\n")
	play, err := recipes.Build(inv, nil, onAll(func(h *recipes.Host) error {
		playbook.Task(h, `shell: compile >{{ out }}/{{ word }}`, &word{Word: "binary"})
		playbook.Task(h, "import_tasks: "+imported)
		playbook.Task(h, `set_fact: {made: /srv/fact}`)
		playbook.Task(h, `shell: unrelated-task`)
		playbook.Handler(h, `{name: pack, shell: tar cf /srv/handler .}`)
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	texts := strings.Join(program.TextsOf(play.Stages[0].Hosts[0].Work[0].Task), "\n")
	for _, want := range []string{"compile >", "binary", "/dist", "/srv/site", "/srv/imported", "/srv/fact", "/srv/handler", "recipes/playbook"} {
		if !strings.Contains(texts, want) {
			t.Errorf("%q is missing", want)
		}
	}
	if strings.Contains(texts, "/srv/unused") || strings.Contains(texts, "unrelated-task") {
		t.Errorf("got too much:\n%s", texts)
	}
}
