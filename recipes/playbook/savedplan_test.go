package playbook_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/plan"
)

// saved checks the recipes, and returns what a plan would save.
func (l *lab) saved(rs ...recipes.Recipe) plan.Plan {
	l.Helper()
	l.check(rs...)
	var found plan.Recorder
	for _, e := range l.events {
		found.Report(e)
	}
	return plan.Plan{Format: plan.Format, Tasks: found.Tasks()}
}

func (l *lab) applyPlan(made plan.Plan, rs ...recipes.Recipe) error {
	l.Helper()
	job, err := l.client().Prepare(l.Context(), rs...)
	if err != nil {
		l.Fatal(err)
	}
	_, err = job.ApplyPlan(l.Context(), made)
	return err
}

func (l *lab) planAndApply(rs ...recipes.Recipe) {
	l.Helper()
	if err := l.applyPlan(l.saved(rs...), rs...); err != nil {
		l.Fatalf("applying the plan: %v", err)
	}
}

// statefulTasks log "one first 1 0" if they start from scratch.
const statefulTasks = `
- set_fact: {words: "{{ words | default([]) + ['one'] }}"}
- shell: echo {{ words | join(' ') }} >>{{ dir }}/log
- {shell: "echo first >>{{ dir }}/log", when: done is not defined}
- set_fact: {done: true}
- shell: echo {{ groups.all | length }} {{ groups.sorted | default([]) | length }} >>{{ dir }}/log
- add_host: {name: added, ansible_connection: local}
- group_by: {key: sorted}`

func TestPlanStartsWithoutTheStateOfItsCheck(t *testing.T) {
	t.Parallel()
	t.Run("playbook", func(t *testing.T) {
		l := newLab(t, "a")
		l.planAndApply(l.play("\ntasks:" + statefulTasks))
		l.expect(l.read("a/log"), "one first 1 0")
	})
	t.Run("role", func(t *testing.T) {
		l := newLab(t, "a")
		l.write("roles/web/tasks/main.yml", statefulTasks)
		l.planAndApply(recipe(func(p *recipes.Play) error { return p.On("all", playbook.Role{Name: "web", Dir: l.dir}.In(p)) }))
		l.expect(l.read("a/log"), "one first 1 0")
	})
}

// destructive needs consent, and so a check before the run.
func (l *lab) destructive() recipe {
	l.options.Confirm = func(context.Context, []string) error { return nil }
	return func(p *recipes.Play) error {
		p.Stage("wipe", p.Inventory.Hosts(), l.logs("wipe")).Confirm = "wipes the disk"
		return nil
	}
}

func TestRunStartsWithoutTheStateOfItsReview(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.destructive(), l.play("\ntasks:"+statefulTasks))
	l.expect(l.read("a/log"), "wipe one first 1 0")
}

func TestEachPromptIsAskedOncePerJob(t *testing.T) {
	l := newLab(t, "a")
	book := l.play(`
vars_prompt: [{name: word, private: false}]
tasks: [shell: "echo {{ word }} >>{{ dir }}/log"]`)
	asked := 0
	book.Ask = func(string, bool) (string, error) {
		asked++
		return fmt.Sprint("answer", asked), nil
	}
	made := l.saved(book, book)
	asked = 0
	if err := l.applyPlan(made, book, book); err != nil {
		t.Fatal(err)
	}
	l.expect(l.read("a/log"), "answer1 answer2")

	l.write("a/log", "")
	l.apply(l.destructive(), book)
	l.expect(l.read("a/log"), "wipe answer3")
}
