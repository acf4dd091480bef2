package interp_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

const (
	setManage  = `set_fact: {manage: "{{ not ansible_check_mode }}"}`
	writeGood  = `copy: {dest: "{{ dir }}/settings", content: good}`
	onlyInRun  = `when: not ansible_check_mode`
	smokeTest  = `assert: {that: true}`
	readsState = `command: "true", changed_when: false, register: state`
)

func checkModeLab(t *testing.T) *lab {
	l := newLab(t, "a")
	l.write("a/settings", "bad")
	l.write("True.yml", "[]")
	l.write("False.yml", "["+writeGood+"]")
	l.write("vars-True.yml", "manage: false")
	l.write("vars-False.yml", "manage: true")
	l.write("set.yml", "[set_fact: {manage: true}]")
	l.write("settings.j2", "{{ 'bad' if ansible_check_mode else 'good' }}")
	l.write("roles/ends/tasks/main.yml", "[{meta: end_role, when: ansible_check_mode}, "+writeGood+"]")
	return l
}

// Each playbook writes a file in a run, and hides that from a check.
func TestCheckModeHidesNoDrift(t *testing.T) {
	t.Parallel()
	managed := `{` + writeGood + `, when: manage | default(false)}`
	for name, tasks := range map[string]string{
		"end_host":     `{meta: end_host, when: ansible_check_mode}, ` + writeGood,
		"end_play":     setManage + `, {meta: end_play, when: not manage}, ` + writeGood,
		"end_role":     `include_role: {name: ends}`,
		"set_fact":     setManage + ", " + managed,
		"copied":       `set_fact: {dry: "{{ ansible_check_mode }}"}, set_fact: {manage: "{{ not dry }}"}, ` + managed,
		"skipped":      `{set_fact: {manage: true}, ` + onlyInRun + `}, ` + managed,
		"overridden":   `set_fact: {manage: true}, {set_fact: {manage: false}, when: ansible_check_mode}, ` + managed,
		"included":     `{include_tasks: set.yml, ` + onlyInRun + `}, ` + managed,
		"include_vars": `include_vars: "vars-{{ ansible_check_mode }}.yml", ` + managed,
		"register":     `{` + readsState + `, ` + onlyInRun + `}, {` + writeGood + `, when: state is not skipped}`,
		"hostvars":     setManage + `, {` + writeGood + `, when: hostvars.a.manage}`,
		"no items":     `{` + writeGood + `, loop: "{{ [] if ansible_check_mode else [1] }}"}`,
		"item":         `{` + writeGood + `, loop: ["{{ not ansible_check_mode }}"], when: item}`,
		"include name": `include_tasks: "{{ ansible_check_mode }}.yml"`,
		"argument":     `copy: {dest: "{{ dir }}/settings", content: "{{ 'bad' if ansible_check_mode else 'good' }}"}`,
		"template":     `template: {dest: "{{ dir }}/settings", src: settings.j2}`,
		"changed_when": `{` + writeGood + `, changed_when: not ansible_check_mode}`,
		"rescue":       `{block: [{fail: {}, when: ansible_check_mode}, ` + writeGood + `], rescue: [debug: {}]}`,
		"vars_files":   managed + "]\nvars_files: ['vars-{{ ansible_check_mode }}.yml'",
	} {
		t.Run(name, func(t *testing.T) {
			l := checkModeLab(t)
			site := l.play("\ntasks: [" + tasks + "]")
			result := l.check(site)
			if result.Drift() != report.DriftUnknown {
				t.Errorf("the check finds %s: %s", result.Drift(), l.results())
			}
			made := l.pinned(site)
			showsChange := slices.ContainsFunc(made.steps, func(s sentStep) bool { return s.changes })
			if !showsChange && !strings.Contains(made.results(), "=waiting") {
				t.Errorf("the plan does not allow for the change: %s", made.results())
			}
			l.must(l.applyPlan(made, site))
			l.expect(l.read("a/settings"), "good")
		})
	}
}

