package playbook_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// logStep adds a task in Go that logs a name.
func logStep(l *lab, h *recipes.Host, name string) recipes.Step {
	return h.Task(command.Run{Name: "log " + name, Script: "echo " + sh.Word(name) + " >>" + sh.Word(filepath.Join(l.dir, h.Name, "log"))})
}

// logInYAML does the same in YAML.
func logInYAML(_ *lab, h *recipes.Host, name string) recipes.Step {
	return playbook.Task(h, `{name: "log {{ word }}", shell: "echo {{ word }} >>{{ dir }}/log"}`, &word{Word: name})
}

func TestLoopInAnyOrderIsAppliedAsPlanned(t *testing.T) {
	t.Parallel()
	for name, turn := range map[string]func(l *lab, h *recipes.Host, name string){
		"a handler in YAML": func(l *lab, h *recipes.Host, name string) {
			logStep(l, h, name).Notify(playbook.Handler(h, `{name: reload, command: "true"}`))
		},
		"a task in YAML": func(l *lab, h *recipes.Host, name string) { logInYAML(l, h, name) },
		"a call": func(l *lab, h *recipes.Host, name string) {
			playbook.Call(h, "shell", "echo {{ word }}", &word{Word: name})
			logStep(l, h, name)
		},
		"another text for each item": func(_ *lab, h *recipes.Host, name string) {
			reload := playbook.Handler(h, fmt.Sprintf(`{name: reload %s, command: "true"}`, name))
			playbook.Task(h, fmt.Sprintf(`{name: log %s, shell: "echo %[1]s >>{{ dir }}/log"}`, name)).Notify(reload)
			h.Flush()
		},
		"a condition": func(l *lab, h *recipes.Host, name string) {
			reload := playbook.Handler(h, `{name: reload, command: "true"}`)
			if name == "bob" {
				logInYAML(l, h, name)
			} else {
				logStep(l, h, name).Notify(reload)
			}
			h.Flush()
		},
		"run_once": func(l *lab, h *recipes.Host, name string) {
			playbook.Task(h, `{shell: "echo {{ word }} >>`+l.dir+`/once", run_once: true}`, &word{Word: name})
			logInYAML(l, h, name)
		},
		"a block": func(l *lab, h *recipes.Host, name string) {
			reload := playbook.Handler(h, `{name: reload, command: "true"}`)
			h.Try(recipes.RoleFunc(func(h *recipes.Host) error {
				playbook.Task(h, `set_fact: {current: "{{ word }}"}`, &word{Word: name})
				playbook.Task(h, `{name: "log {{ current }}", shell: "echo {{ current }} >>{{ dir }}/log"}`).Notify(reload)
				h.Flush()
				return nil
			})).Always(recipes.RoleFunc(func(h *recipes.Host) error {
				h.Debug("done with %s", name)
				return nil
			}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.options.StrictPlan = true
			var mu sync.Mutex
			random := soak.Random(t)
			r := onAll(func(h *recipes.Host) error {
				mu.Lock()
				defer mu.Unlock()
				names := strings.Fields("ann bob cyd dan")
				random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
				for _, name := range names {
					turn(l, h, name)
				}
				return nil
			})
			job := recipes.Must(l.client().Prepare(l.Context(), r))
			made, _, err := job.Plan(l.Context())
			path := filepath.Join(l.dir, "plan")
			l.must(err, made.Write(path))
			planned := map[string][]string{} // by host
			for _, task := range made.Tasks {
				if _, name, logs := strings.Cut(task.Task, "log "); logs {
					planned[task.Host] = append(planned[task.Host], name)
				}
			}
			l.must(l.applyPlan(recipes.Must(plan.Read(path)), r))
			for _, host := range []string{"a", "b"} {
				l.expect(l.read(host+"/log"), strings.Join(planned[host], " "))
				l.expect(strings.Join(slices.Sorted(slices.Values(planned[host])), " "), "ann bob cyd dan")
			}
			if name == "run_once" {
				l.expect(l.read("once"), l.read("a/log"))
			}
		})
	}
}

// orders has the items of each host's loop.
type orders map[string][]string

// applyInOtherOrders makes a plan in which hosts a and b have ann, bob and cyd, and applies it with other orders.
func (l *lab) applyInOtherOrders(role func(h *recipes.Host, names []string)) {
	l.Helper()
	names := orders{"a": {"ann", "bob", "cyd"}, "b": {"ann", "bob", "cyd"}}
	r := onAll(func(h *recipes.Host) error {
		role(h, names[h.Name])
		return nil
	})
	made, _, err := recipes.Must(l.client().Prepare(l.Context(), r)).Plan(l.Context())
	l.must(err)
	names = orders{"a": {"cyd", "bob", "ann"}, "b": {"bob", "ann", "cyd"}}
	l.must(l.applyPlan(made, r))
}

// The hosts had one order when the plan was made, so each gets the result of run_once for its own item.
func TestPlanPairsTheTurnsOfRunOnce(t *testing.T) {
	l := newLab(t, "a", "b")
	l.applyInOtherOrders(func(h *recipes.Host, names []string) {
		for _, name := range names {
			playbook.Task(h, `{set_fact: {got: "{{ word }}"}, run_once: true}`, &word{Word: name})
			say(h, "{{ word }}={{ got }}", &word{Word: name})
		}
	})
	l.expect(l.read("b/log"), "ann=ann bob=bob cyd=cyd")
}

// Host b is slow, so a would start a migration early unless it waits for b at the same item.
func TestHostsOfAPlanWaitForEachOtherInItsOrder(t *testing.T) {
	t.Parallel()
	for name, flushes := range map[string]bool{"tasks": false, "handlers": true} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.applyInOtherOrders(func(h *recipes.Host, names []string) {
				playbook.Task(h, "ping:")
				for _, name := range names {
					stop := playbook.Task(h, `shell: "[ {{ inventory_hostname }} = a ] || sleep 0.2; echo `+name+` >>`+l.dir+`/all"`)
					migrate := `{name: migrate ` + name + `, shell: "echo migrated >>` + l.dir + `/all", run_once: true}`
					switch {
					case !flushes:
						playbook.Task(h, migrate)
					case name == "ann": // a flush of another line
						stop.Notify(playbook.Handler(h, migrate))
						h.Flush()
					default:
						stop.Notify(playbook.Handler(h, migrate))
						h.Flush()
					}
				}
			})
			l.expect(l.read("all"), "ann ann migrated bob bob migrated cyd cyd migrated")
		})
	}
}

