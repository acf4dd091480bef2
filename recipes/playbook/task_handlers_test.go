package playbook_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestHandlersOfBothKinds(t *testing.T) {
	l := newLab(t, "a")
	site := func(text string) recipe {
		return onAll(func(h *recipes.Host) error {
			w := word{Word: "early"}
			l.restart(h)
			check := playbook.Handler(h, `
				name: check
				shell: echo {{ word }} {{ wrote is changed }} >>{{ dir }}/log
				notify: restart`, &w)
			playbook.Handler(h, `{listen: topic, shell: "echo heard >>{{ dir }}/log"}`)
			playbook.Handler(h, `{name: idle, fail: }`)
			h.Task(file.Content{Path: l.dir + "/a/one", Body: text}).Notify(check)
			playbook.Task(h, `{name: write, copy: {dest: "{{ dir }}/two", content: `+text+`}, register: wrote, notify: topic}`)
			playbook.Task(h, `{name: read, command: "true", register: out, changed_when: out.rc != 0, notify: idle, check_mode: false}`)
			w.Word = "late"
			return nil
		})
	}
	l.apply(site("x"))
	l.expect(l.read("a/log"), "late True heard restart")
	l.apply(site("x"))
	l.expect(l.read("a/log"), "late True heard restart")
	l.check(site("y"))
	l.expect(strings.NewReplacer(l.dir, "", "Gathering Facts=ok ", "").Replace(l.results()),
		"file /a/one=planned write=planned read=waiting handler restart=ok check=planned shell=planned idle=waiting handler restart=planned")
}

func TestHandlersInYAMLStayPending(t *testing.T) {
	l := newLab(t, "a")
	site := func(gate string) recipe {
		return onAll(func(h *recipes.Host) error {
			l.restart(h)
			typed := playbook.Handler(h, `{name: typed, shell: "echo typed >>{{ dir }}/log"}`)
			playbook.Handler(h, `{name: own, shell: "echo own >>{{ dir }}/log", when: wrote is changed}`)
			h.Task(file.Content{Path: l.dir + "/a/one", Body: "x"}).Notify(typed)
			playbook.Task(h, `{copy: {dest: "{{ dir }}/two", content: x}, register: wrote, notify: [own, restart]}`)
			playbook.Task(h, `{command: "true", register: out, changed_when: out.rc != 0, notify: [restart, typed]}`)
			playbook.Task(h, `{command: "`+gate+`", changed_when: false}`)
			return nil
		})
	}
	l.fails("command", site("false"))
	if got := l.results(); !strings.HasSuffix(got, "handler own=skipped") {
		t.Errorf("the first run reports %s", got)
	}
	l.check(site("true"))
	for range 2 {
		l.apply(site("true"))
		l.expect(l.read("a/log"), "restart typed own")
	}
}

func TestFlushesRunHandlersOfBothKinds(t *testing.T) {
	l := newLab(t, "a")
	site := onAll(func(h *recipes.Host) error {
		both := []*recipes.Handler{playbook.Handler(h, `{name: check, shell: "echo check >>{{ dir }}/log"}`), l.restart(h)}
		h.Task(command.Run{Name: "change", Script: ":"}).Notify(both...)
		playbook.Task(h, `{meta: flush_handlers, when: ansible_system == "Linux"}`)
		playbook.Task(h, `{name: again, shell: "echo 1 >>{{ dir }}/log", notify: [restart, check]}`)
		h.Flush()
		say(h, "2")
		return nil
	})
	l.check(site)
	l.expect(l.results(), "Gathering Facts=ok command change=planned check=planned handler restart=planned again=planned check=planned handler restart (flushed early)=planned say=planned check=ok handler restart=ok")
	l.apply(site)
	l.expect(l.read("a/log"), "check restart 1 check restart 2")
}

func TestFailedLoopNotifiesNoHandler(t *testing.T) {
	l := newLab(t, "a")
	l.apply(onAll(func(h *recipes.Host) error {
		l.restart(h)
		playbook.Handler(h, `{name: own, shell: "echo own >>{{ dir }}/log"}`)
		playbook.Task(h, `{command: "{{ item }}", loop: ["false", "true"], notify: [restart, own], ignore_errors: true}`)
		playbook.Task(h, `{command: "{{ item }}", loop: ["true", "false"], notify: [restart, own]}`).IgnoreFailure()
		h.Flush()
		return nil
	}))
	if left, _ := filepath.Glob(l.dir + "/a/state/owed/to-*"); len(left) > 0 || l.read("a/log") != "" {
		t.Errorf("has run: %q, pending: %v", l.read("a/log"), left)
	}
}

