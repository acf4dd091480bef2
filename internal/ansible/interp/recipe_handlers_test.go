package interp_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestAHandlerSeesWhatOnlyGoHasAssigned(t *testing.T) {
	l := newLab(t, "a")
	l.apply(onAll(func(h *recipes.Host) error {
		var s struct {
			vars.Flat
			Color string    `hrun:"assigned"`
			Shade vars.YAML `hrun:"assigned"`
		}
		err := vars.Bind(h, &s)
		s.Color, s.Shade = "red", "dark {{ color }}"
		h.Task(command.Run{Name: "change", Script: ":"}).Notify(playbook.Handler(h, `{name: say, shell: "echo {{ shade }} >>{{ dir }}/log"}`, &s))
		return err
	}))
	l.expect(l.read("a/log"), "dark red")
}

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
	l.contains(l.check(site("y")).results(), "check=planned shell=planned idle=waiting")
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
	l.expect(l.read("a/log")+l.records(), "")
}

func TestTaskOfARecipeImportsAGoRole(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		conf := s.conf(h).Notify(h.Handler("restart", s.logs("restart")), playbook.Notified(h, "theirs"))
		playbook.Task(h, echo("{{ app_port }}"), s).IfChanged(conf)
		s.gate(h)
		return nil
	})
	l.write("roles/stranger/role.go", "package role\n")
	site := func(role string) recipes.Recipe {
		return recipe(func(p *recipes.Play) error {
			return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
				playbook.Task(h, "{import_role: {name: "+l.dir+"/roles/"+role+"}, vars: {app_port: 7}}")
				playbook.Handler(h, "{name: theirs, "+echo("theirs")+"}")
				return nil
			}))
		})
	}
	l.fails("stranger is written in Go", site("stranger"))
	l.expect(l.results(), "")
	l.check(site("app"))
	l.fails("gate", site("app"))
	l.write("a/fixed", "")
	l.apply(site("app"))
	l.apply(site("app"))
	l.expect(l.read("a/log")+l.records(), "7 theirs restart")
}
