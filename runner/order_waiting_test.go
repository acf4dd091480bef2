package runner_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A check builds a play again after the stages that lead to a result or to a missing file. That build has those
// stages in another order than the plan shows.

func inSeveralOrders(t *testing.T, test func(tenants)) {
	t.Parallel()
	names := newTenants(t).names
	for range soak.Cases(8, 40) {
		test(tenants{newLab(t, "a"), names})
	}
}

// creating is planned if it comes first, and otherwise waits for the script before it.
func (l tenants) creating(name string) command.Command {
	return command.Command{Name: name, Script: l.job(name).Script + " >" + sh.Word(l.path("a", name)), Unless: sh.Cmd("grep", "-qs", name, l.path("a", "log")) + " || exit 1"}
}

// addResultStages adds a stage with a script, and another once its result is known.
func (l tenants) addResultStages(p *recipes.Play) {
	var step recipes.Step
	p.Stage("ask", l.host, asRole(func(h *recipes.Host) { step = h.Task(command.Run{Name: "ask", Script: "echo done"}) }))
	if r, known := p.Result(step); known {
		p.Stage("answer", l.host, adding(file.Content{Path: l.path("a", "out"), Body: r.Stdout}))
	}
}

func TestAnyOrderBeforeAResultIsAppliedAsPlanned(t *testing.T) {
	inSeveralOrders(t, func(l tenants) {
		l.viaFile(runner.Options{}, func(p *recipes.Play) error {
			p.AddError(inOneRole(l, func(h *recipes.Host, name string) { h.Do(l.creating(name)) })(p))
			l.addResultStages(p)
			return nil
		})
		l.expectEachOnce()
		l.expectText(l.read("a", "out"), "done\n")
	})
}

func TestAnyOrderBeforeAMissingFileIsAppliedAsPlanned(t *testing.T) {
	inSeveralOrders(t, func(l tenants) {
		l.viaFile(runner.Options{}, func(p *recipes.Play) error {
			p.Stage("generate", []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) {
				for _, name := range l.names() {
					h.Do(l.creating(name))
				}
			}))
			text, err := os.ReadFile(l.path("a", "ann"))
			if err != nil {
				return err
			}
			return p.On("a", adding(file.Content{Path: l.path("a", "out"), Body: string(text)}))
		})
		l.expectEachOnce()
		l.expectText(l.read("a", "out"), "ann\n")
	})
}

func TestAnyOrderOfMissingFilesIsAppliedAsPlanned(t *testing.T) {
	inSeveralOrders(t, func(l tenants) {
		l.viaFile(runner.Options{}, func(p *recipes.Play) error {
			p.Stage("generate", []inventory.Host{recipes.ControlNode(p.Inventory)}, adding(l.creating("ann"), l.creating("bob"), l.creating("cyd")))
			return p.On("a", asRole(func(h *recipes.Host) {
				for _, name := range l.names() {
					h.Do(file.Upload{Path: l.path("a", name+".sent"), Source: recipes.Must(file.Local(l.path("a", name)))})
				}
			}))
		})
		l.expectText(l.read("a", "ann.sent")+l.read("a", "bob.sent")+l.read("a", "cyd.sent"), "ann\nbob\ncyd\n")
	})
}

func TestAnyOrderOfStagesUpToAMissingFileIsAppliedAsPlanned(t *testing.T) {
	inSeveralOrders(t, func(l tenants) {
		l.write("a", "ann", "ann\n")
		l.write("a", "bob", "bob\n")
		l.viaFile(runner.Options{}, func(p *recipes.Play) error {
			p.Stage("generate", []inventory.Host{recipes.ControlNode(p.Inventory)}, adding(l.creating("cyd")))
			for _, name := range l.names() {
				p.Stage(name, l.host, asRole(func(h *recipes.Host) {
					h.Do(file.Upload{Path: l.path("a", name+".sent"), Source: recipes.Must(file.Local(l.path("a", name)))})
				}))
			}
			return nil
		})
		l.expectText(l.read("a", "ann.sent")+l.read("a", "bob.sent")+l.read("a", "cyd.sent"), "ann\nbob\ncyd\n")
	})
}