func TestHandlerDeclaredAgainWithOtherValues(t *testing.T) {
	l := newLab(t, "a")
	var text string
	twice := func(h *recipes.Host) error {
		for _, item := range []string{"one", "two"} {
			playbook.Handler(h, text, vars.Named("item", item), vars.Named("site", map[string]string{"item": item, "unit": "web"}))
		}
		return nil
	}
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error { return twice(h) })
	for _, site := range []recipes.Recipe{onAll(twice), l.play("\nroles: [app]")} {
		for _, text = range []string{
			`{name: "restart {{ item }}", command: "true"}`,
			`{name: restart, command: "echo {{ item }}"}`,
			`{name: restart, command: "true", failed_when: item == "one"}`,
		} {
			l.fails("and differ in item;", site)
		}
		var warns bool
		for text, warns = range map[string]bool{
			`{name: restart, command: "echo item {{ site.unit }}"}`:                      false,
			`{name: restart, command: "echo {{ item }} {{ site.unit }}", loop: [web]}`:   true,
			`{name: restart, command: "echo {{ item }}", loop: "{{ [item] }}"}`:          true,
			`{name: restart, command: "echo {{ registered | default(item) }}"}`:          true,
			`{name: restart, command: "true", when: "item in registered | default([])"}`: true,
			`{name: restart, command: "true", when: "item == dir"}`:                      true,
			`{name: restart, command: "echo {{ site.unit | password_hash('md5') }}"}`:    true,
			`{name: restart, command: "echo {{ [1, 2] | shuffle }} {{ site.unit }}"}`:    true,
			`{name: restart, command: "echo {{ lookup('template', 't.j2') }}"}`:          true,
			`{name: restart, command: "echo {{ vars['it' + 'em'] }}"}`:                   true,
			`{name: restart, command: "true", with_template: t.j2}`:                      true,
			`{name: restart, assert: {that: item == "two"}}`:                             true,
			`{name: restart, template: {src: ` + l.write("t.j2", "") + `, dest: x}}`:     true,
		} {
			l.apply(site)
			if strings.Contains(fmt.Sprint(l.warnings()), "runs only with the last") != warns {
				t.Errorf("%s: got the warnings %q", text, l.warnings())
			}
		}
	}
}

func TestHandlerDeclaredAgainWithAnOverwrittenField(t *testing.T) {
	l := newLab(t, "a")
	var text string
	twice := func(h *recipes.Host) error {
		var w word
		for _, w.Word = range []string{"one", "two"} {
			playbook.Handler(h, text, &w)
		}
		return nil
	}
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error { return twice(h) })
	for _, site := range []recipes.Recipe{onAll(twice), l.play("\nroles: [app]")} {
		var warns bool
		for text, warns = range map[string]bool{`{name: restart, command: "echo {{ word }}"}`: true, `{name: restart, command: echo word}`: false} {
			l.apply(site)
			if strings.Contains(fmt.Sprint(l.warnings()), "values of word, but runs only with the last") != warns {
				t.Errorf("%s: got the warnings %q", text, l.warnings())
			}
		}
	}
}

// Only b has the first tasks, so they move the flush that a has already got.
func TestHandlerOfAnImportedRoleRunsOnceAtAFlush(t *testing.T) {
	l := newLab(t, "a", "b")
	l.write("roles/app/tasks/main.yml", `[{shell: "[ {{ inventory_hostname }} = a ] || sleep 0.2; echo stopped >>`+l.dir+`/all", notify: migrate}]`)
	l.write("roles/app/handlers/main.yml", `[{name: migrate, shell: "echo migrated >>`+l.dir+`/all", run_once: true}]`)
	l.apply(onAll(func(h *recipes.Host) error {
		if h.Name == "b" {
			playbook.Task(h, "ping:")
			playbook.Task(h, "ping:")
		}
		playbook.Task(h, `import_role: {name: `+l.dir+`/roles/app}`)
		h.Flush()
		return nil
	}))
	l.expect(l.read("all"), "stopped stopped migrated")
}
