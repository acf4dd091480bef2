package playbook_test

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/report"
)

// withPlugins copies the project in testdata/plugins to the lab, and returns its playbook.
func (l *lab) withPlugins() playbook.Playbook {
	l.Helper()
	if err := os.CopyFS(l.dir, os.DirFS("testdata/plugins")); err != nil {
		l.Fatal(err)
	}
	return playbook.Playbook{Files: []string{l.dir + "/site.yml"}}
}

// bridged returns the tasks that the last run has reported as bridged for host a.
func (l *lab) bridged() string {
	var all []string
	for _, e := range l.events {
		if e.Bridged && e.Host == "a" {
			all = append(all, e.Task)
		}
	}
	return strings.Join(all, ", ")
}

// event returns the first event of a task in the last run.
func (l *lab) event(task string) report.Event {
	l.Helper()
	i := slices.IndexFunc(l.events, func(e report.Event) bool { return e.Kind == report.Task && e.Task == task })
	if i < 0 {
		l.Fatalf("no task %q in %s", task, l.results())
	}
	return l.events[i]
}

// The playbook has its own assertions.
func pluginsOfEveryKind(l *lab) {
	needAnsible(l)
	l.write("hosts", l.read("hosts")+"\nb ansible_connection=local hrun_state="+l.dir+"/b\n") // to delegate to
	l.load()
	l.apply(l.withPlugins())
	l.expect(l.read("a/note"), "{{ 1 + 1 }}")
	l.expect(l.bridged(), "note, double, acme.kit.twice, note, tools : ping, tools : courier")
}

func checkOfBridgedModules(l *lab) {
	needAnsible(l)
	l.withPlugins()
	play := l.play(`
tasks:
- {name: same, note: {path: "{{ dir }}/log"}}
- {name: differs, note: {path: "{{ dir }}/note", text: new}, notify: handler}
- {name: blind, blind: {path: "{{ dir }}/blind"}, register: blind}
- {name: dependent, debug: , when: blind is changed}
- {name: early, note: {path: "{{ dir }}/later/note"}}
handlers:
- {name: handler, command: "true"}`)
	play.Diff = true
	l.check(play)
	l.expect(l.results(), "same=ok differs=planned blind=waiting dependent=waiting early=waiting handler=planned")
	l.expect(l.read("a/note")+l.read("a/blind"), "")
	if e := l.event("differs"); !strings.Contains(e.Found, "module's own") || len(e.Steps) != 1 || e.Steps[0].Want != "new" {
		l.Errorf("the event is %+v, want the module's word and its diff", e)
	}
}

// Python would compile each file of a module's payload twice.
func importsOfAModule(l *lab) {
	needAnsible(l)
	l.write("module_utils/spare.py", "")
	l.write("library/count.py", `#!/usr/bin/python
import sys
from ansible.module_utils.basic import AnsibleModule
compiled = []
sys.addaudithook(lambda event, args: event == "compile" and compiled.append(args[1]))
from ansible.module_utils import spare
AnsibleModule({}).exit_json(times=sum(str(name).endswith("spare.py") for name in compiled))
`)
	l.apply(l.play("\ntasks: [{count: , register: count}, assert: {that: count.times == 1}]"))
}

func TestImportsOfAModule(t *testing.T)      { importsOfAModule(newLab(t, "a")) }
func TestPluginsOfEveryKind(t *testing.T)    { pluginsOfEveryKind(newLab(t, "a")) }
func TestCheckOfBridgedModules(t *testing.T) { checkOfBridgedModules(newLab(t, "a")) }

