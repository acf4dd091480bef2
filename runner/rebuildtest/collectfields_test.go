package rebuildtest_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
)

// ledger collects into its fields, and its Build resets only some of them.
type ledger struct {
	collect func(*ledger, *recipes.Host, recipes.Step, *[]string)

	replaced, cleared map[string]string
	rows              map[string]*[]string
	fresh, grown      []string
	count             int
	text              strings.Builder
}

func (l *ledger) Build(p *recipes.Play) error {
	l.replaced = map[string]string{}
	l.fresh = l.fresh[:0]
	clear(l.cleared)
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		row := &[]string{}
		l.rows[h.Name] = row
		l.collect(l, h, h.Task(command.Run{Name: "version", Script: "printf 1.2"}), row)
		return nil
	}))
}

func (l *ledger) note(host, version string, row *[]string) {
	l.replaced[host] = version
	l.cleared[host] = version
	l.fresh = append(l.fresh, version)
	l.grown = append(l.grown, version)
	l.count++
	l.text.WriteString(version)
	*row = append(*row, version)
}

func (l *ledger) withSource(h *recipes.Host, step recipes.Step, row *[]string) {
	h.After(step, func(h *recipes.Host, r recipes.Result) error {
		l.note(h.Name, r.Stdout, row)
		return nil
	})
}

// eachCauseOfABuild applies a recipe between others, which make hrun build the play again.
func eachCauseOfABuild(t *testing.T, want string, newRecipe func() (r recipes.Recipe, got func() string)) {
	build := func(a *artifact, p *recipes.Play) { a.locally(p, "build", a.compile("")) }
	touch := func(a *artifact, p *recipes.Play) { a.locally(p, "touch", a.run("touch other")) }
	ship := func(a *artifact, p *recipes.Play) { p.AddError(a.ship(p)) }
	clean := func(a *artifact, p *recipes.Play) { a.locally(p, "clean", a.run("rm -r dist")) }
	branch := func(a *artifact, p *recipes.Play) {
		p.AddError(a.onWeb(p, func(h *recipes.Host) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error { h.Do(a.run("true")); return nil })
		}))
	}
	ask := func(a *artifact, p *recipes.Play) {
		var step recipes.Step
		p.AddError(a.onWeb(p, func(h *recipes.Host) { step = h.Task(command.Read{Name: "ask", Script: "true"}) }))
		p.Result(step)
	}
	type stages []func(*artifact, *recipes.Play)
	for name, c := range map[string]struct{ before, after stages }{
		"alone":                     {},
		"change before":             {before: stages{touch}},
		"branch and change before":  {before: stages{branch, touch}},
		"later stages stay":         {after: stages{touch, touch, ship}},
		"later branch":              {after: stages{touch, branch}},
		"later stages are replaced": {after: stages{build, ship}},
		"removed file":              {after: stages{ship, clean}},
		"last result":               {after: stages{ask}},
		"result":                    {after: stages{ask, ship}},
		"result and branch":         {after: stages{ask, branch}},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, nil)
			a.write("dist/app", "old")
			recipeOf := func(all stages) recipes.Recipe {
				return &artifact{stages: func(_ *artifact, p *recipes.Play) error {
					for _, add := range all {
						add(a, p)
					}
					return nil
				}}
			}
			r, got := newRecipe()
			result, err := a.client.Apply(t.Context(), recipeOf(c.before), r, recipeOf(c.after))
			if err != nil || got() != want || strings.Contains(fmt.Sprint(result.Warnings), "another build may") {
				t.Errorf("collected %s, want %s; warnings: %q; error: %v", got(), want, result.Warnings, err)
			}
		})
	}
}

func TestFieldsOfARecipeGetEachResultOnce(t *testing.T) {
	for name, collect := range map[string]func(*ledger, *recipes.Host, recipes.Step, *[]string){
		"with source":    (*ledger).withSource,
		"without source": (*ledger).withoutSource,
	} {
		t.Run(name, func(t *testing.T) {
			eachCauseOfABuild(t, "map[web:1.2] map[web:1.2] &[1.2] [1.2] [1.2] 1 1.2", func() (recipes.Recipe, func() string) {
				l := &ledger{collect: collect, cleared: map[string]string{}, rows: map[string]*[]string{}}
				return l, func() string {
					return fmt.Sprint(l.replaced, l.cleared, l.rows["web"], l.fresh, l.grown, l.count, &l.text)
				}
			})
		})
	}
}

// inquiry takes its result in Build, as the manual advises.
type inquiry struct{ version string }

func (i *inquiry) Build(p *recipes.Play) error {
	var step recipes.Step
	err := p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		step = h.Task(command.Run{Name: "version", Script: "printf 1.2"})
		return nil
	}))
	result, _ := p.Result(step)
	i.version = result.Stdout
	return err
}

func TestResultThatBuildAssignsIsKept(t *testing.T) {
	eachCauseOfABuild(t, "1.2", func() (recipes.Recipe, func() string) {
		i := &inquiry{}
		return i, func() string { return i.version }
	})
}

type lockedList struct {
	resets bool

	mu  sync.Mutex
	all []string
}

func TestListBehindALockGetsEachResultOnce(t *testing.T) {
	for _, resets := range []bool{false, true} {
		t.Run(fmt.Sprint("reset: ", resets), func(t *testing.T) {
			eachCauseOfABuild(t, "[1.2]", func() (recipes.Recipe, func() string) {
				l := &lockedList{resets: resets}
				return l, func() string { return fmt.Sprint(l.all) }
			})
		})
	}
}

// The directive makes hrun look for the rest of this file under another name.
//
//line missing.go:100
func (l *ledger) withoutSource(h *recipes.Host, step recipes.Step, row *[]string) {
	h.After(step, func(h *recipes.Host, r recipes.Result) error {
		l.note(h.Name, r.Stdout, row)
		return nil
	})
}

func (l *lockedList) Build(p *recipes.Play) error {
	if l.resets {
		l.all = nil
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.After(h.Task(command.Run{Name: "version", Script: "printf 1.2"}), func(_ *recipes.Host, r recipes.Result) error {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.all = append(l.all, r.Stdout)
			return nil
		})
		return nil
	}))
}
