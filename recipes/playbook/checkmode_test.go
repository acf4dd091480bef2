package playbook_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/plan"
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
			if result.Drift() != report.DriftUnknown || result.Pending() != nil {
				t.Errorf("the check finds %s: %s", result.Drift(), l.results())
			}
			l.must(l.applyPlan(l.pinned(site), site))
			l.expect(l.read("a/settings"), "good")
		})
	}
}

func TestCheckModeThatHidesNothing(t *testing.T) {
	t.Parallel()
	for name, tasks := range map[string]string{
		"end_play": writeGood + `, {meta: end_play, when: ansible_check_mode}, ` + smokeTest,
		"register": `{` + readsState + `, ` + onlyInRun + `}, {assert: {that: state.rc == 0}, ` + onlyInRun + `}`,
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

// Plans of earlier releases lack such tasks, and would be out of date.
func TestPlanOmitsAnAssertionBehindAVariable(t *testing.T) {
	l := checkModeLab(t)
	site := l.play("\ntasks: [" + setManage + `, {name: smoke test, ` + smokeTest + `, when: manage}, ` + writeGood + "]")
	made := l.pinned(site)
	if slices.ContainsFunc(made.Tasks, func(t plan.Task) bool { return t.Task == "smoke test" }) {
		t.Errorf("the plan has %+v", made.Tasks)
	}
	l.must(l.applyPlan(made, site))
	l.expect(l.read("a/settings"), "good")
}
