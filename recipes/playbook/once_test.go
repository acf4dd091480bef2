package playbook_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// sharedSchema is a file that all hosts share. A migration must follow its change, and fails until the lab has "fixed".
type sharedSchema struct{ *lab }

func newSharedSchema(t *testing.T) sharedSchema {
	l := sharedSchema{newLab(t, "a", "b")}
	l.write("roles/db/tasks/main.yml", "["+l.change("migrate")+"]")
	l.write("roles/db/handlers/main.yml", "["+l.handler("migrate", "")+"]")
	return l
}

func (l sharedSchema) content() file.Content { return file.Content{Path: l.dir + "/schema", Body: "1"} }

func (l sharedSchema) change(notify string) string {
	return fmt.Sprintf("{copy: {dest: %s/schema, content: '1'}, notify: %s}", l.dir, notify)
}

func (l sharedSchema) script(host string) sh.Script {
	return sh.Script(fmt.Sprintf("test -e %s/fixed && echo %s >>%[1]s/log", l.dir, host))
}

func (l sharedSchema) handler(name, more string) string {
	return fmt.Sprintf("{name: %q, shell: %q, %s}", name, l.script("{{ inventory_hostname }}"), more)
}

func (l sharedSchema) use(module, role string) string {
	return fmt.Sprintf(`%s: {name: "%s/roles/%s"}`, module, l.dir, role)
}

func (l sharedSchema) once(add func(sharedSchema, *recipes.Host)) recipe {
	return func(p *recipes.Play) error {
		p.StageOnce("schema", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { add(l, h); return nil }))
		return nil
	}
}

func (l sharedSchema) failOnStandby(site recipe) {
	l.Helper()
	l.options.Limit = "b"
	l.fails("", site)
	l.options.Limit = ""
	l.expect(l.read("schema"), "1")
	l.write("fixed", "")
}

func TestOnceStageFindsPendingHandlersInYAML(t *testing.T) {
	t.Parallel()
	for name, add := range map[string]func(sharedSchema, *recipes.Host){
		"typed cause": func(l sharedSchema, h *recipes.Host) {
			h.DoThen(l.content(), playbook.Handler(h, l.handler("migrate", "")))
		},
		"typed handler": func(l sharedSchema, h *recipes.Host) {
			h.Handler("migrate", command.Action{Script: l.script(h.Name)})
			playbook.Task(h, l.change("migrate"))
		},
		"call": func(l sharedSchema, h *recipes.Host) {
			playbook.Call(h, "copy", "{dest: "+l.dir+"/schema, content: '1'}").Notify(playbook.Handler(h, l.handler("migrate", "")))
		},
		"topic": func(l sharedSchema, h *recipes.Host) {
			playbook.Handler(h, l.handler("", "listen: topic"))
			playbook.Task(h, l.change("topic"))
			h.Flush()
		},
		"template in the name": func(l sharedSchema, h *recipes.Host) {
			playbook.Handler(h, l.handler("migrate {{ word }}", ""), &word{Word: "shop"})
			playbook.Task(h, l.change("migrate shop"))
		},
		"imported role": func(l sharedSchema, h *recipes.Host) { playbook.Task(h, l.use("import_role", "db")) },
		"included role": func(l sharedSchema, h *recipes.Host) { playbook.Task(h, l.use("include_role", "db")) },
		"role with a parameter": func(l sharedSchema, h *recipes.Host) {
			l.write("roles/db/handlers/main.yml", "["+l.handler("migrate", "when: db == 'shop'")+"]")
			h.AddError(playbook.Role{Name: "db", Dir: l.dir, Vars: "db: shop"}.In(program.PlayOf(h)).On(h))
		},
		"handler of a Go role":   func(l sharedSchema, h *recipes.Host) { playbook.Task(h, l.use("include_role", "notifying")) },
		"condition of a Go role": func(l sharedSchema, h *recipes.Host) { playbook.Task(h, l.use("import_role", "dependent")) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newSharedSchema(t)
			l.goRole("roles/notifying", func(h *recipes.Host, _ *appState) error {
				h.DoThen(l.content(), h.Handler("migrate", command.Action{Script: l.script(h.Name)}))
				return nil
			})
			l.goRole("roles/dependent", func(h *recipes.Host, _ *appState) error {
				cause := h.Task(l.content())
				h.Task(command.Run{Name: "migrate the schema that all hosts share", Script: l.script(h.Name)}).IfChanged(cause)
				return nil
			})
			site := l.once(add)
			l.failOnStandby(site)
			if b := l.check(site).Hosts["b"]; b.Planned+b.Waiting == 0 {
				t.Errorf("the check has nothing for b: %+v", b)
			}
			for range 2 {
				l.expect(fmt.Sprint(l.apply(site).Warnings), "[]")
				l.expect(l.read("log"), "b")
			}
		})
	}
}

func TestOnceStageWarnsOfAHandlerThatMayBeItsOwn(t *testing.T) {
	t.Parallel()
	for name, add := range map[string]func(sharedSchema, *recipes.Host){
		"template": func(l sharedSchema, h *recipes.Host) { playbook.Task(h, l.use("include_role", "{{ 'db' }}")) },
		"After": func(l sharedSchema, h *recipes.Host) {
			h.After(h.Task(command.Read{Name: "read", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
				playbook.Task(h, l.use("include_role", "db"))
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newSharedSchema(t)
			site := l.once(add)
			l.failOnStandby(site)
			l.expect(fmt.Sprint(l.check(site).Hosts["b"].Unchecked), "1")
			if warnings := l.apply(site).Warnings; len(warnings) != 1 || !strings.Contains(warnings[0], "may belong to stage schema") {
				t.Errorf("the warnings are %q", warnings)
			}
			l.options.Limit = "b"
			l.apply(site)
			l.expect(l.read("log"), "b")
		})
	}
}

func TestOnceStageIgnoresTheHandlersOfOtherRoles(t *testing.T) {
	l := newSharedSchema(t)
	l.failOnStandby(l.once(func(l sharedSchema, h *recipes.Host) { playbook.Task(h, l.use("include_role", "db")) }))
	l.write("roles/web/tasks/main.yml", "[{command: 'true', notify: migrate}]")
	l.write("roles/web/handlers/main.yml", "["+l.handler("migrate", "")+"]")
	result := l.apply(l.once(func(l sharedSchema, h *recipes.Host) { playbook.Task(h, l.use("include_role", "web")) }))
	l.expect(fmt.Sprint(l.read("log"), result.Warnings), "a[]")
}
