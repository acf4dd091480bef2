package rebuildtest_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// doubt is a recipe that gets one of [warning.Doubts].
type doubt struct {
	name    warning.Name
	options runner.Options
	strict  bool // only a strict run has this warning
	sends   bool // the doubt only arises once the host has the file
	build   func(a *artifact, p *recipes.Play) error
}

func doubts() map[string]doubt {
	send := func(a *artifact, p *recipes.Play, body string) error {
		return p.On("web", adding(file.Content{Path: a.dir + "/out/app", Body: body}))
	}
	buildAndShip := func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		return p.On("web", recipes.Tagged(asRole(func(h *recipes.Host) { h.Do(a.upload(h)) }), "app"))
	}
	return map[string]doubt{
		"content from outside the build": {name: warning.LocalFile, sends: true, build: func(a *artifact, p *recipes.Play) error {
			a.locally(p, "build", a.compile(""))
			return send(a, p, oldRelease)
		}},
		"a build outside the tags":  {name: warning.LocalFile, options: runner.Options{Filter: recipes.Filter{Tags: []string{"app"}}}, build: buildAndShip},
		"a build outside the limit": {name: warning.LocalFile, options: runner.Options{Limit: "web"}, strict: true, build: buildAndShip},
		"a build in YAML outside the limit": {name: warning.LocalFile, options: runner.Options{Limit: "web"}, strict: true, build: func(a *artifact, p *recipes.Play) error {
			p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) { playbook.Task(h, "command: make") }))
			return a.ship(p)
		}},
		"a doubt of the recipe's own": {name: warning.BuildState, build: func(a *artifact, p *recipes.Play) error {
			p.Warn("%s", warning.BuildState.Label("the list has grown"))
			return send(a, p, "text")
		}},
	}
}

const oldRelease = "this is the content of release 1, which is out of date\n"

func (d doubt) start(t *testing.T, vars string) (*artifact, *runner.Client) {
	a := newArtifact(t, d.build)
	err := os.Mkdir(a.dir+"/dist", 0o755)
	if err != nil {
		t.Fatal(err)
	}
	a.write("dist/app", oldRelease)
	return a, runner.New(clientHosts(t, "control "+vars, "web "+vars), d.options)
}

func TestStrictRecipesFailForADoubt(t *testing.T) {
	t.Parallel()
	for title, d := range doubts() {
		for vars, want := range map[string]struct{ warns, fails bool }{
			"":                          {warns: !d.strict},
			"hrun_strict_recipes=false": {warns: !d.strict},
			"hrun_strict_recipes=true":  {warns: true, fails: true},
			"hrun_strict_recipes=true hrun_accept_warnings=" + string(d.name): {},
		} {
			t.Run(title+"/"+vars, func(t *testing.T) {
				t.Parallel()
				a, client := d.start(t, vars)
				warned := false
				watch := report.Func(func(e report.Event) { warned = warned || e.WarningName == string(d.name) })
				result, err := recipes.Must(client.Prepare(t.Context(), a)).Apply(t.Context(), watch)
				refused := strings.Contains(fmt.Sprint(err), "the warning "+string(d.name)+" is an error")
				if warned != want.warns || refused != want.fails || (err != nil) != want.fails {
					t.Errorf("warnings: %q; error: %v", result.Warnings, err)
				}
				if stops := want.fails && !d.sends; a.lacks("out/app") != stops {
					t.Errorf("the host lacks the file: %t, want %t", a.lacks("out/app"), stops)
				}
			})
		}
	}
}

func TestStrictCheckFailsForADoubtOfTheBuild(t *testing.T) {
	t.Parallel()
	a, client := doubts()["a build outside the limit"].start(t, "hrun_strict_recipes=true")
	_, err := client.Check(t.Context(), a)
	if !strings.Contains(fmt.Sprint(err), "add control to the limit") {
		t.Errorf("error: %v", err)
	}
}

func TestStrictDistributedRunDoesNotStartWithADoubt(t *testing.T) {
	t.Parallel()
	a, client := doubts()["a doubt of the recipe's own"].start(t, "hrun_strict_recipes=true")
	workers := &durabletest.Engine{Work: func(ctx context.Context, _ string) error {
		_, err := client.Apply(ctx, a)
		return err
	}}
	_, err := client.Apply(workers.Client(t.Context()), a)
	workers.Wait()
	if !strings.Contains(fmt.Sprint(err), "the warning build-state is an error") || !a.lacks("out/app") {
		t.Errorf("the host lacks the file: %t; error: %v", a.lacks("out/app"), err)
	}
}

func TestStrictRecipesOnlyWarnOfOtherRisks(t *testing.T) {
	t.Parallel()
	d := doubt{build: func(a *artifact, p *recipes.Play) error {
		p.Warn("%s", warning.ServiceInterruption.Label("clients are cut off"))
		a.locally(p, "build", a.compile(""))
		return a.ship(p)
	}}
	a, client := d.start(t, "hrun_strict_recipes=true")
	result, err := client.Apply(t.Context(), a)
	a.expectShipped(result, err)
	if len(result.Warnings) != 1 {
		t.Errorf("warnings: %q", result.Warnings)
	}
}

// Any task can raise a doubt. Its stage ends as usual, so that no host is left in the middle of its work.
func TestStrictRunStopsAfterTheStageWithADoubt(t *testing.T) {
	t.Parallel()
	d := doubt{build: func(a *artifact, p *recipes.Play) error {
		p.Stage("first", recipes.Must(p.Inventory.Match("web")), asRole(func(h *recipes.Host) {
			h.Do(doubting{file.Content{Path: a.dir + "/doubt"}}, file.Content{Path: a.dir + "/rest"})
		}))
		return a.ship(p)
	}}
	a, client := d.start(t, "hrun_strict_recipes=true")
	_, err := client.Apply(t.Context(), a)
	if err == nil || a.lacks("rest") || !a.lacks("out/app") {
		t.Errorf("the stage has ended: %t; the next has run: %t; error: %v", !a.lacks("rest"), !a.lacks("out/app"), err)
	}
}

type doubting struct{ tasks.Task }

func (d doubting) Plan(got string) (tasks.Change, error) {
	change, err := d.Task.Plan(got)
	change.Warning = warning.LocalFile.Label("its source may be old")
	return change, err
}

func TestStrictRunOfAPlaybookMayLeaveOutALocalPlay(t *testing.T) {
	t.Parallel()
	book := t.TempDir() + "/site.yml"
	const plays = `
- {hosts: localhost, gather_facts: false, tasks: [{command: "true"}]}
- {hosts: web, gather_facts: false, tasks: [{command: "true", tags: app}]}`
	recipes.Must(0, os.WriteFile(book, []byte(plays), 0o644))
	for _, options := range []runner.Options{{Limit: "web"}, {Filter: recipes.Filter{Tags: []string{"app"}}}} {
		_, err := runner.New(clientHosts(t, "web hrun_strict_recipes=true"), options).Apply(t.Context(), playbook.Playbook{Files: []string{book}})
		if err != nil {
			t.Errorf("limit %q: %v", options.Limit, err)
		}
	}
}
