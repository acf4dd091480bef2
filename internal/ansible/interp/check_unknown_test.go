package interp_test

import (
	"fmt"
	"strings"
	"testing"
)

// unknown starts a list of tasks with a command whose result, out, a check does not know.
const unknown = "{name: run, command: echo x, register: out}, "

// afterUnknown is a function for [forEach]. It checks a list of tasks that follow [unknown], and returns their results.
func afterUnknown(l *lab, tasks string) string {
	l.check(l.play("\nvars: {x: play}\nhandlers: [{name: h, ping: }]\ntasks: [" + unknown + tasks + "]"))
	return strings.TrimSpace(strings.TrimPrefix(l.results(), "run=planned"))
}

const dependent = `
tasks:
- {name: read, slurp: {src: "{{ dir }}/log"}, register: log}
- {name: empty, debug: {}, when: log.content == ""}
- {name: conf, copy: {content: new, dest: "{{ dir }}/conf"}, register: conf}
- {name: if changed, file: {path: "{{ dir }}/sub", state: directory}, when: conf is changed}
- {name: if not, fail: {}, when: conf is not changed}
- {name: inside, copy: {content: x, dest: "{{ dir }}/sub/x"}}
- {name: run, shell: "echo ran >>{{ dir }}/log; echo one two", register: out, changed_when: "'one' in out.stdout", notify: restart}
- {name: derive, set_fact: {words: "{{ out.stdout.split() }}"}}
- {name: each, copy: {content: x, dest: "{{ dir }}/{{ item }}"}, loop: "{{ words }}"}
- {name: default, debug: {msg: "{{ words | default('made up') }}"}}
- {name: never, fail: {}, when: "false and words"}
- {name: more, include_tasks: more.yml, when: out.stdout != ""}` + restart

func TestCheckMakesNothingUp(t *testing.T) {
	l := newLab(t, "a")
	l.write("more.yml", `- {name: included, shell: "echo included >>{{ dir }}/log"}`)
	l.check(l.play(dependent))
	l.expect(l.results(), "read=ok empty=ok conf=planned if changed=planned inside=planned run=waiting "+
		"derive=waiting each=waiting default=waiting more=waiting included=waiting restart=waiting")
	l.expect(l.read("a/log")+l.read("a/conf"), "")
}

func TestWaitingIncludeMakesUnknownWhatItMayDo(t *testing.T) {
	t.Parallel()
	const run = "\n- {name: run, command: echo other, register: out}"
	for name, c := range map[string]struct{ tasks, want string }{
		"a file of variables with an unknown name": {run + `
- {name: vars, include_vars: "{{ out.stdout }}.yml"}
- {name: port, debug: {var: port}}`, "run=planned vars=waiting port=waiting"},
		"a file of variables that may be included": {run + `
- {name: vars, include_vars: other.yml, when: out.stdout != ""}
- {name: port, debug: {var: port}}
- {name: dir, debug: {var: dir}}`, "run=planned vars=waiting port=waiting dir=ok"},
		"tasks that may be included": {run + `
- {name: include, include_tasks: more.yml, when: out.stdout != ""}
- {name: port, debug: {var: port}}
- {name: dir, debug: {var: dir}}
- {name: absent, debug: {}, when: absent is defined}
handlers: [{name: notified, debug: {}}, {name: other, debug: {}}]`,
			"run=planned include=waiting set=waiting each=waiting again=waiting set=waiting each=waiting again=waiting port=waiting dir=ok notified=waiting"},
		"a role that may be included for unknown items": {run + `
- {name: include, include_role: {name: web, public: true}, loop: "{{ out.stdout_lines }}"}
- {name: root, debug: {var: root}}
- {name: port, debug: {var: port}}`, "run=planned include=waiting web : item=waiting root=waiting port=ok"},
		"tasks with an unknown name": {run + `
- {name: known, set_fact: {port: 3}}
- {name: include, include_tasks: "{{ out.stdout }}_tasks.yml"}
- {name: port, debug: {var: port}}
handlers: [{name: notified, debug: {}}]`, "run=planned known=ok include=waiting hosts of later plays=waiting port=waiting notified=waiting"},
		"the end of the play": {run + `
- {name: end, meta: end_host, when: out.stdout != ""}
- {name: later, file: {path: "{{ dir }}/sub", state: directory}}`, "run=planned end=waiting later=waiting"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.write("other.yml", "port: 2")
			l.write("other_tasks.yml", "[]")
			l.write("more.yml", `
- {name: set, set_fact: {port: "{{ port + 1 }}", list: [1]}, changed_when: true, notify: notified}
- {name: each, debug: {}, loop: "{{ list }}"}
- {name: again, include_tasks: more.yml, when: port < 3}`)
			l.write("roles/web/defaults/main.yml", "root: /srv")
			l.write("roles/web/tasks/main.yml", "- {name: item, debug: {var: item}}")
			site := l.play("\nvars: {port: 1}\ntasks:" + c.tasks)
			l.check(site)
			l.expect(l.results(), c.want)
			l.apply(site)
		})
	}
}

