package playbook_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestPlaybooksMeanTheSameOnWorkers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		site     string
		files    map[string]string
		want     []string
		check    bool
		commands bool // a takeover may find that the outcome of one is lost
	}{
		"hostvars": {site: `
- hosts: all
  tasks:
  - setup: {gather_subset: "!all"}
  - set_fact: {own: {z: "{{ inventory_hostname }}", 1: [true, 1.5]}}
  - include_vars: lazy.yml
  - {shell: printf '\377x', register: raw}
  - say: saw {{ hostvars.b1.own }} {{ hostvars.a2.lazy }} {{ hostvars.b2.raw.stdout == raw.stdout }} {{ hostvars.b1.ansible_system == ansible_system }}
  - meta: clear_facts
  - say: saw {{ hostvars.b1.ansible_system is defined }}
- hosts: "{{ hostvars.b2.own.z }}"
  tasks:
  - say: chosen`,
			files: map[string]string{"vars/lazy.yml": `lazy: "of {{ own.z }}"`}, commands: true,
			want: []string{`{'z': 'b1', 1: [True, 1.5]} of a2 True True=ok, saw False=ok, chosen=ok`}},
		"run_once": {site: `
- hosts: all
  tasks:
  - {fail: , when: inventory_hostname == 'a1'}
  - {set_fact: {leader: "{{ inventory_hostname }}"}, run_once: true, register: result}
  - say: led by {{ leader }} {{ result.ansible_facts }}
  - {include_tasks: once.yml, when: inventory_hostname == 'b2'}
  - say: absent {{ inside }}
  - {set_fact: {kept: 1}, run_once: true, delegate_to: a2, delegate_facts: true}
  - say: delegated {{ kept is defined }}
  - {fail: , run_once: true}`,
			files: map[string]string{"once.yml": `- {set_fact: {inside: "{{ inventory_hostname }}"}, run_once: true}`},
			want:  []string{"a2: led by b1 {'leader': 'b1'}=ok, absent b2=ok, delegated True=ok, fail=failed"}},
		"the state before a task": {site: `
- hosts: all
  tasks:
  - {set_fact: {first: true}, when: "hostvars.values() | selectattr('first', 'defined') | length == 0"}
  - {set_fact: {lost: true}, failed_when: true, ignore_errors: true, register: result}
  - {group_by: {key: "g{{ item }}"}, loop: [1, 2], when: "'g1' not in groups"}
  - say: saw {{ first }} {{ hostvars.b1.lost is defined }} {{ hostvars.b1.result.failed }} {{ groups.g2 | length }}`,
			want: []string{"saw True False True 4=ok"}},
		"play hosts": {site: `
- hosts: all
  tasks:
  - {fail: , when: inventory_hostname == 'b1'}
  - say: batch {{ ansible_play_batch }}
- hosts: a1
  tasks: [fail: ]
  serial: 1
- hosts: all
  tasks:
  - say: never`,
			want: []string{"a2: batch ['a1', 'a2', 'b2']=ok, play all=skipped"}},
		"end_host": {site: `
- hosts: all
  tasks:
  - {meta: end_host, when: ansible_play_hosts | length > 2}
  - say: left {{ ansible_play_hosts }}`,
			want: []string{"a2: left ['a2', 'b2']=ok"}},
		"any_errors_fatal": {site: `
- hosts: all
  any_errors_fatal: true
  tasks:
  - block: [{fail: , when: inventory_hostname == 'b2'}]
    rescue:
    - say: rescued
  - {fail: , when: inventory_hostname == 'b1'}
  - say: never`,
			want: []string{"a1: rescued=ok;"}},
		"max_fail_percentage": {site: `
- hosts: all
  max_fail_percentage: 30
  tasks:
  - {fail: , when: inventory_hostname == 'a1'}
  - say: one
  - {fail: , when: inventory_hostname == 'b1'}
  - say: two`,
			want: []string{"a2: one=ok;"}},
		"serial": {site: `
- hosts: all
  serial: [1, 2]
  tasks:
  - say: saw {{ ansible_play_batch }} of {{ ansible_play_hosts }}
  - {fail: , when: inventory_hostname == 'b1'}
  - {meta: end_batch, when: inventory_hostname == 'a2'}
  - say: end`,
			want: []string{"['b2'] of ['a1', 'a2', 'b2']=ok, end=ok"}},
		"end_play": {site: `
- hosts: all
  serial: 3
  tasks:
  - say: first
  - meta: end_play
  - say: never
- hosts: all
  tasks:
  - say: next`,
			want: []string{"b1: first=ok, next=ok", "b2: next=ok"}},
		"group_by and add_host": {site: `
- hosts: all
  tasks:
  - group_by: {key: "n{{ inventory_hostname[1] }}"}
  - say: saw {{ groups.n1 }}
- hosts: b1
  tasks:
  - add_host: {name: new, groups: n2, ansible_connection: local, hrun_queue: a, hrun_state: "{{ root }}/new", color: red}
- hosts: n2
  tasks:
  - say: saw {{ ansible_play_hosts }} {{ color | default('plain') }}`,
			want: []string{`['a1', 'b1']=ok`, `new: saw ['a2', 'b2', 'new'] red=ok`}},
		"handlers and throttle": {site: `
- hosts: all
  tasks:
  - {shell: "echo {{ inventory_hostname }} >>{{ root }}/order", throttle: 1}
  - {copy: {content: x, dest: "{{ dir }}/file"}, notify: restart, when: "inventory_hostname != 'a1'"}
  - {command: "cat {{ root }}/order", delegate_to: localhost, register: order}
  - say: order {{ order.stdout_lines }}
  handlers:
  - {name: restart, command: "true", run_once: true}`,
			commands: true, want: []string{"b1: shell=changed, copy=changed, command=changed, order ['a1', 'b1', 'a2', 'b2']=ok, restart=changed"}},
		"check mode": {site: `
- hosts: b1
  tasks:
  - {command: date, register: now}
  - {copy: {content: x, dest: "{{ root }}/made"}, delegate_to: localhost}
  - {group_by: {key: "{{ now.stdout }}"}}
- hosts: all
  tasks:
  - {name: unknown, debug: {var: hostvars.b1.now.stdout}}
  - {name: known, debug: {var: hostvars.b1.now.changed}}
  - {name: missing, copy: {src: "{{ root }}/made", dest: "{{ dir }}/copy"}}
  - {command: date, register: once, run_once: true}
  - {name: shared, debug: {var: once.rc}}`,
			check: true, want: []string{"a2: unknown=waiting, known=ok, missing=waiting, shared=waiting"}},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{"site.yml": site(c.site)}
			for name, text := range c.files {
				files[name] = text
			}
			f := newFleet(t, files)
			f.check = c.check
			f.agree(&durabletest.Engine{}, c.want...)
			if !c.commands && !t.Failed() {
				f.agree(&durabletest.Engine{Dies: func(queue string, n int) bool { return n%4 == map[string]int{"a": 1, "b": 3}[queue] }})
			}
		})
	}
}

