package interp_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestPlanPinsWhatItsRunMayRead(t *testing.T) {
	write := func(content string) string { return `copy: {dest: /x, content: "{{ out.stdout }}` + content + `"}` }
	forEach(t, "a b", map[string]example{
		"nothing":           {"ping: ", ""},
		"variable":          {write("{{ port }}"), "variable port"},
		"through another":   {write("{{ url }}"), "variable port, variable url"},
		"printed variable":  {"debug: {var: url}", ""},
		"any variable":      {write("{{ vars[out.stdout] }}"), "variable dir, variable port, variable url, variable which"},
		"environment":       {write("{{ lookup('env', 'APP') }}"), "environment variable APP"},
		"in a condition":    {`{command: echo, when: "out.stdout == lookup('env', 'APP')"}`, "environment variable APP"},
		"in a loop":         {`{command: echo, loop: "{{ [out.stdout, lookup('env', 'APP')] }}"}`, "environment variable APP"},
		"of a skipped task": {`{command: "echo {{ lookup('env', 'APP') }}", when: out is failed}`, "environment variable APP"},
		"printed one":       {`debug: {msg: "{{ lookup('env', 'APP') }}"}`, ""},
		"token":             {write("{{ lookup('env', 'APP_TOKEN') }}"), "APP_TOKEN"},
		"printed token":     {`debug: {msg: "{{ lookup('env', 'APP_TOKEN') }}"}`, ""},
		"file":              {write("{{ lookup('file', 'build.txt') }}"), "file build.txt"},
		"printed file":      {`debug: {msg: "{{ lookup('file', 'build.txt') }}"}`, ""},
		"also copied":       {`debug: {msg: "{{ lookup('file', 'build.txt') }}"}, copy: {src: "{{ 'bui' ~ 'ld.txt' }}", dest: /x}`, "file build.txt"},
		"password":          {write("{{ lookup('password', 'build.txt') }}"), ""},
		"template":          {"{template: {src: '{{ which }}/t.j2', dest: /x}, when: out.rc == 0}", "file conf/t.j2, variable port, variable which"},
		"tree":              {"{copy: {src: '{{ which }}', dest: /x}, when: out.rc == 0}", "file conf/t.j2, variable port, variable which"},
		"groups":            {write("{{ groups.all }}"), "group all, group ungrouped"},
		"printed groups":    {"debug: {var: groups}", ""},
	}, func(l *lab, tasks string) string {
		l.setVariables("{port: 1, url: 'x:{{ port }}', which: conf}")
		for name, text := range (files{"build.txt": "1", "conf/t.j2": "{{ port }}", "conf/run.log": "", "files/run.log": ""}) {
			l.write(name, text)
		}
		in := l.pinned(l.tasks(unknown + tasks)).inputs
		names := append(slices.Sorted(maps.Keys(maps.Collect(in.All))), in.SecretEnv...)
		l.contains(names, "file site.yml")
		return strings.Join(slices.DeleteFunc(names, func(name string) bool { return name == "file site.yml" }), ", ")
	})
}