func TestCheckModeThatHidesNothing(t *testing.T) {
	t.Parallel()
	for name, tasks := range map[string]string{
		"end_play":  writeGood + `, {meta: end_play, when: ansible_check_mode}, ` + smokeTest,
		"set_fact":  setManage + `, {` + smokeTest + `, when: manage}, ` + writeGood,
		"set again": setManage + `, set_fact: {manage: false}, {shell: "true", when: manage}`,
		"register":  `{` + readsState + `, ` + onlyInRun + `}, {assert: {that: state.rc == 0}, ` + onlyInRun + `}`,
		"same":      `set_fact: {manage: "{{ not ansible_check_mode and false }}"}, {shell: "true", when: manage}`,
		"keywords":  `{` + writeGood + `, ignore_errors: "{{ ansible_check_mode }}", check_mode: "{{ ansible_check_mode }}"}`,
		"other key": `set_fact: {dry: "{{ ansible_check_mode }}", text: good}, copy: {dest: "{{ dir }}/settings", content: "{{ text }}"}`,
		"either":    setManage + `, {` + writeGood + `, when: manage or true}`,
		"message":   `debug: {msg: "{{ ansible_check_mode }}"}, ` + writeGood,
		"loop":      `{` + smokeTest + `, loop: "{{ [] if ansible_check_mode else [1] }}"}`,
	} {
		t.Run(name, func(t *testing.T) {
			l := checkModeLab(t)
			l.write("a/settings", "good")
			drift := l.check(l.play("\ntasks: [" + tasks + "]")).Drift()
			if drift != report.InSync || strings.Contains(l.results(), "waiting") {
				t.Errorf("the check finds %s: %s", drift, l.results())
			}
		})
	}
}

func TestTaskThatACheckLeavesOutIsHarmlessOnlyIfItCannotChangeAnything(t *testing.T) {
	forEach(t, "a", map[string]example{
		"command":            {"command: echo", "false"},
		"uncounted command":  {"command: echo, changed_when: false", "true"},
		"reader":             {"stat: {path: /x}", "true"},
		"counted reader":     {"stat: {path: /x}, changed_when: true", "false"},
		"ping":               {"ping: ", "true"},
		"wait":               {"wait_for: {path: /x}", "true"},
		"request":            {"uri: {url: 'file:///x'}", "true"},
		"download":           {"uri: {url: 'file:///x', dest: /y}", "false"},
		"new group":          {"group_by: {key: x}", "false"},
		"harmless include":   {"include_tasks: ping.yml", "true"},
		"unreadable include": {"include_tasks: '{{ later }}'", "false"},
		"before a rescue":    {"block: [ping: ], rescue: [ping: ]", "false"},
		"perhaps a download": {"uri: '{{ later }}'", "false"},
	}, func(l *lab, task string) string {
		l.write("ping.yml", "[ping: ]")
		v := l.check(l.tasks("{" + task + ", " + onlyInRun + "}")).verdicts[0]
		l.contains(v.Unchecked, "its condition depends on ansible_check_mode")
		return fmt.Sprint(v.Harmless)
	})
}

func TestCheckSaysWhichPartOfATaskDependsOnTheMode(t *testing.T) {
	const same = "copy: {content: '', dest: '{{ dir }}/log'}"
	forEach(t, "a", map[string]example{
		"tags":          {same + `, tags: "{{ 'never' if ansible_check_mode else 'x' }}"`, "its tags depend"},
		"environment":   {same + ", environment: {X: '{{ ansible_check_mode }}'}", "its arguments depend"},
		"become":        {same + ", become: '{{ ansible_check_mode }}'", "its arguments depend"},
		"check_mode":    {"command: echo, check_mode: '{{ ansible_check_mode and 1 < 2 }}'", "its arguments depend"},
		"break_when":    {same + ", loop: [1, 2], loop_control: {break_when: ansible_check_mode}", "its loop depends"},
		"ignore_errors": {same + ", failed_when: true, ignore_errors: '{{ ansible_check_mode }}'", "ignore_errors depends"},
		"none":          {"command: echo, changed_when: false", "only a run tells whether it succeeds"},
	}, func(l *lab, task string) string {
		why := ""
		for _, v := range l.check(l.tasks("{" + task + "}")).verdicts {
			why = cmp.Or(why, v.Unchecked)
		}
		return strings.TrimSuffix(why, " on ansible_check_mode")
	})
}

// Plans of earlier releases have only the first, and would otherwise be out of date.
func TestPlanHasAHarmlessTaskOnlyIfThatNamesTheMode(t *testing.T) {
	l := newLab(t, "a")
	l.pinned(l.tasks(setManage + ", {name: direct, " + smokeTest + ", " + onlyInRun + "}, {name: indirect, " + smokeTest + ", when: manage}"))
	l.expect(l.results(), "set_fact=ok direct=waiting")
}