func TestCheckDoesNotKnowWhoIsLeftAfterAWaitingEndHost(t *testing.T) {
	l := newLab(t, "a", "b")
	l.check(l.play(`
tasks:
- {name: ask, command: date, register: now}
- {meta: end_host, when: "inventory_hostname == 'b' and now.rc == 0"}
- {name: all, debug: {var: ansible_play_hosts_all}}
- {name: left, debug: {var: ansible_play_hosts}}`))
	l.expect(l.results(), "ask=planned all=ok left=waiting")
}

func TestSettingsAreKnownAfterVariablesThatWait(t *testing.T) {
	l := newLab(t, "a")
	l.check(l.play(`
vars: {hrun_check_commands: true}
tasks:
- {name: which, command: echo, register: which}
- {name: load, include_vars: "{{ which.stdout }}.yml"}
- {name: root, file: {path: /x, state: absent}}`))
	l.expect(l.results(), "which=planned load=waiting root=ok")
}

func TestWhatAWaitingTaskMayDefineIsUnknown(t *testing.T) {
	const maybe = ", when: out.stdout == 'x'}"
	const look = ", {name: old, debug: {var: x}}, {name: new, debug: {var: fresh}}"
	forEach(t, "a", map[string]example{
		"set_fact":       {"{set_fact: {x: 1}" + maybe + look, "set_fact=waiting old=waiting new=ok"},
		"register":       {"{ping: , register: fresh" + maybe + look, "ping=waiting old=ok new=waiting"},
		"projection":     {"{ping: , register: {x: _task.result.ping}" + maybe + look, "ping=waiting old=waiting new=ok"},
		"unknown name":   {"set_fact: {'{{ out.stdout }}': 1}" + look, "set_fact=waiting old=ok new=waiting"},
		"unknown names":  {"set_fact: '{{ out.stdout | from_json }}'" + look, "set_fact=waiting old=ok new=waiting"},
		"all facts":      {"{setup: " + maybe + look, "setup=waiting old=ok new=waiting"},
		"declared facts": {"{getent: {database: group}" + maybe + ", debug: {var: getent_group}" + look, "getent=waiting debug=waiting old=ok new=ok"},
		"groups":         {"group_by: {key: '{{ out.stdout }}'}, debug: {var: groups}", "group_by=waiting hosts of later plays=waiting debug=waiting"},
	}, afterUnknown)
}

func TestCheckDecidesWhatItCanDespiteUnknownValues(t *testing.T) {
	forEach(t, "a", map[string]example{
		"a later false condition":     {"{fail: , when: [out.stdout == 'x', false]}", ""},
		"a later true one":            {"{fail: , when: [out.stdout == 'x', true]}", "fail=waiting"},
		"success is assumed":          {"assert: {that: [out is changed, out is succeeded]}", "assert=ok"},
		"unless a failure is ignored": {"{command: echo, register: r, ignore_errors: true}, debug: {var: r.failed}", "command=planned debug=waiting"},
		"or failed_when decides":      {"{command: echo, register: r, failed_when: r.rc > 1}, debug: {var: r.failed}", "command=planned debug=waiting"},
		"also in a loop":              {"{command: echo, loop: [1], register: r, ignore_errors: true}, debug: {var: r is failed}", "command (item=1)=planned debug=waiting"},
		"a loop that may be skipped":  {"{ping: , loop: [1], when: out.rc == 0, register: r}, debug: {var: r.skipped}, debug: {var: r.changed}", "ping (item=1)=waiting debug=waiting debug=waiting"},
		"an error that may be":        {"{ping: , loop: '{{ typo }}', when: out.rc == 1}", "ping=waiting"},
		"the number of attempts":      {"{command: echo, register: r, until: r.rc == 0}, debug: {var: r.attempts}", "command=planned debug=waiting"},
		"until after a change":        {"{stat: {path: /x}, register: r, until: r.stat.exists}", "stat=waiting"},
		"a later unknown condition":   {"{fail: , when: [out.rc == 0, out.rc == 1]}", "fail=waiting"},
		"a false one after that":      {"{fail: , when: [out.rc == 0, out.rc == 1, false]}", ""},
		"a loop with a sure change":   {"{ping: , loop: [1, 2], when: item == 1 or out.rc == 0, changed_when: true, register: r}, assert: {that: [r.changed, not r.skipped]}", "ping (item=1)=planned ping (item=2)=waiting assert=ok"},
		"a meta that ends nothing":    {"{meta: noop, when: out.rc == 0}, ping: ", "meta=waiting ping=ok"},
	}, afterUnknown)
}

