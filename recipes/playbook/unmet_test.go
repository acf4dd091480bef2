package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

// logged returns a task that adds a word to the host's log.
func logged(word string) string { return `{shell: "echo ` + word + ` >>{{ dir }}/log"}` }

// failsUnmet expects a check and a run to fail for an unmet need, without a second attempt.
func (l *lab) failsUnmet(r recipes.Recipe) {
	l.Helper()
	_, err := l.client().Check(l.Context(), r)
	if !unmet.Is(err) {
		l.Errorf("the check ends with %v: %s", err, l.results())
	}
	_, err = l.client().Apply(l.Context(), r)
	if !unmet.Is(err) || runner.ExitCode(err) != 2 {
		l.Errorf("the run ends with %v: %s", err, l.results())
	}
	for _, e := range l.events {
		if unmet.Is(e.Err) && (e.Result == report.Rescued || e.Tries > 1) {
			l.Errorf("%s is %s after %d attempts", e.Task, e.Result, e.Tries)
		}
	}
}

func TestNothingHidesAnUnmetNeed(t *testing.T) {
	t.Parallel()
	const ignored = ", ignore_errors: true, ignore_unreachable: true, failed_when: false, until: false, retries: 2, delay: 0}"
	always := func(task string) string { return "{block: [{no.such.module: }], always: [" + task + "]}" }
	for name, task := range map[string]string{
		"module":           "{no.such.module: " + ignored,
		"short name":       "{nosuchmodule: " + ignored,
		"no_log":           "{no.such.module: , no_log: true" + ignored,
		"run_once":         "{no.such.module: , run_once: true" + ignored,
		"any_errors_fatal": "{no.such.module: , any_errors_fatal: true}",
		"later item":       `{action: "{{ item }}", loop: [fail, no.such.module, ping]}`,
		"rest of a loop":   `{shell: "echo {{ item or item | no.such.filter }} >>{{ dir }}/log", loop: [0, 1]` + ignored,
		"items":            "{debug: , with_no.such.lookup: a" + ignored,
		"default":          `{debug: {msg: "{{ v | default(1) }}"}, vars: {v: "{{ 1 | no.such.filter }}"}` + ignored,
		"is defined":       `{debug: , when: v is defined, vars: {v: "{{ 1 | no.such.filter }}"}` + ignored,
		"debug":            `{debug: {var: v}, vars: {v: "{{ [1] | map('no.such.filter') }}"}` + ignored,
		"assert":           "{assert: {that: 1 is no.such.test}" + ignored,
		"changed_when":     "{debug: , changed_when: 1 is no.such.test" + ignored,
		"until":            "{debug: , until: 1 is no.such.test, ignore_errors: true}",
		"ignore_errors":    `{fail: , ignore_errors: "{{ 1 is no.such.test }}"}`,
		"lookup":           `{debug: {msg: "{{ lookup('no.such.lookup', errors='ignore') }}"}}`,
		"short lookup":     `{debug: {msg: "{{ query('nosuch', errors='warn') }}"}}`,
		"within a lookup":  `{debug: {msg: "{{ lookup('template', 'a.j2', errors='ignore') }}"}}`,
		"template":         `{template: {src: a.j2, dest: "{{ dir }}/log"}` + ignored,
		"Jinja":            `{debug: {msg: "{{ lipsum() }}"}` + ignored,
		"YAML tag":         `{debug: {msg: "{{ '!!set {a}' | from_yaml }}"}` + ignored,
		"encoding":         `{debug: {msg: "{{ lookup('csvfile', 'a', file='a.j2', encoding='cp1252') }}"}` + ignored,
		"action group":     "{ping: , module_defaults: {group/no.such.group: {}}" + ignored,
		"role":             "{include_role: {name: no.such.role}, ignore_errors: true}",
		"rescuable":        "{include_role: {name: nosuch, rescuable: false}}",
		"become method":    "{ping: , become: true, become_user: nobody, become_method: pbrun" + ignored,
		"handler":          "{debug: , changed_when: true, notify: missing}, {meta: flush_handlers}",
		"always fails":     always("{fail: }"),
		"always ends":      always("{meta: end_host}"),
		"always clears":    always("{meta: clear_host_errors}"),
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.write("a.j2", "{{ 1 | no.such.filter }}")
			l.failsUnmet(l.play(`
tasks:
- {block: [` + task + `, ` + logged("next") + `], rescue: [` + logged("rescue") + `], always: [` + logged("always") + `]}
- ` + logged("after") + `
handlers: [{name: missing, no.such.module: ` + ignored + `]`))
			want := "always"
			if strings.Contains(task, "end_host") {
				want = ""
			}
			l.expect(l.read("a/log"), want)
			l.expect(l.read("b/log"), want)
		})
	}
}

