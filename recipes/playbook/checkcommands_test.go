package playbook_test

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestCheckCommandsReachRolesWithinRecipes(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/web/tasks/main.yml", `- {shell: "echo read >>{{ dir }}/log", changed_when: false}`)
	on := func(r playbook.Role) recipe { return func(p *recipes.Play) error { return p.On("all", r.In(p)) } }
	l.check(on(playbook.Role{Name: "web", Dir: l.dir}))
	l.expect(l.read("a/log"), "")
	l.check(on(playbook.Role{Name: "web", Dir: l.dir, CheckCommands: true}))
	l.expect(l.read("a/log"), "read")
	if _, err := l.client().Check(program.WithBuild(t.Context(), func(b *program.Build) { b.CheckCommands = true }), on(playbook.Role{Name: "web", Dir: l.dir})); err != nil {
		t.Fatal(err)
	}
	l.expect(l.read("a/log"), "read read")
}

func TestCheckCommandsReachWorkers(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: all
  tasks:
  - {command: "echo {{ inventory_hostname }}", changed_when: false, register: out}
  - say: saw {{ hostvars.b2.out.stdout }}`)})
	f.check = true
	f.recipe = func(checkout string) recipes.Recipe {
		return playbook.Playbook{Files: []string{filepath.Join(checkout, "site.yml")}, CheckCommands: true}
	}
	f.agree(&durabletest.Engine{}, "a1: command=ok, saw b2=ok")
}

func TestSavedPlanApprovesWhatItsCheckHasRun(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	l := newLab(t, "a")
	l.planAndApply(l.play(`
tasks:
- {name: read, command: echo 1, changed_when: false, check_mode: false}
- {name: ask, uri: {url: "` + server.URL + `"}, changed_when: false, check_mode: false}
- {name: write, copy: {dest: "{{ dir }}/log", content: done}}`))
	l.expect(l.results(), "read=ok ask=ok write=changed")
}

func TestCheckRunsNoCommandThatAPlannedChangeRulesOut(t *testing.T) {
	l := newLab(t, "a")
	l.write("a/old", "")
	site := l.play(`
module_defaults: {shell: {chdir: "{{ dir }}"}}
tasks:
- {name: make, copy: {dest: "{{ dir }}/new", content: a}}
- {name: remove, file: {path: "{{ dir }}/old", state: absent}}
- {name: created, shell: echo created >>log creates=new, changed_when: false}
- {name: removed, shell: echo removed >>log removes=old, changed_when: false}
- {name: delegated, shell: echo delegated >>log creates=new, changed_when: false, delegate_to: localhost}
- {name: due, shell: echo due >>log creates=none, changed_when: false}
- {name: run, command: "true"}
- {name: may be created, shell: echo maybe >>log creates=none, changed_when: false}
- {name: done, shell: echo done >>log creates=log, changed_when: false}`)
	site.CheckCommands = true
	l.check(site)
	l.expect(l.results(),
		"make=planned remove=planned created=waiting removed=waiting delegated=waiting due=ok run=planned may be created=waiting done=ok")
	l.expect(l.read("a/log"), "due")
}