// JOB stands for a template that reads an input.
var flowsOfInputs = []struct {
	name, play string
	pinned     bool
}{
	{"debug", `tasks: [{name: Show the job, debug: {msg: "job JOB"}}]`, false},
	{"key=value", `tasks: [{ansible.builtin.debug: "msg=JOB"}]`, false},
	{"unread register", `tasks: [{debug: {msg: "JOB"}, register: shown}]`, false},
	{"play variable", `vars: {id: "JOB"}` + "\n" + `tasks: [{name: Show the id, debug: {var: id}}]`, false},
	{"set_fact", `tasks: [{set_fact: {id: "JOB", port: 80}}, {debug: {var: id}}, {command: "echo {{ port }}"}]`, false},
	{"success_msg", `tasks: [{assert: {that: [true], success_msg: "JOB"}}]`, false},
	{"handler", `tasks: [{command: "true", notify: say}]` + "\n" + `handlers: [{name: say, debug: {msg: "JOB"}}]`, false},
	{"beside hostvars", `vars: {id: "JOB"}` + "\n" + `tasks: [{debug: {var: id}}, {command: "echo {{ hostvars['a'].dir }}"}]`, false},

	{"registered debug", `tasks: [{debug: {msg: "JOB"}, register: shown}, {command: "echo {{ late.stdout }} {{ shown.msg }}"}]`, true},
	{"used set_fact", `tasks: [{set_fact: {id: "JOB"}}, {set_fact: "next={{ id }}"}, {command: "echo {{ late.stdout }} {{ next }}"}]`, true},
	{"condition", `vars: {id: "JOB"}` + "\n" + `tasks: [{debug: {var: id}}, {command: "true", when: "late.stdout == id"}]`, true},
	{"condition of set_fact", `vars: {id: "JOB"}` + "\n" + `tasks: [{set_fact: {go: 1}, when: "id == late.stdout"}, {command: "true", when: go is defined}]`, true},
	{"assertion", `vars: {id: "JOB"}` + "\n" + `tasks: [{assert: {that: ["id != late.stdout"]}}]`, true},
	{"changed_when", `tasks: [{debug: {msg: "JOB"}, changed_when: "_task.result.msg == late.stdout"}]`, true},
	{"hostvars", `tasks: [{set_fact: {id: "JOB"}}, {command: "echo {{ hostvars['a'][late.stdout] }}"}]`, true},
	{"template", `tasks: [{set_fact: {id: "JOB"}}, {template: {src: id.j2, dest: "{{ dir }}/id"}}]`, true},
	{"rescue", `vars: {id: "JOB"}` + "\n" + `tasks: [{debug: {var: id}}, {block: [{command: "true"}], rescue: [{command: "echo {{ id }}"}]}]`, true},
	{"role parameter", `vars: {id: "JOB"}` + "\n" + `roles: [{role: app, debug: "{{ id }}"}]`, true},
	{"condition of a role", `vars: {id: "JOB"}` + "\n" + `roles: [{role: app, debug: true, when: id != late.stdout}]`, true},
	{"merge_variables", `vars: {app__id: "JOB"}` + "\n" + `tasks: [{debug: {var: app__id}}, {command: "echo {{ late.stdout or lookup('community.general.merge_variables', '__id$') }}"}]`, true},
	{"pipe", `vars: {id: "JOB"}` + "\n" + `tasks: [{debug: {msg: "{{ lookup('pipe', 'true ' ~ id) }}"}, when: late.rc == 0}]`, true},
}

func TestPlanPinsOnlyInputsThatCanReachAChange(t *testing.T) {
	l := newLab(t, "a")
	l.write("build.txt", "1")
	l.write("id.j2", "{{ late.stdout }} {{ id }}")
	l.write("roles/app/tasks/main.yml", `[{command: "echo {{ late.stdout }} {{ debug }}"}]`)
	l.setVariables("pipeline: p1")
	for _, flow := range flowsOfInputs {
		for input, template := range map[string]string{
			"environment variable CI_JOB_ID": "{{ lookup('env', 'CI_JOB_ID') }}",
			"file build.txt":                 "{{ lookup('file', 'build.txt') }}",
			"variable pipeline":              "{{ pipeline }}",
		} {
			in := l.pinned(l.play("\npre_tasks: [{command: echo dir, register: late}]\n" + strings.ReplaceAll(flow.play, "JOB", template))).inputs
			if isIdle := slices.Contains(in.Idle(), input); in.Has(input) != flow.pinned || isIdle == flow.pinned {
				t.Errorf("%s: %s is pinned: %t, and idle: %t", flow.name, input, in.Has(input), isIdle)
			}
		}
	}
}

