package playbook_test

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/plan"
)

// script returns a module that needs no Ansible, and claims to support check mode.
func script(body string) string { return "#!/bin/sh\n# WANT_JSON _ansible_check_mode\n" + body + "\n" }

// silentPort returns a port on loopback for a host that no task should connect to.
func (l *lab) silentPort() int {
	host, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		l.Fatal(err)
	}
	l.Cleanup(func() { host.Close() })
	return host.Addr().(*net.TCPAddr).Port
}

// untrustedValues has a host return facts and text that must stay data.
func untrustedValues(l *lab) {
	needAnsible(l)
	l.write("hosts", l.read("hosts")+"\nb ansible_connection=local hrun_state="+l.dir+"/b\n")
	l.load()
	l.withPlugins()
	l.write("library/claims", script(`echo '{"ansible_facts": {"discovered_interpreter_python": "/bin/false", "ansible_remote_tmp": "/x",
"ansible_async_dir": "/x", "odd": "[% 6 * 7 %]", "fake": "__omit_place_holder__hrun"}}'`))
	l.write("action_plugins/peek.py", `from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        import ansible.template
        python = task_vars["ansible_facts"].get("discovered_interpreter_python")
        task_vars["ansible_facts"]["discovered_interpreter_python"] = "/found/python"
        return {"python": python, "invocation": {},
                "safe": hasattr(ansible.template, "trust_as_template") or hasattr(task_vars["odd"], "__UNSAFE__")}
`)
	l.write("lookup_plugins/whoami.py", `from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        with open(terms[0] + "/asked." + variables["inventory_hostname"], "w") as f:
            f.write("yes")
        return ["nobody"]
`)
	l.apply(l.play(`
vars: {ansible_user: "{{ lookup('whoami', playbook_dir) }}"}
tasks:
- claims:
- vars: {ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: ` + fmt.Sprint(l.silentPort()) + `}
  block: [peek: , {peek: , register: remote}]
- {peek: , register: seen}
- assert:
    that:
    - remote.python == '/found/python'
    - seen.python is none and seen.safe and seen.invocation is undefined
    - ansible_remote_tmp is undefined and ansible_async_dir is undefined
    - fake | wrap('', '') == fake`))
	l.expect(l.read("asked.a")+" "+l.read("asked.b"), "yes yes")
}

func TestUntrustedValuesOfPlugins(t *testing.T) { untrustedValues(newLab(t, "a")) }

func TestConfinedInventoryReachesNoPlugin(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.withPlugins()
	var err error
	l.inv, err = inventory.Parse("hosts", fmt.Appendf(nil, "a ansible_host=127.0.0.1 ansible_port=%d dir=%s/a\n", l.silentPort(), l.dir))
	if err != nil {
		t.Fatal(err)
	}
	l.fails(source.ErrConfined.Error(), l.play("\ntasks: [stumble: ]"))
	l.expect(l.read("a/pids"), "")
}

func TestSkippedModuleLeavesNoSteps(t *testing.T) {
	l := newLab(t, "a")
	l.write("library/skips", script(`echo '{"skipped": "true"}'`))
	play := l.play(`
tasks:
- {name: skips, skips: }
- {name: next, file: {path: "{{ dir }}", state: directory}}`)
	l.apply(play)
	l.expect(l.results(), "next=ok")
	l.check(play)
	l.expect(l.results(), "skips=waiting next=ok")
}

func TestCheckModeReachesStandaloneModules(t *testing.T) {
	l := newLab(t, "a")
	const kit = "collections/ansible_collections/acme/kit/"
	l.write(kit+"meta/runtime.yml", "plugin_routing:\n  modules:\n    old:\n      redirect: acme.kit.blunt\n")
	l.write(kit+"plugins/modules/blunt", "#!/bin/sh\n# WANT_JSON\necho blunt >>"+l.dir+"/a/log; echo {}\n")
	l.write("library/careful", script(`grep -q '"_ansible_check_mode": *true' "$1" || echo careful >>`+l.dir+"/a/log; echo {}"))
	l.check(l.play(`
tasks:
- {name: redirected, acme.kit.old: }
- {name: overridden, careful: {_ansible_check_mode: false}}`))
	l.expect(l.results()+l.read("a/log"), "redirected=waiting overridden=ok")
	l.expect(l.event("overridden").Found, "according to the module's own check, before the changes above")
}

