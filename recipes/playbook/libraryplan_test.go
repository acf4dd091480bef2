package playbook_test

import (
	"cmp"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/plan"
)

const modeDependent = `
tasks:
- {name: first, copy: {content: "{{ ansible_diff_mode }}", dest: "{{ dir }}/first"}}
- {name: rehearsal, debug: {}, when: ansible_check_mode}`

func TestEveryWayToPlanGivesTheSamePlan(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(modeDependent + `
- {name: second, copy: {content: "2", dest: "{{ dir }}/second"}, when: not ansible_check_mode}
- {name: third, copy: {content: "3", dest: "{{ dir }}/third"}}`)
	job, recorded := l.plan(site)
	made, _, err := job.Plan(t.Context())
	if err != nil || !reflect.DeepEqual(made.Tasks, recorded.Tasks) || made.Made.IsZero() || len(made.Hosts) != 1 {
		t.Fatalf("the plan is %+v, with error %v; the recorder has %+v", made, err, recorded.Tasks)
	}
	file := filepath.Join(t.TempDir(), "plan")
	if err := made.Write(file); err != nil {
		t.Fatal(err)
	}
	if made, err = plan.Read(file); err != nil {
		t.Fatal(err)
	}
	if err := l.applyPlan(made, site); err != nil {
		t.Fatal(err)
	}
	l.expect(l.read("a/first")+l.read("a/second")+l.read("a/third"), "True23")
}

// A job cannot see a recorder that gets its events from another reporter.
func TestPlanOfAPlainCheckStillApplies(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(modeDependent)
	if err := l.applyPlan(l.saved(site), site); err != nil {
		t.Fatal(err)
	}
	l.expect(l.read("a/first"), "False")
}

// Earlier builds number the handlers of roles differently.
func TestStrictPlanAppliesIfItsHandlersHaveMoved(t *testing.T) {
	l := newLab(t, "a")
	l.options.StrictPlan = true
	site := l.play(`
tasks: [{copy: {content: x, dest: "{{ dir }}/conf"}, notify: reload}]
handlers: [{name: reload, copy: {content: reloaded, dest: "{{ dir }}/log"}}]`)
	made := l.saved(site)
	handler := &made.Tasks[len(made.Tasks)-1]
	l.expect(handler.Task, "reload")
	handler.ID += "0"
	if err := l.applyPlan(made, site); err != nil {
		t.Fatal(err)
	}
	l.expect(l.read("a/log"), "reloaded")
}

// Earlier builds plan a listener without a name only for the last use of its role.
func TestEarlierPlanWithANamelessListenerAppliesIfItsUsesAreAlike(t *testing.T) {
	for word, want := range map[string]string{"reloaded": "reloaded", "{{ item }}": ""} {
		t.Run(cmp.Or(want, "refused"), func(t *testing.T) {
			l := newLab(t, "a")
			l.write("roles/unit/tasks/main.yml", `[{copy: {content: x, dest: "{{ dir }}/{{ item }}"}, notify: all}]`)
			l.write("roles/unit/handlers/main.yml", `[{listen: all, shell: "echo `+word+` >>{{ dir }}/log"}]`)
			site := l.play("\ntasks: [{include_role: {name: unit}, loop: [web, db]}]")
			made := l.saved(site)
			made.Made = time.Now()
			made.Tasks = slices.Delete(made.Tasks, 2, 3)
			if err := l.applyPlan(made, site); (err == nil) != (want != "") {
				t.Fatalf("the error is %v", err)
			}
			l.expect(l.read("a/log"), want)
		})
	}
}