// In one process, the first host to get there creates a group.
func TestWorkersAgreeOnTheOrderOfNewGroups(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1,a1,b2,a2
  tasks:
  - group_by: {key: "of_{{ inventory_hostname }}", parents: parent}
- hosts: parent
  serial: 2
  tasks:
  - say: batch {{ ansible_play_batch }}`)})
	got, err := f.transcript(&durabletest.Engine{})
	if err != nil || strings.Count(got, "batch ['b1', 'a1']") != 2 || strings.Count(got, "batch ['b2', 'a2']") != 2 {
		t.Errorf("%s\n%v", got, err)
	}
}

func TestLookupsInHostvarsSeeTheRunOnWorkers(t *testing.T) {
	f := newFleet(t, map[string]string{
		"templates/t.j2":     "{{ inventory_hostname }} {{ ansible_check_mode }} {{ playbook_dir is abs }}",
		"group_vars/all.yml": `rendered: "{{ lookup('template', 't.j2') }}"`,
		"site.yml":           site("- hosts: b1\n  tasks:\n  - debug: {var: hostvars.b2.rendered}\n  - say: saw {{ hostvars.b2.rendered }}"),
	})
	f.agree(&durabletest.Engine{}, "saw b2 False True=ok")
}

func TestEachWorkerLocksLocalhostInItsCheckout(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site("- hosts: a1\n  tasks:\n  - fetch: {src: '{{ dir }}/log', dest: fetched}")})
	if got, err := f.transcript(&durabletest.Engine{}); err != nil {
		t.Fatalf("%s\n%v", got, err)
	}
	if _, err := os.Stat(filepath.Join(f.dir, "a/state/lock")); err != nil {
		t.Error(err)
	}
}

func TestStartAtTaskOnWorkers(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site("- hosts: b1\n  tasks:\n  - say: before\n  - say: here\n- hosts: all\n  tasks:\n  - say: after")})
	f.recipe = func(checkout string) recipes.Recipe {
		return playbook.Playbook{Files: []string{filepath.Join(checkout, "site.yml")}, StartAt: "here"}
	}
	f.agree(&durabletest.Engine{}, "a1: after=ok", "b1: here=ok, after=ok")
}

func TestClientIsWarnedOfAnotherWorkersHandler(t *testing.T) {
	for _, strategy := range []string{"linear", "free"} {
		t.Run(strategy, func(t *testing.T) {
			f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: a1,b1
  strategy: ` + strategy + `
  tasks:
  - {include_role: {name: r}, loop: [{own: "{{ inventory_hostname }}"}]}
  - {include_role: {name: same}, loop: ["{{ playbook_dir }}/file"]}
  - {debug: , changed_when: inventory_hostname == 'a1', notify: [restart, reload]}`),
				"roles/r/handlers/main.yml":    "[{name: restart, debug: {var: item}}]",
				"roles/same/handlers/main.yml": "[{name: reload, debug: {var: item}}]",
			})
			_, err := f.transcript(&durabletest.Engine{})
			if err != nil || len(f.warnings) != 1 || !strings.Contains(f.warnings[0], `in place of "r : restart"`) {
				t.Errorf("got %v, and the warnings %q", err, f.warnings)
			}
		})
	}
}

