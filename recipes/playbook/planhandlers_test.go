package playbook_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// notifier adds work that notifies the handler restart in a run, although a check cannot be sure of that.
type notifier func(l *lab, h *recipes.Host, restart *recipes.Handler)

// afterUnknown adds work that depends on a result which a check cannot get.
func (l *lab) afterUnknown(h *recipes.Host, work func(h *recipes.Host)) {
	h.Task(file.Content{Path: l.dir + "/a/one", Body: "1"})
	read := h.Task(command.Read{Name: "read", Script: sh.Cmd("cat", l.dir+"/a/one")})
	h.After(read, func(h *recipes.Host, _ recipes.Result) error {
		work(h)
		return nil
	})
}

// spoil adds a script that alters the file a/kept without naming it.
func (l *lab) spoil(h *recipes.Host) {
	h.Task(command.Run{Name: "spoil", Script: sh.Cmd("sh", l.dir+"/spoil.sh")})
}

func (l *lab) provisional(h *recipes.Host) recipes.Step {
	l.spoil(h)
	return h.Task(file.Content{Path: l.dir + "/a/kept", Body: "kept\n"})
}

func (l *lab) waiting(h *recipes.Host) recipes.Step {
	h.Task(command.Run{Name: "spoil", Script: "echo >>" + sh.Word(l.dir+"/a/kept")})
	return h.Task(file.Content{Path: l.dir + "/a/kept", Body: "kept\n"})
}

// unmodeled declares the path that its task alters, but not how.
type unmodeled struct {
	tasks.Task
	path string
}

func (u unmodeled) Effects(string) tasks.Effects {
	return tasks.Effects{Reads: tasks.Path.Of(u.path), Alters: tasks.Path.Of(u.path)}
}

func newNotifierLab(t *testing.T) *lab {
	l := newLab(t, "a")
	l.write("a/kept", "kept\n")
	l.write("spoil.sh", "echo >>"+l.dir+"/a/kept")
	return l
}

const (
	restartInYAML = `{name: restart, shell: "echo restart >>{{ dir }}/log"}`
	notifyInYAML  = `{name: write, copy: {dest: "{{ dir }}/two", content: x}, notify: restart}`
)

func notifiers() map[string]notifier {
	two := func(l *lab) file.Content { return file.Content{Path: l.dir + "/a/two", Body: "2"} }
	return map[string]notifier{
		"after a read": func(l *lab, h *recipes.Host, restart *recipes.Handler) {
			l.afterUnknown(h, func(h *recipes.Host) { h.Task(two(l)).Notify(restart) })
		},
		"after a call": func(l *lab, h *recipes.Host, restart *recipes.Handler) {
			h.After(playbook.Call(h, "command", "{cmd: 'true'}"), func(h *recipes.Host, _ recipes.Result) error {
				h.Task(two(l)).Notify(restart)
				return nil
			})
		},
		"YAML after a read": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			l.afterUnknown(h, func(h *recipes.Host) { playbook.Task(h, notifyInYAML) })
		},
		"flushed after a read": func(l *lab, h *recipes.Host, restart *recipes.Handler) {
			l.afterUnknown(h, func(h *recipes.Host) { h.Task(two(l)).Notify(restart) })
			playbook.Task(h, "meta: flush_handlers")
		},
		"waiting":     func(l *lab, h *recipes.Host, restart *recipes.Handler) { l.waiting(h).Notify(restart) },
		"provisional": func(l *lab, h *recipes.Host, restart *recipes.Handler) { l.provisional(h).Notify(restart) },
		"provisional, flushed": func(l *lab, h *recipes.Host, restart *recipes.Handler) {
			l.provisional(h).Notify(restart)
			h.Flush()
		},
		"waiting YAML": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			playbook.Task(h, "{command: echo x, register: out}")
			playbook.Task(h, `{copy: {dest: "{{ dir }}/two", content: "{{ out.stdout }}"}, notify: restart}`)
		},
		"provisional YAML": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			l.spoil(h)
			playbook.Task(h, `{copy: {dest: "{{ dir }}/kept", content: "kept\n"}, notify: restart}`)
		},
		"waiting call": func(l *lab, h *recipes.Host, restart *recipes.Handler) {
			l.waiting(h)
			playbook.Call(h, "lineinfile", "{path: "+l.dir+"/a/kept, line: more}").Notify(restart)
		},
		"provisional call": func(l *lab, h *recipes.Host, restart *recipes.Handler) {
			l.spoil(h)
			playbook.Call(h, "copy", "{dest: "+l.dir+`/a/kept, content: "kept\n"}`).Notify(restart)
		},
		"YAML if a waiting task changes": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			cause := l.waiting(h)
			playbook.Task(h, notifyInYAML).IfChanged(cause)
		},
		"YAML if a provisional task changes": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			cause := l.provisional(h)
			playbook.Task(h, notifyInYAML).IfChanged(cause)
		},
		"a loop if a provisional task changes": func(l *lab, h *recipes.Host, restart *recipes.Handler) {
			cause := l.provisional(h)
			playbook.Task(h, `{copy: {dest: "{{ dir }}/{{ item }}", content: x}, loop: [x, y]}`).IfChanged(cause).Notify(restart)
		},
		"a template as a name if a provisional task changes": func(l *lab, h *recipes.Host, restart *recipes.Handler) {
			cause := l.provisional(h)
			playbook.Task(h, `{name: "on {{ inventory_hostname }}", copy: {dest: "{{ dir }}/two", content: x}}`).IfChanged(cause).Notify(restart)
		},
		"YAML if a task changes that waits for no script": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			kept := file.Content{Path: l.dir + "/a/kept", Body: "kept\n"}
			h.Task(unmodeled{file.Content{Path: kept.Path}, kept.Path})
			cause := h.Task(kept)
			playbook.Task(h, notifyInYAML).IfChanged(cause)
		},
		"YAML in a rescue": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			h.Try(func(h *recipes.Host) error {
				h.Task(command.Run{Name: "fail", Script: "false"})
				return nil
			}).Rescue(func(h *recipes.Host) error {
				playbook.Task(h, notifyInYAML)
				return nil
			})
		},
		"a handler after a read": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			first := playbook.Handler(h, `{name: first, command: "true", notify: restart}`)
			l.afterUnknown(h, func(h *recipes.Host) { h.Task(two(l)).Notify(first) })
		},
		"a handler of a provisional task": func(l *lab, h *recipes.Host, _ *recipes.Handler) {
			first := playbook.Handler(h, `{name: first, command: "true", notify: restart}`)
			l.provisional(h).Notify(first)
		},
	}
}

