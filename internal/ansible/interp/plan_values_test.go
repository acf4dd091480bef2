package interp_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestPlanRepeatsTheClockAndRandomValues(t *testing.T) {
	l := newLab(t, "a", "b", "c", "d", "e", "f")
	site := l.play(`
order: shuffle
tasks:
- setup:
- debug: {msg: "{{ now().isoformat() }} {{ ansible_date_time.iso8601_micro }} {{ ansible_play_batch | join }}"}
- {debug: {msg: "{% for i in [1, 2] %}<{{ 999999999 | random }}>{% endfor %}"}, loop: [1, 2]}`)
	made := l.pinned(site)
	l.must(l.applyPlan(made, site))
	shown := made.said("a") + made.said("b")
	l.expect(l.said("a")+l.said("b"), shown)
	numbers := regexp.MustCompile(`<\d+>`).FindAllString(shown, -1)
	if len(slices.Compact(slices.Sorted(slices.Values(numbers)))) != 8 {
		t.Errorf("hosts, items or expressions share a value: %s", numbers)
	}
	if l.apply(site).said("a") == made.said("a") {
		t.Error("a plain run has repeated the values")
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
		"fact":             {"", `assert: {that: "` + fact + ` <= until.stdout"}`},
		"variable":         {"", `assert: {that: time <= until.stdout}, vars: {time: "{{ ` + fact + ` }}"}`},
		"clock variable":   {"", `assert: {that: time <= until.stdout}, vars: {time: "{{ ` + clock + ` }}"}`},
		"set_fact":         {`set_fact: {time: "{{ ` + fact + ` }}"}, `, `assert: {that: time <= until.stdout}`},
		"clock set_fact":   {`set_fact: {time: "{{ ` + clock + ` }}"}, set_fact: {copied: "{{ time }}"}, `, `fail: {}, when: copied > until.stdout`},
		"hostvars":         {`set_fact: {time: "{{ ` + clock + ` }}"}, `, `assert: {that: hostvars.a.time <= until.stdout}`},
		"failed_when":      {`set_fact: {time: "{{ ` + fact + ` }}"}, `, `command: "true", failed_when: time > until.stdout`},
		"also for content": {`set_fact: {time: "{{ ` + fact + ` }}"}, copy: {content: "{{ time }}", dest: "{{ dir }}/time"}, `, `assert: {that: time <= until.stdout}`},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			book := l.play("\ntasks: [" + gatherTime + ", " + c.before + `{command: "cat {{ dir }}/until", register: until}, {name: guard, ` + c.guard + `}, ` + echo("removed") + "]")
			made := l.pinned(book)
			l.write("a/until", time.Now().UTC().Format(isoTime))
			err := l.applyPlan(made, book)
			if err == nil || !strings.Contains(err.Error(), "guard") || l.read("a/log") != "" {
				t.Errorf("the error is %v, and the log %q", err, l.read("a/log"))
			}
			l.write("a/until", "9999")
			l.must(l.applyPlan(l.pinned(book), book))
			l.expect(l.read("a/log"), "removed")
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
			planned := time.Now().UTC().Format(isoTime)
			l.must(l.applyPlan(made, book))
			if written := l.read("a/time"); written < planned {
				t.Errorf("the run has written %s, although the plan was complete at %s", written, planned)
			}
		})
	}
}

// The plan's time names a file, and the deadline is the item of a loop.
func TestGuardsInALoopGetThePresent(t *testing.T) {
	t.Parallel()
	for name, condition := range map[string]string{
		"sum":       "item.deadline | float + grace > stamp | float",
		"file time": "item.mtime | float > stamp | float",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			book := l.play(`
vars: {grace: 0}
tasks:
  - set_fact: {stamp: "{{ now().timestamp() }}"}
  - copy: {content: x, dest: "{{ dir }}/app-{{ stamp }}", mode: "0644"}
  - {command: "cat {{ dir }}/until", register: until}
  - name: guard
    assert: {that: "` + condition + `"}
    loop: [{deadline: "{{ until.stdout }}", mtime: "{{ until.stdout }}"}]`)
			made := l.pinned(book)
			l.write("a/until", fmt.Sprintf("%f", float64(time.Now().UnixMicro())/1e6))
			err := l.applyPlan(made, book)
			if err == nil || !strings.Contains(err.Error(), "the assertion is false") {
				t.Errorf("the error is %v", err)
			}
		})
	}
}

func TestConditionRecognizesWhatThePlanHasNamed(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(`
tasks:
- setup:
- set_fact: {release: "app-{{ ansible_date_time.iso8601_basic }}"}
- {command: "echo {{ release }}", register: found}
- assert: {that: release in found.stdout_lines}`)
	l.must(l.applyPlan(l.pinned(site), site))
}

func TestPlanRepeatsNoTimeOfAnotherZone(t *testing.T) {
	l := newLab(t, "a")
	site := l.tasks("setup: , debug: {msg: '{{ ansible_date_time.tz }}'}")
	made := l.pinned(site)
	l.modules = map[string]implementation{"setup": setupIn("JST")}
	l.must(l.applyPlan(made, site))
	l.expect(made.said("a")+" "+l.said("a"), "UTC JST")
}