// hasEnded waits until the processes that the plugin stumble has listed are gone.
func (l *lab) hasEnded(pids []string) {
	deadline := time.Now().Add(2 * time.Minute)
	for _, pid := range pids {
		for {
			stat, err := os.ReadFile("/proc/" + pid + "/stat")
			if err != nil || strings.Contains(string(stat), ") Z ") {
				break
			}
			if time.Now().After(deadline) {
				l.Fatalf("the process %s has not ended: %s", pid, stat)
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
}

func deathsOfTheBridge(l *lab) {
	needAnsible(l)
	l.withPlugins()
	l.apply(l.play(`
tasks:
- {name: worker, stumble: {kill: worker}, ignore_errors: true}
- {name: hangs, stumble: {hang: true}, timeout: 1, ignore_errors: true}
- {name: server, stumble: {kill: server}, ignore_errors: true}
- {name: next, stumble: }`))
	l.expect(l.results(), "worker=rescued hangs=rescued server=rescued next=ok")
	pids := strings.Fields(l.read("a/pids"))
	if n := len(pids); pids[0] == pids[n-4] || pids[n-4] == pids[n-2] {
		l.Errorf("the servers and workers are %v, want a new server after the timeout, and for the last task", pids)
	}
	l.hasEnded(pids)
}

func TestDeathsOfTheBridge(t *testing.T) { deathsOfTheBridge(newLab(t, "a")) }

func TestBridgedTaskLeavesItsHandlerPending(t *testing.T) {
	l := newLab(t, "a")
	l.withPlugins()
	play := func(last string) playbook.Playbook {
		return l.play(`
tasks:
- {old_style: {path: "{{ dir }}/made", text: x}, notify: restart, when: ` + last + `}
- {fail: , when: ` + last + `}
handlers:
- {name: restart, shell: "echo restarted >>{{ dir }}/log"}`)
	}
	l.fails("fail", play("true"))
	l.expect(l.read("a/log"), "")
	l.apply(play("false"))
	l.expect(l.read("a/log"), "restarted")
}

func TestWithoutAnsible(t *testing.T) {
	bin := t.TempDir()
	self, _ := os.Executable()
	if err := errors.Join(os.Symlink("/bin/sh", bin+"/sh"), os.Symlink(self, bin+"/ansible-playbook")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	l := newSerialLab(t, "a")
	l.withPlugins()
	if err := os.Symlink("/bin/true", l.dir+"/library/compiled"); err != nil {
		t.Fatal(err)
	}
	play := l.play(`
environment: {PATH: "/usr/bin:/bin"}
tasks:
- {name: old, old_style: {path: "{{ dir }}/old", text: "it's $HOME"}}
- {name: wants, wants_json: {list: [1, b]}, register: wants}
- {name: embeds, embeds_json: {text: "a'b"}, register: embeds}
- {name: compiled, compiled: , register: compiled, failed_when: "compiled.rc != 0 or 'no JSON' not in compiled.msg"}
- {name: assert, assert: {that: ["wants.got.list == [1, 'b']", "embeds.got.text == \"a'b\""]}}`)
	l.check(play)
	l.expect(l.results()+l.read("a/old"), "old=waiting wants=waiting embeds=waiting compiled=waiting assert=waiting")
	l.apply(play)
	l.expect(l.results(), "old=changed wants=ok embeds=ok compiled=ok assert=ok")
	l.expect(l.read("a/old"), "it's $HOME")

	for task, want := range map[string]string{
		`{name: Take a note, note: }`:            `the module note of the task "Take a note" needs ansible-core`,
		`{debug: {msg: "{{ 1 | wrap }}"}}`:       "needs ansible-core",
		`{debug: , with_greet: [a]}`:             "the lookup greet needs ansible-core",
		`{stat: {path: /, get_nothing: "true"}}`: `does not support the argument "get_nothing"`,
	} {
		l.fails(want, l.play("\ntasks:\n- shell: echo ran >{{ dir }}/log\n- "+task))
		l.expect(l.read("a/log"), "")
	}
}

func TestMissingContentNamesItsCommand(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.fails(`run "ansible-galaxy collection install acme.absent"`, l.play("\ntasks: [acme.absent.thing: ]"))
	file := l.write("requirements.yml", "roles:\n- {src: 'https://example.com/web.git'}\ncollections: [acme.absent]\n")
	l.fails("ansible-galaxy collection install -r "+file, l.play("\ntasks: [acme.absent.thing: ]"))
	l.fails("ansible-galaxy collection install -r "+file, l.play("\nroles: [acme.absent.role]"))
	l.fails("ansible-galaxy role install -r "+file, l.play("\nroles: [web]"))
}

func TestFactsOfOtherModules(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.write("library/rack.sh", "#!/bin/sh\n# WANT_JSON\necho '{\"ansible_facts\": {\"rack\": 7}}'\n")
	l.apply(l.play(`
vars: {ansible_facts_modules: [rack]}
tasks:
- {gather_facts: {}}
- assert: {that: [ansible_facts.rack == 7, ansible_facts.os_family is undefined]}
- {rack: {}, async: 60, register: job}
- assert: {that: [job is finished, job.ansible_job_id is match('j')]}`))
}
