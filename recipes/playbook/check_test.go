package playbook_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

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

func TestCheckRunsOnlyCommandsThatAreDeclaredReadOnly(t *testing.T) {
	l := newLab(t, "a")
	l.check(l.play(`
tasks:
- {name: version, command: echo 2, register: version, check_mode: false, changed_when: false}
- {name: known, assert: {that: version.stdout == "2"}}
- {name: skipped, shell: "echo skipped >>{{ dir }}/log", check_mode: false, changed_when: false, when: version.stdout == "1"}
- {name: harmless, shell: "echo harmless >>{{ dir }}/log", changed_when: false}
- {name: forced, shell: "echo forced >>{{ dir }}/log", check_mode: false}`))
	l.expect(l.results(), "version=ok known=ok harmless=ok forced=planned")
	l.expect(l.read("a/log"), "")
}

func (l *lab) plan(site playbook.Playbook) (*runner.Job, plan.Plan) {
	l.Helper()
	job, err := l.client().Prepare(l.Context(), site)
	if err != nil {
		l.Fatal(err)
	}
	var recorder plan.Recorder
	if _, err := job.Check(l.Context(), &recorder); err != nil {
		l.Fatal(err)
	}
	return job, plan.Plan{Tasks: recorder.Tasks()}
}

func TestSavedPlanApprovesWhatWasWaiting(t *testing.T) {
	l := newLab(t, "a")
	l.write("more.yml", `- {name: included, shell: "echo included >>{{ dir }}/log"}
- block: [{command: "false"}]
  rescue: [{shell: "echo rescued >>{{ dir }}/log"}]`)
	job, made := l.plan(l.play(strings.Replace(dependent, "tasks:", `tasks:
- {name: harmless, command: "true", changed_when: false}
- {name: hidden, command: "true", no_log: true, changed_when: false}
- {name: decided, command: "true", changed_when: 1 > 2}`, 1)))
	if _, err := job.ApplyPlan(t.Context(), made); err != nil {
		t.Fatal(err)
	}
	l.expect(l.read("a/log")+" "+l.read("a/two"), "ran included rescued restart x")
}

func TestSavedPlanRefusesAnotherCommand(t *testing.T) {
	t.Parallel()
	for _, keywords := range []string{"", "changed_when: false", "no_log: true", "when: first.stdout == ''"} {
		t.Run(keywords, func(t *testing.T) {
			l := newLab(t, "a")
			const task = "\ntasks:\n- {command: 'true', register: first}\n- {name: run, shell: \"echo %s >>{{ dir }}/log\", %s}"
			_, made := l.plan(l.play(fmt.Sprintf(task, "reviewed", keywords)))
			job, _ := l.plan(l.play(fmt.Sprintf(task, "other", keywords)))
			if _, err := job.ApplyPlan(t.Context(), made); !errors.As(err, new(*plan.StaleError)) {
				t.Errorf("the error is %v", err)
			}
			l.expect(l.read("a/log"), "")
		})
	}
}

func TestNoLogHidesEverythingOfATask(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(`
no_log: true
ignore_errors: true
tasks:
- {debug: {msg: hush}}
- {copy: {content: "hush\n", dest: "{{ dir }}/conf"}}
- {shell: "echo {{ item }}; echo {{ item }} >&2; exit 1", loop: [hush]}
- {debug: {}, loop: [hush, hush], loop_control: {pause: 0.001}}
- {fail: {msg: hush}}
- {file: {path: "{{ dir }}/x", state: hush}}
- {slurp: {src: /hush}}`)
	for _, run := range []func(){func() { l.check(site) }, func() { l.apply(site) }} {
		run()
		tasks := 0
		for _, e := range l.events {
			if e.Kind == report.Task {
				tasks++
			}
			if text := fmt.Sprintf("%+v", e); strings.Contains(text, "hush") {
				t.Error(text)
			}
		}
		if tasks != 8 {
			t.Errorf("%d tasks are reported: %s", tasks, l.results())
		}
	}
}

func TestCheckWaitsForWhatAPackageMayShip(t *testing.T) {
	l := newLab(t, "a")
	l.check(l.play(`
tasks:
- {name: before, file: {path: "{{ dir }}/before", state: directory}}
- {name: install, apk: {name: hrun-no-such-package}}
- {name: directory, file: {path: "{{ dir }}/after", state: directory}}
- {name: link, file: {path: "{{ dir }}/link", src: "{{ dir }}/log", state: link}}
- {name: mode, file: {path: "{{ dir }}/log", mode: "0700"}}
- {name: content, copy: {content: x, dest: "{{ dir }}/conf"}}`))
	l.expect(l.results(), "before=planned install=waiting directory=waiting link=waiting mode=planned content=planned")
}

func TestCheckWaitsForWhatIsOnlyPlanned(t *testing.T) {
	t.Parallel()
	const run = "\n- {name: run, command: echo other, register: out}"
	for name, c := range map[string]struct{ tasks, want string }{
		"the end of the play": {run + `
- {name: end, meta: end_host, when: out.stdout != ""}
- {name: later, file: {path: "{{ dir }}/sub", state: directory}}`, "run=planned end=waiting later=waiting"},
		"a change that is not counted": {`
- {name: conf, copy: {content: x, dest: "{{ dir }}/conf"}, changed_when: false}
- {name: read, stat: {path: "{{ dir }}/conf"}}`, "conf=ok read=waiting"},
		"the removal of what a change may create": {run + `
- {name: remove, file: {path: "{{ dir }}/default", state: absent}}`, "run=planned remove=waiting"},
		"the state of a touched file, which is known": {`
- {name: touch, file: {path: "{{ dir }}/log", state: touch}, register: r, changed_when: r.state != "file"}`, "touch=ok"},
		"a change by another host": {`
- {copy: {content: x, dest: "{{ dir }}/../common"}, when: inventory_hostname == "b"}
- {name: read, stat: {path: "{{ dir }}/../common"}}
- {name: copy, copy: {src: "{{ dir }}/../common", dest: "{{ dir }}/conf"}}`, "read=waiting copy=waiting"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			site := l.play("\ntasks:" + c.tasks)
			l.check(site)
			l.expect(l.results(), c.want)
			l.apply(site)
		})
	}
}

func TestSavedPlanApprovesHostsThatWereWaiting(t *testing.T) {
	l := newLab(t, "a", "b")
	job, made := l.plan(l.plays(`
- hosts: a
  tasks: [{command: echo b, register: out}, {add_host: {name: "{{ out.stdout }}", groups: new}}]
- hosts: new
  tasks: [{shell: "echo joined >>{{ dir }}/log"}]`))
	if _, err := job.ApplyPlan(t.Context(), made); err != nil {
		t.Fatal(err)
	}
	l.expect(l.read("b/log"), "joined")
}