func TestPlanAllowsHandlersThatMayBeNotified(t *testing.T) {
	handlers := map[string]string{
		"Go":       "",
		"YAML":     restartInYAML,
		"loop":     `{name: restart, shell: "echo {{ item }} >>{{ dir }}/log", loop: [restart]}`,
		"template": `{name: "on {{ inventory_hostname }}", listen: restart, shell: "echo restart >>{{ dir }}/log"}`,
	}
	for name, notify := range notifiers() {
		for kind, text := range handlers {
			if kind != "Go" && kind != "YAML" && name != "after a read" && name != "provisional" {
				continue
			}
			t.Run(name+"/"+kind, func(t *testing.T) {
				l := newNotifierLab(t)
				l.planAndApply(onAll(func(h *recipes.Host) error {
					if text == "" {
						notify(l, h, l.restart(h))
					} else {
						notify(l, h, playbook.Handler(h, text))
					}
					return nil
				}))
				l.expect(l.read("a/log"), "restart")
			})
		}
	}
}

func TestCheckShowsAHandlerInYAMLThatMayBeNotified(t *testing.T) {
	for name, want := range map[string]string{"after a read": "restart=waiting", "provisional": "restart=ok"} {
		t.Run(name, func(t *testing.T) {
			l := newNotifierLab(t)
			l.check(l.notifying(name))
			if got := l.results(); !strings.HasSuffix(got, want) {
				t.Errorf("the check reports %s", got)
			}
			shown := l.events[slices.IndexFunc(l.events, func(e report.Event) bool { return e.Task == "restart" })]
			if shown.Result == report.OK && !shown.Provisional {
				t.Error("it is not provisional")
			}
			if shown.Err != nil && !strings.HasPrefix(shown.Err.Error(), "runs only if notified; it depends") {
				t.Errorf("it waits because %v", shown.Err)
			}
		})
	}
}

func (l *lab) notifying(name string) recipe {
	return onAll(func(h *recipes.Host) error {
		notifiers()[name](l, h, playbook.Handler(h, restartInYAML))
		return nil
	})
}

func TestOnlyAnEarlierPlanMayLackAHandlerInYAML(t *testing.T) {
	for _, name := range []string{"after a read", "provisional"} {
		t.Run(name, func(t *testing.T) {
			l := newNotifierLab(t)
			r := l.notifying(name)
			made := l.saved(r)
			made.Tasks = slices.DeleteFunc(made.Tasks, func(t plan.Task) bool { return t.Task == "restart" })
			err := l.applyPlan(made, r)
			if err == nil || !strings.Contains(err.Error(), "out of date") {
				t.Errorf("in the current format: %v", err)
			}
			made.Format = 6
			err = l.applyPlan(made, r)
			if err != nil {
				t.Fatal(err)
			}
			l.expect(l.read("a/log"), "restart")
			warnings := strings.Join(l.warnings(), "")
			if !strings.Contains(warnings, "restart (stage all) made a change") {
				t.Errorf("warnings: %q", warnings)
			}
		})
	}
}