func TestHandlerWaitsIfItMayBeNotified(t *testing.T) {
	forEach(t, "a", map[string]example{
		"planned change":          {"{command: echo, notify: h}", "command=planned h=ok"},
		"waiting task":            {"{command: echo, notify: h, when: out.rc == 0}", "command=waiting h=waiting"},
		"never a change":          {"{command: echo, notify: h, when: out.rc == 0, changed_when: false}", "command=waiting"},
		"ignored failure":         {"{command: echo, notify: h, ignore_errors: true}", "command=planned h=waiting"},
		"no failure":              {"{command: echo, notify: h, ignore_errors: true, failed_when: false}", "command=planned h=ok"},
		"a later item":            {"{ping: , loop: [1, 2], when: item == 1 or out.rc == 0, changed_when: true, notify: h, ignore_errors: true}", "ping (item=1)=planned ping (item=2)=waiting h=waiting"},
		"a planned loop":          {"{command: echo, loop: [1], notify: h}", "command (item=1)=planned h=ok"},
		"a loop that cannot fail": {"{command: echo, loop: [1], notify: h, ignore_errors: true, failed_when: false}", "command (item=1)=planned h=ok"},
		"notified before":         {"{command: echo, notify: h}, {command: echo, loop: [1], notify: h, ignore_errors: true}", "command=planned command (item=1)=planned h=ok"},
	}, afterUnknown)
}

func TestCheckAllowsForARescueFromTheFirstTaskThatMayFail(t *testing.T) {
	const show = "debug: {var: x}"
	const write = "copy: {content: x, dest: '{{ dir }}/f'}"
	forEach(t, "a", map[string]example{
		"nothing may fail":      {"{block: [ping: ], rescue: [set_fact: {x: 1}]}, " + show, "ping=ok debug=ok"},
		"an exact plan":         {"{block: [" + write + "], rescue: [set_fact: {x: 1}]}, " + show, "copy=planned rescue=ok debug=ok"},
		"an ignored failure":    {"{block: [{command: echo, ignore_errors: true}], rescue: [fail: ]}", "command=planned rescue=ok"},
		"an excused failure":    {"{block: [{command: echo, failed_when: false}], rescue: [fail: ]}", "command=planned rescue=ok"},
		"set by the rescue":     {"{block: [command: echo], rescue: [set_fact: {x: 1}]}, " + show, "command=planned rescue=waiting debug=waiting"},
		"set before":            {"{block: [set_fact: {x: 1}, command: echo], rescue: [ping: ]}, " + show, "set_fact=ok command=planned rescue=waiting debug=ok"},
		"set after":             {"{block: [command: echo, set_fact: {x: 1}], rescue: [ping: ]}, " + show, "command=planned set_fact=ok rescue=waiting debug=waiting"},
		"only in always":        {"{block: [command: echo, {ping: , register: x}], always: [" + show + "]}, " + show, "command=planned ping=ok debug=waiting debug=ok"},
		"its handler":           {"{block: [{command: echo, notify: h}], rescue: [ping: ]}", "command=planned rescue=waiting h=waiting"},
		"an earlier handler":    {"{block: [{" + write + ", notify: h}, command: echo], rescue: [ping: ]}", "copy=planned command=planned rescue=waiting h=ok"},
		"a waiting task":        {"{block: [{ping: , when: out.rc == 0}], rescue: [ping: ]}", "ping=waiting rescue=waiting"},
		"an inner block":        {"{block: [{block: [command: echo], always: [ping: ]}], rescue: [ping: ]}", "command=planned ping=ok rescue=waiting"},
		"a rescue's rescue":     {"{block: [command: echo], rescue: [{block: [command: echo], rescue: [ping: ]}]}", "command=planned rescue=waiting"},
		"before a sure failure": {"{block: [command: echo, set_fact: {x: 1}, fail: ], rescue: [" + show + "]}", "command=planned set_fact=ok fail=rescued debug=waiting"},
	}, afterUnknown)
}

