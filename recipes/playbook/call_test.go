package playbook_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

type word struct {
	vars.Flat
	Word string
}

func onAll(role recipes.RoleFunc) recipe {
	return func(p *recipes.Play) error { return p.On("all", role) }
}

// restart declares a handler that adds to the host's log.
func (l *lab) restart(h *recipes.Host) *recipes.Handler {
	return h.Handler("restart", scripted{"echo restart >>" + sh.Word(l.dir+"/"+h.Name+"/log")})
}

func ExampleCall() {
	t := new(testing.T) // of the test that this is

	inv, err := inventory.New(inventory.Host{Name: "web1"})
	if err != nil {
		t.Fatal(err)
	}
	site := onAll(func(h *recipes.Host) error {
		settings := struct {
			vars.Flat
			Port int
		}{Port: 8080}
		restart := h.Handler("restart app", systemd.Restart("app"))
		playbook.Call(h, "ini_file", `{path: /etc/app.ini, option: port, value: "{{ port }}"}`, &settings).Notify(restart)
		return nil
	})
	world := recipestest.Simulate(t, recipestest.Build(t, inv, site))
	fmt.Print(world.Apply(), world.Apply())
	// Output:
	// stage all
	//   web1
	//     module ini_file /etc/app.ini
	//       arguments: absent -> {"path": "/etc/app.ini", "option": "port", "value": 8080}
	//     handler restart app
}

func TestCallIsOneTask(t *testing.T) {
	l := newLab(t, "a", "b")
	site := func(text string) recipe {
		return onAll(func(h *recipes.Host) error {
			wrote := playbook.Call(h, "ansible.builtin.copy", `

				content: "{{ word }} {{ inventory_hostname }}"
				dest: "{{ dir }}/conf"
			`, &word{Word: text}).Notify(l.restart(h))
			playbook.Call(h, "shell", `"echo follows >>{{ dir }}/log"`).IfChanged(wrote)
			return nil
		})
	}
	results := func() string { return strings.ReplaceAll(l.results(), l.dir, "") }
	l.check(site("{{ 1 }}"))
	l.expect(results()+l.read("a/conf"), "module copy /a/conf=planned module shell=planned handler restart=planned")
	l.apply(site("{{ 1 }}"))
	l.expect(l.read("b/conf")+", "+l.read("b/log"), "{{ 1 }} b, follows restart")
	for _, run := range []func(...recipes.Recipe) runner.Result{l.check, l.apply} {
		run(site("{{ 1 }}"))
		l.expect(results(), "module copy /a/conf=ok module shell=ok handler restart=ok")
	}
	l.expect(l.read("a/log"), "follows restart")
}

func TestResultOfACall(t *testing.T) {
	l := newLab(t, "a")
	site := recipe(func(p *recipes.Play) error {
		var echo recipes.Step
		p.Stage("first", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.After(playbook.Call(h, "stat", `path="{{ dir }}/log"`), func(h *recipes.Host, r recipes.Result) error {
				var found struct{ Stat struct{ Exists bool } }
				err := json.Unmarshal([]byte(r.Stdout), &found)
				playbook.Call(h, "shell", `{cmd: "echo {{ word }} >>{{ dir }}/log"}`, &word{Word: fmt.Sprint(found.Stat.Exists)})
				return err
			})
			echo = playbook.Call(h, "shell", "echo out; exit 3").IgnoreFailure()
			return nil
		}))
		r, known := p.Result(echo)
		if !known {
			return nil
		}
		var ran struct{ Stdout string }
		return errors.Join(json.Unmarshal([]byte(r.Stdout), &ran), p.On("all", l.logs(fmt.Sprint(ran.Stdout, " ", r.Status, r.Err != nil))))
	})
	l.check(site)
	l.expect(strings.ReplaceAll(l.results(), l.dir, ""), "module stat /a/log=ok module shell=planned module shell=planned stages after module shell=waiting")
	l.apply(site)
	l.expect(l.read("a/log"), "true out 3 true")
}

func TestOptionsOfACall(t *testing.T) {
	l := newLab(t, "a", "b")
	l.options.Limit, l.options.Filter.SkipTags = "a", []string{"extra"}
	b, _ := l.inv.Host("b")
	l.apply(onAll(func(h *recipes.Host) error {
		playbook.Call(h, "shell", `"echo try >>{{ dir }}/log; test $(wc -l <{{ dir }}/log) = 2"`).Retry(3, time.Millisecond)
		playbook.Call(h, "fail", "").Tags("extra")
		playbook.Call(h, "shell", "test -d "+l.dir+"/b/state").On(b).Notify(l.restart(h))
		h.Try(func(h *recipes.Host) error {
			playbook.Call(h, "command", "sleep 600").Timeout(time.Second)
			return nil
		}).Rescue(l.logs("rescue"))
		return nil
	}))
	l.expect(l.read("a/log"), "try try rescue restart")
}