// reloading gives each tenant a file and a job that follows it, which have its name as their tag.
func (l tenants) reloading() recipe {
	return inOneRole(l, func(h *recipes.Host, name string) {
		job := l.job(name)
		job.Script = sh.Lines(sh.Cmd("test", "!", "-e", l.path("a", "broken")), job.Script)
		conf := h.Task(l.conf(name)).Tags(name)
		h.Task(job).IfChanged(conf).Tags(name)
	})
}

func onlyTag(name string) runner.Options {
	return runner.Options{Filter: recipes.Filter{Tags: []string{name}}}
}

func TestAnyOrderOfConditionsWithTagsIsAppliedAsPlanned(t *testing.T) {
	inSeveralOrders(t, func(l tenants) {
		l.viaFile(onlyTag("bob"), l.reloading())
		l.expectText(l.read("a", "log"), "bob\n")
	})
}

func TestPendingWorkThatTagsLeaveOutIsNoNamesake(t *testing.T) {
	t.Parallel()
	l := newTenants(t, "a")
	l.write("a", "broken", "")
	_, err := l.client(onlyTag("bob")).Apply(t.Context(), l.reloading())
	if err == nil {
		t.Fatal("the job has not failed")
	}
	l.remove("a", "broken")
	result, err := l.client(onlyTag("ann")).Apply(t.Context(), l.reloading())
	if err != nil || !strings.Contains(fmt.Sprint(result.Warnings), "with all its tags") {
		t.Errorf("warnings: %q; error: %v", result.Warnings, err)
	}
	l.succeeds(false, l.reloading())
	l.expectEachOnce()
}

func TestAnyOrderBeforeAResultKeepsTheRollbacksOfAStrictPlan(t *testing.T) {
	inSeveralOrders(t, func(l tenants) {
		site := recipe(func(p *recipes.Play) error {
			p.AddError(inOneRole(l, func(h *recipes.Host, name string) {
				health := command.Run{Name: "health of " + name, Script: sh.Cmd("test", name, "!=", "bob")}
				h.Try(adding(health)).Rollback(adding(l.conf(name)))
			})(p))
			l.addResultStages(p)
			return nil
		})
		client := l.client(runner.Options{StrictPlan: true})
		saved, _, err := recipes.Must(client.Prepare(t.Context(), site)).Plan(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		_, err = recipes.Must(client.Prepare(t.Context(), site)).ApplyPlan(t.Context(), saved)
		if got := l.read("a", "bob"); err == nil || got != "1\n" {
			t.Errorf("the rollback has left %q; error: %v", got, err)
		}
	})
}

func TestOldPlanThatWaitsForAResultApplies(t *testing.T) {
	l := newLab(t, "a")
	t.Setenv("SAMPLE", l.path("a", ""))
	err := l.applyPlan(recipes.Must(plan.Read("testdata/results.json")), releasing)
	if err != nil {
		t.Fatal(err)
	}
	l.expectText(l.read("a", "ann")+l.read("a", "bob")+l.read("a", "log"), "2\n")
}

// releasing is the recipe of testdata/results.json. Its host keeps its files in $SAMPLE.
func releasing(p *recipes.Play) error {
	var version recipes.Step
	p.Stage("prepare", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		for _, name := range []string{"ann", "bob"} {
			file := `"${SAMPLE:?}"/` + sh.Word(name)
			h.Do(command.Command{Name: "create " + name, Script: "touch " + file, Unless: "test -e " + file})
		}
		version = h.Task(command.Run{Name: "version", Script: "echo 2"})
		return nil
	}))
	r, known := p.Result(version)
	if !known {
		return nil
	}
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(command.Run{Name: "release", Script: sh.Cmd("printf", r.Stdout) + ` >>"${SAMPLE:?}"/log`})
		return nil
	}))
}