func TestFailureWaitsIfItMayRestOnAProvisionalResult(t *testing.T) {
	const look = unknown + "{stat: {path: /x}, register: r}, "
	forEach(t, "a", map[string]example{
		"assertion":          {look + "assert: {that: r.stat.exists}", "waiting"},
		"missing key":        {look + "debug: {msg: '{{ r.stat.size }}'}", "waiting"},
		"missing fact":       {look + "debug: {msg: '{{ ansible_eth9 }}'}", "waiting"},
		"skipped set_fact":   {look + "{set_fact: {x: 1}, when: r.stat.exists}, debug: {msg: '{{ x }}'}", "waiting"},
		"misspelled name":    {look + "debug: {msg: '{{ typo }}'}", "failed"},
		"broken template":    {look + "debug: {msg: '{{ 1 // 0 }}'}", "failed"},
		"result is not kept": {unknown + "stat: {path: /x}, fail: ", "failed"},
		"nothing is planned": {"{stat: {path: /x}, register: r}, assert: {that: r.stat.exists}", "failed"},
	}, func(l *lab, tasks string) string {
		r, _ := l.try(checks, l.tasks(tasks))
		return string(r.events[len(r.events)-1].Result)
	})
}

func TestCheckWaitsForFilesThatTheControlNodeHasYetToGet(t *testing.T) {
	const write = "{name: write, copy: {content: x, dest: '{{ playbook_dir }}/roles/r/tasks/main.yml'}, delegate_to: localhost}, "
	forEach(t, "a", map[string]example{
		"source": {write + "copy: {src: roles/r/tasks/main.yml, dest: /x}", "write=planned copy=waiting"},
		"tasks":  {write + "include_tasks: roles/r/tasks/main.yml", "write=planned include_tasks=waiting hosts of later plays=waiting h=waiting"},
		"role":   {write + "include_role: {name: r}", "write=planned include_role=waiting hosts of later plays=waiting h=waiting"},
		"built":  {"{command: echo, delegate_to: localhost}, copy: {src: built, dest: /x}", "command=planned copy=waiting"},
	}, func(l *lab, tasks string) string {
		l.write("roles/r/tasks/main.yml", "[ping: ]")
		return afterUnknown(l, tasks)
	})
}

func TestPlayWithUnknownHostsIsNotChecked(t *testing.T) {
	l := newLab(t, "a")
	l.check(l.plays("- hosts: a\n  tasks: [" + unknown + "]\n- hosts: '{{ hostvars.a.out.stdout }}'\n  tasks: [fail: ]"))
	l.contains(l.Warnings, "the hosts of this play are not checked")
}

func TestWaitingEndOfThePlayConcernsAllHosts(t *testing.T) {
	l := newLab(t, "b", "a")
	l.expect(afterUnknown(l, "{meta: end_play, when: out.rc == 1}, ping: "), "ping=waiting")
}

func TestCheckTriesOnceALoginThatAPlannedChangeMayOpen(t *testing.T) {
	l := newLab(t, "a")
	for _, first := range []string{"ping", "wait_for_connection"} {
		l.expect(afterUnknown(l, "{block: ["+first+": , ping: ], "+down+"}, ping: "), first+"=waiting ping=waiting ping=ok")
		l.expect(fmt.Sprint(l.logins), "1")
	}
	_, err := l.try(checks, l.tasks("ping: , {ping: , "+down+"}"))
	l.contains(err, "no way in")
}

func TestAlwaysCannotRelyOnARescueThatMayFail(t *testing.T) {
	l := newLab(t, "a")
	l.contains(afterUnknown(l, "{block: [fail: ], rescue: [command: echo, set_fact: {x: 1}], always: [debug: {var: x}]}"), "debug=waiting")
}