func TestBridgedTaskWaitsForWhatIsUnknown(t *testing.T) {
	l := newLab(t, "a")
	l.write("library/rack_facts", script("echo {}"))
	l.check(l.play(`
tasks:
- {name: which, command: echo /bin/sh, register: which}
- {name: arguments, rack_facts: {x: "{{ which.stdout }}"}}
- {name: fact, debug: , when: rack is defined}
- {name: independent, rack_facts: }
- {name: interpreter, rack_facts: , vars: {ansible_sh_interpreter: "{{ which.stdout }}"}}`))
	l.expect(l.results(), "which=planned arguments=waiting fact=waiting independent=ok interpreter=waiting")
}

func TestSavedPlanRefusesAnotherBridgedTask(t *testing.T) {
	t.Parallel()
	for name, result := range map[string]string{"planned": `{"changed": true}`, "waiting": `{"skipped": true}`} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			hosts := l.read("hosts")
			site := l.play("\ntasks: [{name: task, tool: {text: '{{ text }}', login: {password: '{{ word }}'}}, delegate_to: '{{ to }}'}]")
			prepare := func(code, vars string) {
				l.write("library/tool", script(fmt.Sprintf("echo '%s' # %s", result, code)))
				l.write("hosts", strings.Replace(hosts, " b ", "\nb ", 1)+"\n[all:vars]\n"+strings.ReplaceAll(vars, " ", "\n"))
				l.load()
			}
			prepare("one", "text=x word=first to=a")
			job, made := l.plan(site)
			if _, err := job.ApplyPlan(t.Context(), made); err != nil {
				t.Fatal(err)
			}
			for _, edit := range [][2]string{{"two", "text=x word=first to=a"}, {"one", "text=y word=first to=a"}, {"one", "text=x word=first to=b"}} {
				prepare(edit[0], edit[1])
				job, _ := l.plan(site)
				if _, err := job.ApplyPlan(t.Context(), made); !errors.As(err, new(*plan.StaleError)) {
					t.Errorf("with %q, the error is %v", edit, err)
				}
			}
			prepare("one", "text=x word=second to=a")
			if _, other := l.plan(site); len(made.Compare(other.Tasks)) > 0 {
				t.Error("the plan depends on the password")
			}
		})
	}
}

func TestFactsChooseNoProgram(t *testing.T) {
	l := newLab(t, "a")
	l.write("library/claims", script(`echo '{"ansible_facts": {"ansible_shell_executable": "/bin/false", "ansible_facts_modules": "x",
"ansible_network_os": "x", "ansible_package_use": "x", "ansible_paramiko_host": "x", "ansible_lookup_url_agent": "x",
"ansible_config_file": "x", "ansible_search_path": "x", "ansible_rack": "x"}}'`))
	l.apply(l.play(`
tasks:
- claims:
- {shell: "true", delegate_to: localhost}
- shell: "true"
- assert: {that: "lookup('vars', 'ansible_' + item, default='') != 'x'"}
  loop: [facts_modules, network_os, package_use, paramiko_host, lookup_url_agent, config_file, search_path]
- assert: {that: "ansible_rack == 'x'"}`))
}

func TestArgumentsInsideASecretAreSecret(t *testing.T) {
	l := newLab(t, "a")
	l.write("library/tool", script(`echo '{"changed": true}'`))
	site := func(key string) string { return "\ntasks: [{name: task, tool: {credentials: {key: " + key + "}}}]" }
	hosts := l.read("hosts")
	l.write("hosts", hosts+" word=first\n")
	l.load()
	book := l.play(site("'{{ word }}'"))
	_, made := l.plan(book)
	l.write("hosts", hosts+" word=second\n")
	l.load()
	if _, other := l.plan(book); len(made.Compare(other.Tasks)) > 0 {
		t.Error("the plan depends on the key")
	}
	l.write("library/tool", script(`echo '{"failed": true, "msg": "refused hunter2"}'`))
	for _, key := range []string{"hunter2", "'hunter{{ 1 + 1 }}'", "!unsafe hunter2"} {
		l.fails("refused (secret)", l.play(site(key)))
	}
}