func TestHandlersFollowTheResultOfABridgedCall(t *testing.T) {
	l := newLab(t, "a")
	site := func(gate string) recipe {
		return onAll(func(h *recipes.Host) error {
			playbook.Call(h, "call_once", `{path: "{{ dir }}/done"}`).Notify(l.restart(h))
			h.Task(command.Read{Name: "gate", Script: sh.Script(gate)})
			return nil
		})
	}
	l.write("library/call_once", `#!/bin/sh
# WANT_JSON
path=$(sed 's/.*"path": *"\([^"]*\)".*/\1/' "$1")
if [ -e "$path" ]; then echo '{"changed": false}'; else : >"$path"; echo '{"changed": true}'; fi
`)
	l.useConfig("[defaults]\nlibrary = " + l.dir + "/library\n")
	l.fails("gate", site("false"))
	l.apply(site("true")) // the call changes nothing, but its handler is still pending
	l.expect(l.read("a/log"), "restart")
	l.apply(site("true"))
	l.expect(l.read("a/log"), "restart")
}

func TestTemplateModuleHasVariablesAndFacts(t *testing.T) {
	l := newLab(t, "a")
	source := l.write("t.j2", "{{ word }} {{ ansible_facts.system }}")
	l.apply(onAll(func(h *recipes.Host) error {
		playbook.Call(h, "template", `{src: `+source+`, dest: "{{ dir }}/conf"}`, &word{Word: "on"})
		return nil
	}))
	l.expect(l.read("a/conf"), "on Linux")
}

func TestMistakesInACallAreFoundBeforeTheRun(t *testing.T) {
	l := newLab(t, "a")
	for _, c := range [][3]string{
		{"lineinfiel", "{}", `did you mean "lineinfile"?`},
		{"file", "{path: /x, stat: absent}", "stat"},
		{"file", `{path: "{{ dri }}"}`, "call_test.go:"},
		{"file", "[a]", "must be a mapping"},
		{"include_tasks", "more.yml", "only makes sense in a playbook"},
	} {
		l.fails(c[2], onAll(func(h *recipes.Host) error {
			playbook.Call(h, c[0], c[1]).Notify(l.restart(h))
			return nil
		}))
		l.expect(l.results(), "")
	}
}

func TestSavedPlanHoldsACallToItsArguments(t *testing.T) {
	l := newLab(t, "a")
	site := func(text string) recipe {
		return onAll(func(h *recipes.Host) error {
			playbook.Call(h, "shell", `"touch {{ dir }}/conf"`)
			playbook.Call(h, "lineinfile", `{path: "{{ dir }}/conf", line: "{{ word }}"}`, &word{Word: text})
			return nil
		})
	}
	made := l.pinned(site("reviewed"))
	l.refuses("a call of the module lineinfile has changed", made, site("edited"))
	l.must(l.applyPlan(made, site("reviewed")))
	l.expect(l.read("a/conf"), "reviewed")
}

func TestSimulatedCall(t *testing.T) {
	inv := recipestest.Inventory(t, "a\n")
	site := func(port string) *recipes.Play {
		return recipestest.Build(t, inv, onAll(func(h *recipes.Host) error {
			restart := h.Handler("restart", systemd.Restart("app"))
			playbook.Call(h, "not.installed.rule", `{port: "{{ word }}"}`, &word{Word: port}).Notify(restart)
			playbook.Call(h, "not.installed.rule", `{port: 22}`)
			h.After(playbook.Call(h, "stat", "{path: /etc/old}"), func(h *recipes.Host, r recipes.Result) error {
				if strings.Contains(r.Stdout, `"exists": true`) {
					h.Do(file.Content{Path: "/etc/old", Body: "obsolete"})
				}
				return nil
			})
			return nil
		}))
	}
	world := recipestest.Simulate(t, site("80"))
	world.Outputs("a", "module stat /etc/old", `{"stat": {"exists": true}}`)
	world.Fail("a", "module not.installed.rule")
	if got := world.Apply(); !strings.Contains(got, "module not.installed.rule, failed") {
		t.Errorf("first run:\n%s", got)
	}
	if got := world.Apply(); !strings.Contains(got, "/etc/old") || !strings.Contains(got, "handler restart") {
		t.Errorf("second run:\n%s", got)
	}
	if got := world.Check(); got != "" {
		t.Errorf("left:\n%s", got)
	}
	if got := recipestest.SimulateAfter(t, site("80"), site("81")).Apply(); strings.Count(got, "arguments:") != 1 || !strings.Contains(got, "handler restart") {
		t.Errorf("after a change:\n%s", got)
	}
}

func TestCallsSurviveTakeovers(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": ""})
	f.recipe = func(string) recipes.Recipe {
		return onAll(func(h *recipes.Host) error {
			wrote := playbook.Call(h, "lineinfile", `{dest: "{{ dir }}/log", line: one}`).Notify(h.Handler("restart", scripted{":"}))
			h.After(wrote, func(h *recipes.Host, r recipes.Result) error {
				playbook.Call(h, "debug", `{msg: "{{ word }}"}`, &word{Word: fmt.Sprint("changed: ", r.Changed)})
				return nil
			})
			pinged := playbook.Call(h, "ping", "").IfChanged(wrote)
			playbook.Call(h, "fail", "").IfChanged(pinged)
			return nil
		})
	}
	f.agree(&durabletest.Engine{Dies: func(queue string, n int) bool { return n < 40 && n%8 == map[string]int{"a": 3, "b": 7}[queue] }},
		"module ping=ok, module fail=ok, handler restart=changed")
}
