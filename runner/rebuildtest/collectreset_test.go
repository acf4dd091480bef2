package rebuildtest_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
)

// findings collects a result in each of the ways that another build may undo or repeat.
type findings struct {
	replaced, cleared, nested, unknown map[string]string

	rows         map[string]*[]string
	fresh, grown []string
	text         strings.Builder
}

func (f *findings) On(h *recipes.Host) error {
	f.replaced, f.nested, f.fresh = map[string]string{}, map[string]string{}, nil
	clear(f.cleared)
	f.text.Reset()
	step := h.Task(command.Read{Name: "version", Script: "printf 1.2"})
	h.After(step, func(h *recipes.Host, r recipes.Result) error {
		f.replaced[h.Name] = r.Stdout
		f.cleared[h.Name] = r.Stdout
		return nil
	})
	h.After(step, func(h *recipes.Host, _ recipes.Result) error {
		h.After(h.Task(command.Read{Name: "name", Script: "printf app"}), func(h *recipes.Host, r recipes.Result) error {
			f.nested[h.Name] = r.Stdout
			return nil
		})
		return nil
	})
	h.After(step, func(_ *recipes.Host, r recipes.Result) error {
		f.fresh = append(f.fresh, strings.Fields(r.Stdout)...)
		return nil
	})
	h.After(step, func(_ *recipes.Host, r recipes.Result) error {
		f.grown = append(f.grown, strings.Fields(r.Stdout)...)
		return nil
	})
	h.After(step, func(_ *recipes.Host, r recipes.Result) error {
		f.text.WriteString(r.Stdout)
		return nil
	})
	collectWithoutSource(h, step, f.unknown)
	if f.rows == nil {
		return nil
	}
	row := &[]string{}
	f.rows[h.Name] = row
	h.After(step, func(_ *recipes.Host, r recipes.Result) error {
		*row = append(*row, strings.Fields(r.Stdout)...)
		return nil
	})
	return nil
}

func TestResultsSurviveLaterBuilds(t *testing.T) {
	build := func(a *artifact, p *recipes.Play) { a.locally(p, "build", a.compile("")) }
	ship := func(a *artifact, p *recipes.Play) { p.AddError(a.ship(p)) }
	fail := func(a *artifact, p *recipes.Play) { a.locally(p, "fail", a.run("false")) }
	touch := func(a *artifact, p *recipes.Play) { a.locally(p, "touch", a.run("touch other")) }
	touchAndGoOn := func(a *artifact, p *recipes.Play) {
		p.AddError(a.onWeb(p, func(h *recipes.Host) { h.Do(a.run("touch other"), command.Read{Name: "go on", Script: "true"}) }))
	}
	clean := func(a *artifact, p *recipes.Play) { a.locally(p, "clean", a.run("rm -r dist")) }
	once := func(a *artifact, p *recipes.Play) {
		if _, err := os.Stat(a.dir + "/other"); err == nil {
			p.AddError(errors.New("it has run before"))
		}
	}
	ask := func(a *artifact, p *recipes.Play) {
		var step recipes.Step
		p.AddError(a.onWeb(p, func(h *recipes.Host) { step = h.Task(command.Read{Name: "ask", Script: "true"}) }))
		p.Result(step)
	}
	type stages []func(*artifact, *recipes.Play)
	for name, c := range map[string]struct {
		before, after stages
		noRows, lost  bool
		failure       string
	}{
		"change in the last stage":   {after: stages{build}},
		"result":                     {after: stages{ask}},
		"change before":              {before: stages{touch}},
		"later stages stay":          {after: stages{touch, ship}},
		"later stages are replaced":  {after: stages{build, ship}},
		"its own stage is replaced":  {before: stages{build, ship}},
		"failed run":                 {after: stages{build, fail, ship}, failure: "status 1"},
		"no further build":           {after: stages{touchAndGoOn, once}, noRows: true},
		"removed file":               {after: stages{ship, clean}},
		"no further build, for rows": {after: stages{touchAndGoOn, once}, lost: true, failure: "cannot restore"},
	} {
		t.Run(name, func(t *testing.T) {
			f := &findings{cleared: map[string]string{}, unknown: map[string]string{}}
			if !c.noRows {
				f.rows = map[string]*[]string{}
			}
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				for _, add := range c.before {
					add(a, p)
				}
				web, _ := p.Inventory.Host("web")
				p.Stage("read", []inventory.Host{web}, f)
				for _, add := range c.after {
					add(a, p)
				}
				return nil
			})
			a.write("dist/app", "old")
			_, err := a.client.Apply(t.Context(), a)
			if (err != nil) != (c.failure != "") || !strings.Contains(fmt.Sprint(err), c.failure) {
				t.Errorf("error: %v", err)
			}
			got := fmt.Sprintln(f.replaced, f.cleared, f.nested, f.unknown, f.fresh, f.grown, &f.text)
			if want := "map[web:1.2] map[web:1.2] map[web:app] map[web:1.2] [1.2] [1.2] 1.2\n"; got != want {
				t.Errorf("collected %swant %s", got, want)
			}
			if !c.noRows && !c.lost && fmt.Sprint(f.rows["web"]) != "&[1.2]" {
				t.Errorf("row: %v", f.rows["web"])
			}
		})
	}
}

// The directive makes hrun look for the rest of this file under another name.
//
//line missing.go:1
func collectWithoutSource(h *recipes.Host, step recipes.Step, into map[string]string) {
	h.After(step, func(h *recipes.Host, r recipes.Result) error {
		into[h.Name] = r.Stdout
		return nil
	})
}