func TestRoleOfARecipeOnWorkers(t *testing.T) {
	f := newFleet(t, map[string]string{"roles/r/tasks/main.yml": site(`
- set_fact: {own: "{{ inventory_hostname }}"}
- {set_fact: {leader: "{{ own }}"}, run_once: true}
- say: saw {{ leader }} {{ hostvars.b2.own }}`)})
	f.recipe = func(checkout string) recipes.Recipe {
		return recipe(func(p *recipes.Play) error { return p.On("all", playbook.Role{Name: "r", Dir: checkout}.In(p)) })
	}
	f.agree(&durabletest.Engine{}, "r : saw a1 b2=ok")
}

func TestWorkersRefuseBeforeAnyChange(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: all
  tasks:
  - shell: echo ran >{{ dir }}/log
  - {ping: , delegate_to: b1}`)})
	_, err := f.transcript(&durabletest.Engine{})
	if err == nil || !strings.Contains(err.Error(), "site.yml:6: a1 cannot delegate to b1") || f.read("hosts.d/a1/log") != "" {
		t.Errorf("the error is %v, and the log %q", err, f.read("hosts.d/a1/log"))
	}
}

func TestWorkersRefuseWhatOnlyTheRunShows(t *testing.T) {
	t.Parallel()
	for task, want := range map[string]string{
		"{ping: , delegate_to: b1}":                          "a1 cannot delegate to b1",
		`debug: {msg: "{{ vars['host' ~ 'vars'].b1.dir }}"}`: "b1 is on another worker",
	} {
		t.Run(want, func(t *testing.T) {
			f := newFleet(t, map[string]string{"site.yml": site("- hosts: all\n  tasks: [include_tasks: \"{{ 'late' }}.yml\"]"), "late.yml": "- " + task})
			if got, err := f.transcript(&durabletest.Engine{}); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "late.yml:1") {
				t.Errorf("%s\n%v", got, err)
			}
		})
	}
}

func TestTakeoverRebuildsResultsWithoutRunningAnythingAgain(t *testing.T) {
	needAnsible(t)
	f := newFleet(t, map[string]string{
		"action_plugins/scratch.py": `from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        path = self._make_tmp_path()
        self._low_level_execute_command("echo %s >>%s/log" % (path, task_vars["dir"]))
        return {"path": path}
`,
		"site.yml": site(`
- hosts: a1,b1
  vars: {ansible_remote_tmp: "{{ dir }}/tmp"}
  tasks:
  - {scratch: , register: made, when: inventory_hostname == 'b1'}
  - {wait_for: {path: "{{ dir }}/log", search_regex: never, timeout: 1}, register: waited, ignore_errors: true}
  - {copy: {content: x, dest: "{{ dir }}/late"}}
  - {copy: {content: "{{ made.path | default('') }} {{ waited.failed }}", dest: "{{ dir }}/result"}}`),
	})
	got, err := f.takeOver("late")
	if log := f.read("hosts.d/b1/log"); err != nil || !filepath.IsAbs(log) || f.read("hosts.d/b1/result") != log+" True" {
		t.Errorf("the plugin has logged %q, and the result is %q\n%s\n%v", log, f.read("hosts.d/b1/result"), got, err)
	}
}

func TestTakeoverKeepsValuesThatCannotBeComputedAgain(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: a1,b1
  vars: {lazy: "{{ 999999999 | random }}"}
  tasks:
  - set_fact: {release: "{{ lookup('pipe', 'echo $$') }} {{ now().isoformat() }}", token: "{{ lookup('password', '/dev/null') }}"}
  - {set_fact: {number: "{{ lazy }}"}, when: lazy != -1}
  - {set_fact: {last: "{{ item }}"}, loop: ["{{ lazy }}"]}
  - {file: {path: "{{ dir }}/{{ lazy }}", state: directory}, register: {made: _task.result.path, drawn: lazy}}
  - {debug: {var: lazy}, register: shown}
  - copy: {content: "{{ release }} {{ token }} {{ number }} {{ last }} {{ made }} {{ drawn }} {{ shown.lazy }}", dest: "{{ dir }}/before"}
  - copy: {content: x, dest: "{{ dir }}/late"}
  - copy: {content: "{{ release }} {{ token }} {{ number }} {{ last }} {{ made }} {{ drawn }} {{ shown.lazy }}", dest: "{{ dir }}/after"}
  - say: saw {{ token }}`)})
	got, err := f.takeOver("late")
	before, after := f.read("hosts.d/b1/before"), f.read("hosts.d/b1/after")
	if err != nil || before == "" || before != after || strings.Count(got, "saw "+secret.Placeholder+"=ok") != 2 {
		t.Errorf("before %q, after %q\n%s\n%v", before, after, got, err)
	}
}

func TestSecretsOfOneWorkerAreMaskedOnTheOthers(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: all
  tasks:
  - {set_fact: {token: "{{ lookup('password', '/dev/null') }}"}, run_once: true}
  - say: saw {{ token }} and {{ token | b64encode if inventory_hostname == 'b1' else token }}`)})
	f.agree(&durabletest.Engine{}, "b1: saw "+secret.Placeholder+" and "+secret.Placeholder+"=ok")
}

func TestVarsPluginCannotStartDuringARunOnWorkers(t *testing.T) {
	needAnsible(t) // or else its absence is the error
	f := newFleet(t, map[string]string{
		"site.yml":                    site("- hosts: all\n  tasks: [set_fact: {late: r}, include_role: {name: '{{ late }}'}]"),
		"roles/r/tasks/main.yml":      "[ping: ]",
		"roles/r/vars_plugins/own.py": "class VarsModule: pass",
	})
	_, err := f.transcript(&durabletest.Engine{})
	if err == nil || !strings.Contains(err.Error(), "workers could not agree") {
		t.Errorf("got the error %v", err)
	}
}