// What a flush adds depends on the handlers and the tasks in YAML before it, and so on the order.
func TestPlanKeepsItsOrderAroundAFlushBeforeTheFirstHandler(t *testing.T) {
	t.Parallel()
	for name, first := range map[string]func(l *lab, h *recipes.Host){
		"a handler": func(l *lab, h *recipes.Host) {
			logStep(l, h, "bob").Notify(h.Handler("reload", command.Action{Script: "echo reload >>" + sh.Word(filepath.Join(l.dir, h.Name, "log"))}))
		},
		"a handler in YAML": func(l *lab, h *recipes.Host) {
			logStep(l, h, "bob").Notify(playbook.Handler(h, `{name: reload, shell: "echo reload >>{{ dir }}/log"}`))
		},
		"a task in YAML": func(l *lab, h *recipes.Host) {
			logInYAML(l, h, "bob")
			logInYAML(l, h, "reload")
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.options.StrictPlan = true
			l.applyInOtherOrders(func(h *recipes.Host, names []string) {
				for _, name := range names {
					if name == "bob" {
						first(l, h)
					} else {
						logStep(l, h, name)
					}
					h.Flush()
				}
			})
			l.expect(l.read("a/log"), "ann bob reload cyd")
			l.expect(l.read("b/log"), "ann bob reload cyd")
		})
	}
}