func TestUnmetNeedFailsOnlyItsHost(t *testing.T) {
	l := newLab(t, "a", "b")
	l.failsUnmet(playbook.Playbook{Files: []string{l.write("site.yml", `
- {hosts: all, gather_facts: false, tasks: [{no.such.module: , when: inventory_hostname == 'a'}, {meta: clear_host_errors}]}
- {hosts: all, gather_facts: false, tasks: [`+logged("after")+`]}`)}})
	l.expect(l.read("a/log")+"/"+l.read("b/log"), "/after")
}

func TestMissingClientIsAnUnmetNeed(t *testing.T) {
	t.Parallel()
	for name, vars := range map[string]string{
		"chroot": "ansible_connection: chroot, ansible_chroot_exe: /nonexistent",
		"ssh":    "ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_ssh_executable: /nonexistent",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			_, err := l.client().Apply(l.Context(), l.play(`
tasks: [{ping: , ignore_unreachable: true, vars: {`+vars+`}}, `+logged("after")+`]`))
			if !unmet.Is(err) {
				t.Errorf("the run ends with %v: %s", err, l.results())
			}
			l.expect(l.read("a/log"), "")
		})
	}
}

func TestRecipeCannotHideAnUnmetNeed(t *testing.T) {
	l := newLab(t, "a")
	source := l.write("a.j2", "{{ 1 | no.such.filter }}")
	l.failsUnmet(recipe(func(p *recipes.Play) error {
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			playbook.Call(h, "template", `{src: "`+source+`", dest: "{{ dir }}/log"}`).Retry(2, 1).IgnoreFailure()
			playbook.Call(h, "shell", "echo after >>{{ dir }}/log")
			return nil
		}))
	}))
	l.expect(l.read("a/log"), "")
}

func TestUnmetNeedThatOnlyPythonFinds(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.write("collections/ansible_collections/my/old/README", "")
	l.write("action_plugins/reads.py", `from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return {"msg": self._templar.template(task_vars["v"])}
`)
	l.failsUnmet(l.play(`
tasks: [{debug: {msg: "{{ 1 | my.old.newer }}"}, ignore_errors: true}]`))
	l.failsUnmet(l.play(`
tasks: [{reads: , vars: {v: "{{ 1 | no.such.filter }}"}, ignore_errors: true}]`))
}

func TestPluginCannotHideAnUnmetNeed(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.write("lookup_plugins/reads.py", `from ansible import template
from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        text = getattr(template, "trust_as_template", str)("{{ v | default('fallback') }}")
        if terms[0] == "fetches":
            return [variables["v"] is not None]
        if terms[0] == "copies":
            self._templar.available_variables = {"v": variables["v"]}
            return [self._templar.template(text)]
        try:
            return [self._templar.template(text)]
        except Exception:
            return ["fallback"]
`)
	l.write("filter_plugins/own.py", `def field(mapping, key):
    try:
        return mapping[key]
    except Exception:
        return "fallback"
class FilterModule:
    def filters(self):
        return {"field": field}
`)
	for expression, want := range map[string]bool{
		"lookup('reads', 'catches')":                      true,
		"lookup('reads', 'copies')":                       true,
		"m | field('bad')":                                true,
		"[lookup('reads', 'fetches'), m | field('good')]": false,
	} {
		_, err := l.client().Apply(l.Context(), l.play(`
vars: {v: "{{ 1 | no.such.filter }}", m: {good: 1, bad: "{{ v }}"}}
tasks: [{debug: {msg: "{{ `+expression+` }}"}}]`))
		if unmet.Is(err) != want || !want && err != nil {
			t.Errorf("%s: got %v", expression, err)
		}
	}
}

func TestHostWithoutPython(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.write("library/own.py", "from ansible.module_utils.basic import AnsibleModule\n")
	l.fails("the host lacks Python, which the module own needs", l.play(`
vars: {ansible_python_interpreter: /nowhere/python3}
tasks: [{own: , ignore_errors: true}, `+logged("handled")+`, {own: }]`))
	l.expect(l.read("a/log"), "handled")
}

func TestUnsupportedConnectionIsNotIgnored(t *testing.T) {
	l := newLab(t, "a")
	l.fails("winrm", l.play(`
tasks: [{ping: , vars: {ansible_connection: winrm}, ignore_errors: true, ignore_unreachable: true}, `+logged("after")+`]`))
	l.expect(l.read("a/log"), "")
}
