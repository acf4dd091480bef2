package playbook_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/plan"
)

// shows returns the content that a plan has for a task.
func shows(made plan.Plan, host, task string) string {
	i := slices.IndexFunc(made.Tasks, func(t plan.Task) bool { return t.Host == host && t.Task == task })
	return strings.Join(strings.Fields(made.Tasks[i].Steps[0].Want), " ")
}

func TestPlanRepeatsTheClockAndRandomValues(t *testing.T) {
	l := newLab(t, "a", "b")
	l.write("all.j2", `{{ now() }} {{ stamp }} {{ template_run_date }} {{ ansible_facts.date_time.iso8601_micro }} {{ lookup('pipe', 'date +%N') }}
{% for i in range(3) %}{{ 1000000000 | random }} {% endfor %}{{ range(20) | map('string') | shuffle | join(',') }}
{{ 'word' | password_hash('md5') | b64encode }} {{ lookup('random_choice', *range(1000) | list) }} {{ ansible_play_batch | join }}
`)
	book := l.play(`
order: shuffle
tasks:
  - setup: {gather_subset: ["!all", "!min", date_time]}
  - set_fact: {stamp: "{{ now() }}"}
  - {name: all, template: {src: all.j2, dest: "{{ dir }}/all", mode: "0644"}}
  - {name: "release", file: {path: "{{ dir }}/{{ ansible_date_time.iso8601_basic }}", state: directory}}
  - name: key
    copy: {content: "{{ lookup('password', '/dev/null length=24') }}", dest: "{{ dir }}/{{ item }}", mode: "0644", force: false}
    loop: [one, two]`)
	made := l.pinned(book)
	l.must(l.applyPlan(made, book))
	l.expect(l.read("a/all"), shows(made, "a", "all"))
	l.expect(l.read("b/all"), shows(made, "b", "all"))
	keys := map[string]bool{}
	for _, name := range []string{"a/one", "a/two", "b/one", "b/two"} {
		key := l.read(name)
		keys[key] = true
		if len(key) != 24 || strings.Contains(l.read("the.plan"), key) {
			t.Errorf("%s has the key %q; the plan is %s", name, key, l.read("the.plan"))
		}
	}
	if len(keys) != 4 {
		t.Errorf("the keys are %v", keys)
	}

	// A run without the plan has values of its own, also in the job that has made one.
	job, err := l.client().Prepare(l.Context(), book)
	l.must(err)
	made, _, err = job.Plan(l.Context())
	l.must(err)
	_, err = job.Apply(l.Context())
	l.must(err)
	if l.read("a/all") == shows(made, "a", "all") {
		t.Error("a plain run has repeated the values")
	}
}

func TestPlanDoesNotRepeatAHashOfAnotherPassword(t *testing.T) {
	l := newLab(t, "a")
	const tasks = `
tasks: [copy: {content: "{{ 'WORD' | password_hash('md5') }}", dest: "{{ dir }}/hash"}]`
	made := l.pinned(l.play(tasks))
	l.refuses("", made, l.play(strings.Replace(tasks, "WORD", "other", 1)))
}

// The conditions stand for a maintenance window that has ended with the plan's check.
func TestConditionsGetThePresentTime(t *testing.T) {
	t.Parallel()
	for _, condition := range []string{"now(utc=true, fmt='%FT%T.%fZ') <= until", "ansible_date_time.iso8601_micro <= until"} {
		t.Run(condition, func(t *testing.T) {
			l := newLab(t, "a")
			book := l.play(`
vars: {until: "{{ lookup('file', 'until') }}"}
tasks:
  - setup: {gather_subset: ["!all", "!min", date_time]}
  - {copy: {content: done, dest: "{{ dir }}/log"}, when: "` + condition + `"}`)
			l.write("until", "9999")
			made := l.pinned(book)
			l.write("until", time.Now().UTC().Format("2006-01-02T15:04:05.000000Z"))
			if err := l.applyPlan(made, book); !errors.As(err, new(*plan.StaleError)) || l.read("a/log") != "" {
				t.Errorf("the error is %v", err)
			}
		})
	}
}

const gatherTime = `setup: {gather_subset: ["!all", "!min", date_time]}`

// A deadline passes between the plan and its run. The guard waits for a command, so only the run decides it.
func TestGuardsGetThePresentThroughVariables(t *testing.T) {
	t.Parallel()
	const (
		clock = `now(utc=true, fmt='%FT%T.%fZ')`
		fact  = `ansible_facts.date_time.iso8601_micro`
	)
	for name, c := range map[string]struct{ before, guard string }{
		"clock variable":   {"", `assert: {that: time <= until.stdout}, vars: {time: "{{ ` + clock + ` }}"}`},
		"also for content": {`set_fact: {time: "{{ ` + fact + ` }}"}, copy: {content: "{{ time }}", dest: "{{ dir }}/time"}, `, `assert: {that: time <= until.stdout}`},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			until := t.TempDir() + "/until" // the plan would pin a file of the project
			book := l.play("\ntasks: [" + gatherTime + ", " + c.before + `{command: "cat ` + until + `", register: until}, {name: guard, ` + c.guard + `}, ` + echo("removed") + "]")
			made := l.pinned(book)
			l.must(os.WriteFile(until, time.Now().UTC().AppendFormat(nil, "2006-01-02T15:04:05.000000Z"), 0o644))
			err := l.applyPlan(made, book)
			if err == nil || !strings.Contains(err.Error(), "guard") || l.read("a/log") != "" {
				t.Errorf("the error is %v, and the log %q", err, l.read("a/log"))
			}
			l.must(os.WriteFile(until, []byte("9999"), 0o644))
			l.must(l.applyPlan(l.pinned(book), book))
			l.expect(l.read("a/log"), "removed")
		})
	}
}

