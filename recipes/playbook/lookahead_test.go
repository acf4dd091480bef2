package playbook_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestRunWithNothingToDoTakesFewRoundTrips(t *testing.T) {
	l := newLab(t, "a", "b")
	l.write("roles/web/handlers/main.yml", "- {name: restart, command: 'true'}")
	l.write("roles/web/tasks/more.yml", `- {lineinfile: {path: "{{ dir }}/lines", line: "{{ item }}", create: true}}`)
	l.write("roles/web/tasks/main.yml", `
- {copy: {content: "{{ item }}", dest: "{{ dir }}/{{ item }}"}, loop: "{{ range(20) | list }}", notify: restart, register: files}
- {command: "true", when: files is changed}
- {stat: {path: "{{ dir }}/0"}, register: first}
- {file: {path: "{{ dir }}/sub", state: directory}, when: first.stat.exists}
- {include_tasks: more.yml, loop: [x, y]}
- {command: "touch {{ dir }}/made", args: {creates: "{{ dir }}/made"}}
- block: [{file: {path: "{{ dir }}/gone", state: absent}}]
  always: [{file: {path: "{{ dir }}/also", state: absent}}]`)
	site := l.play("\nroles: [web]")
	l.apply(site)
	for name, host := range l.apply(site).Hosts {
		if host.Changed != 0 || host.OK != 27 || host.Trips != 2 { // the lock, and the probes
			t.Errorf("%s: %+v", name, host.Counts)
		}
	}
}

// An early probe must not outlive a change on any host.
func TestProbesAheadDoNotHideChanges(t *testing.T) {
	t.Parallel()
	for _, hosts := range [][]string{{"a"}, {"a", "b", "c"}} {
		t.Run(strings.Join(hosts, ""), func(t *testing.T) {
			l := newLab(t, hosts...)
			var tasks string
			for i, change := range []string{
				`shell: "echo %d >{{ dir }}/../common", changed_when: false`,
				`shell: "echo %d >{{ dir }}/../common; exit 1", failed_when: false`,
				`copy: {content: "%d\n", dest: "{{ dir }}/../common"}`,
				`shell: "echo %d >{{ dir }}/../common", delegate_to: a`,
			} {
				tasks += fmt.Sprintf(`
- {%s, when: "inventory_hostname == ansible_play_hosts[-1]"}
- {slurp: {src: "{{ dir }}/../common"}, register: seen}
- assert: {that: "seen.content | b64decode | int == %d"}`, fmt.Sprintf(change, i+1), i+1)
			}
			l.write("common", "0")
			l.apply(l.play("\ntasks:\n- {stat: {path: /}}" + tasks))
			if got := strings.Count(l.results(), "assert=ok"); got != 4 {
				t.Errorf("%d assertions have run", got)
			}
		})
	}
}

func TestLookaheadHasNoEffects(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- {stat: {path: "{{ dir }}/none"}, register: file}
- {debug: {msg: "{{ lookup('pipe', 'echo once >>' ~ dir ~ '/log') }}"}}
- {shell: "echo never >>{{ dir }}/log", when: file.stat.exists}
- {add_host: {name: never, groups: added}, when: file.stat.exists}
- {set_fact: {never: true}, when: file.stat.exists}
- assert: {that: [never is undefined, groups.added is undefined]}`))
	l.expect(l.read("a/log"), "once")
}

func TestFactsTravelWithTheLock(t *testing.T) {
	l := newLab(t, "a")
	l.write("host_vars/a.yml", "ansible_python_interpreter: /usr/bin/python3")
	l.load()
	site := playbook.Playbook{Files: []string{l.write("site.yml", "- {hosts: all, environment: {HOST: '{{ dir }}'}}")}}
	if a := l.apply(site).Hosts["a"]; a.OK != 1 || a.Trips != 1 {
		t.Errorf("%+v", a.Counts)
	}
}