func TestPlanPinsAPrintedInputThatIsAlsoReadByAComputedName(t *testing.T) {
	l := newSerialLab(t, "a")
	book := l.play(`
tasks:
  - debug: {msg: "{{ lookup('env', 'APP_URL') }}"}
  - {command: echo 2, register: late}
  - command: echo {{ late.stdout }} {{ lookup('env', 'APP_' ~ 'URL') }}`)
	t.Setenv("APP_URL", "reviewed")
	made := l.pinned(book)
	t.Setenv("APP_URL", "other")
	l.refuses("environment variable APP_URL", made, book)
}

func TestPlanPinsTheAnswersToPrompts(t *testing.T) {
	l := newLab(t, "a")
	book := l.play(`
vars_prompt: [{name: word, private: false}]
tasks:
  - {command: echo 2, register: version}
  - shell: echo {{ version.stdout }} {{ word }} >{{ dir }}/log`)
	answer := "reviewed"
	book.Ask = func(string, bool) (string, error) { return answer, nil }
	made := l.pinned(book)
	answer = "other"
	l.refuses("the answer for word", made, book)
}

func TestPlanPinsARoleOfAGoRecipe(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/web/tasks/main.yml", `
- {command: echo 2, register: version}
- template: {src: log.j2, dest: "{{ dir }}/log"}`)
	l.write("roles/web/templates/log.j2", "{{ version.stdout }} {{ word }}")
	site := func(vars string) recipe {
		return func(p *recipes.Play) error {
			return p.On("all", playbook.Role{Name: "web", Dir: l.dir, Vars: vars}.In(p))
		}
	}
	made := l.pinned(site("word: reviewed"))
	l.refuses("the parameter list of a role", made, site("word: edited"))
	l.write("roles/web/templates/log.j2", "{{ version.stdout }} edited")
	l.refuses("file roles/web/templates/log.j2", made, site("word: reviewed"))
}

func TestPlanPinsAGoRole(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.After(s.log(h, "first"), func(h *recipes.Host, _ recipes.Result) error {
			s.conf(h).Notify(h.Handlers[len(h.Handlers)-1])
			return logPort(h, s)
		})
		h.Handler("restart", s.logs("restart"))
		return nil
	})
	set := func(port string) {
		l.write("group_vars/all.yml", "app_port: "+port)
		l.load()
	}
	set("1")
	b := l.play("\nroles: [app]")
	made := l.pinned(b)
	set("2")
	l.refuses("variable app_port", made, b)
	set("1")
	l.write("roles/app/role.go", "package edited\n")
	l.refuses("file roles/app/role.go", made, b)
	l.write("roles/app/role.go", "package role\n")
	l.write("roles/app/role_test.go", "package role\n")
	l.must(l.applyPlan(made, b))
	l.expect(l.read("a/log"), "first one1 restart")
}

func TestPlanPinsTheSettingsThatChangeWhatATaskDoes(t *testing.T) {
	l := newLab(t, "a")
	site := l.tasks("ping: ")
	made := l.pinned(site)
	for name, setting := range map[string]string{"hash_behaviour": "merge", "private_role_vars": "yes", "ansible_managed": "ours"} {
		l.useConfig("[defaults]\n" + name + " = " + setting)
		l.refuses("setting "+name, made, site)
	}
}

func TestPlanPinsTheVariablesOfOtherHostsOnlyIfItReadsThem(t *testing.T) {
	forEach(t, "a b", map[string]example{
		"own":      {"port", "false"},
		"hostvars": {"hostvars.b.port", "true"},
	}, func(l *lab, variable string) string {
		l.limit = "a"
		l.setVariables("port: 1")
		site := l.tasks("command: 'echo {{ " + variable + " }}'")
		made := l.pinned(site)
		l.write("host_vars/b.yml", "port: 2")
		l.load()
		return fmt.Sprint(errors.Is(l.applyPlan(made, site), errStale))
	})
}