func TestConditionsRecognizeWhatThePlanHasNamed(t *testing.T) {
	t.Parallel()
	for name, condition := range map[string]string{
		"other": "item.path != release", "older": "item.path < release", "parts": "(item.path | basename) != 'app-' ~ stamp",
		"negative index": "item.path.split('/')[-1] != 'app-' ~ stamp",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("a/releases/app-1", "")
			book := l.play(`
tasks:
  - ` + gatherTime + `
  - set_fact: {stamp: "{{ ansible_date_time.iso8601_basic }}"}
  - set_fact: {release: "{{ dir }}/releases/app-{{ stamp }}"}
  - {name: release, copy: {content: "{{ stamp }}", dest: "{{ dir }}/releases/app-{{ stamp }}", mode: "0644"}}
  - {shell: "ls -d {{ dir }}/releases/*", register: found}
  - {assert: {that: release in found.stdout_lines}}
  - {find: {paths: "{{ dir }}/releases"}, register: found, when: found.rc == 0}
  - {file: {path: "{{ item.path }}", state: absent}, loop: "{{ found.files }}", when: "` + condition + `"}`)
			made := l.pinned(book)
			l.must(l.applyPlan(made, book))
			left, err := os.ReadDir(l.dir + "/a/releases")
			l.must(err)
			if len(left) != 1 || left[0].Name() != "app-"+shows(made, "a", "release") {
				t.Errorf("the releases are %v", left)
			}
		})
	}
}

func TestPlanRepeatsNoTimeThatItHasNotShown(t *testing.T) {
	t.Parallel()
	const write = `copy: {dest: "{{ dir }}/time", mode: "0644", content: "{{ %s }}"}`
	for name, tasks := range map[string]string{
		"facts after a command": `command: "true", ` + gatherTime + ", " + fmt.Sprintf(write, "ansible_date_time.iso8601_micro"),
		"waiting task":          `{command: "true", register: out}, ` + fmt.Sprintf(write, "now(utc=true, fmt='%FT%T.%fZ') ~ out.stdout"),
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			book := l.play("\ntasks: [" + tasks + "]")
			made := l.pinned(book)
			planned := time.Now().UTC().Format("2006-01-02T15:04:05.000000Z")
			l.must(l.applyPlan(made, book))
			if written := l.read("a/time"); written < planned {
				t.Errorf("the run has written %s, although the plan was complete at %s", written, planned)
			}
		})
	}
}

func TestPlanRepeatsNoTimeOfAnotherZone(t *testing.T) {
	l := newLab(t, "a")
	book := l.play(`
tasks:
  - {` + gatherTime + `, environment: {TZ: "{{ lookup('pipe', 'cat ' ~ dir ~ '/zone') }}"}}
  - copy: {dest: "{{ dir }}/offset", mode: "0644", content: "{{ ansible_date_time.tz_offset }}"}`)
	l.write("a/zone", "UTC0")
	made := l.pinned(book)
	l.write("a/zone", "JST-9")
	err := l.applyPlan(made, book)
	if !errors.As(err, new(*plan.StaleError)) || l.read("a/offset") != "" {
		t.Errorf("the error is %v, and the offset %q", err, l.read("a/offset"))
	}
}

func TestPlanWithoutAKeyStoresNoRandomValue(t *testing.T) {
	l := newLab(t, "a")
	l.write(".hrun", "") // so that there can be no store
	l.write("clock.yml", `[{hosts: all, gather_facts: false, tasks: [copy: {content: "{{ now() }}", dest: "{{ dir }}/log"}]}]`)
	clock := playbook.Playbook{Files: []string{l.dir + "/clock.yml"}}
	l.must(l.applyPlan(l.pinned(clock), clock), os.Remove(l.dir+"/a/log"))

	book := l.play(`
tasks: [copy: {content: "{{ lookup('password', '/dev/null') }}", dest: "{{ dir }}/log"}]`)
	job, err := l.client().Prepare(l.Context(), book)
	l.must(err)
	made, _, err := job.Plan(l.Context())
	l.must(err)
	if made.Pins.Values != "" {
		t.Errorf("the pins are %+v", made.Pins)
	}
	_, err = job.ApplyPlan(l.Context(), made)
	l.must(err)
}
