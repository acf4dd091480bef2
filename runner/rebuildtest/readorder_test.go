package rebuildtest_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

// The tests in this file combine the ways to change, read and use a local file. If a run succeeds, the host must
// have the old files for a read before the stage, and the new ones for a read after it.

const changeAll = "printf new >dist/app; touch added/new done; rm -f removed/old"

func TestReadOrderHoldsOrTheRunFails(t *testing.T) {
	for _, name := range soak.Sample(t, 16, readOrderCases()...) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			expectReadOrder(t.Context(), t, name)
		})
	}
}

// These cases run one at a time, since the reads of the others would count.
func TestReadOrderHoldsWithoutSource(t *testing.T) {
	listings := []string{
		"plain,script,late,removed,stages",
		"plain,script,late,added,once",
		"plain,second stage,late,removed,After",
		"plain,After on hosts,late,removed,once",
		"chosen,After on hosts,late,added,steps",
	}
	for _, name := range append(listings, soak.Sample(t, 8, readOrderCases()...)...) {
		t.Run(name, func(t *testing.T) { expectReadOrder(withoutSource(t), t, name) })
	}
}

func expectReadOrder(ctx context.Context, t *testing.T, name string) {
	err := runReadOrder(ctx, t, name)
	if err != nil && !regexp.MustCompile(`local file|out of date`).MatchString(err.Error()) {
		t.Errorf("error: %v", err)
	}
}

func TestReadOrderDecidesTheResult(t *testing.T) {
	const kept, early, unknown = "has kept the tasks", "before it adds", "cannot tell"
	for name, want := range map[string]string{
		"plain,After,late,text,steps":             "",
		"plain,script,late,added,stages":          "",
		"plain,script,early,text,Always":          "",
		"plain,script,early,removed,After":        "",
		"plain,After on hosts,late,upload,steps":  "",
		"chosen,script,early,text,steps":          "",
		"chosen,second stage,early,tree,After":    "",
		"chosen,script,late,text,steps":           kept,
		"chosen,second stage,late,added,stages":   kept,
		"plain,script,late,text,Always":           kept,
		"plain,script,late,removed,After":         kept,
		"plain,script,late,text,Use":              "is out of date",
		"rebuilt,script,late,text,Use":            "",
		"rebuilt,script,early,text,Use":           early,
		"plain,script,early,added,stages":         early,
		"rebuilt,script,early,text,once":          early,
		"rebuilt,script,early,removed,After":      early,
		"plain,After on hosts,early,upload,steps": unknown,
		"plain,After on hosts,early,tree,steps":   unknown,
		"plain,After on hosts,early,added,steps":  unknown,
		"rebuilt,After on hosts,early,text,After": unknown,
		"chosen,After on hosts,late,added,steps":  "leaves out a stage",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			err := runReadOrder(t.Context(), t, name)
			if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("error: %v; want one with %q", err, want)
			}
		})
	}
}

func waysToChange() map[string]func(*artifact, *recipes.Play) {
	return map[string]func(*artifact, *recipes.Play){
		"script": func(a *artifact, p *recipes.Play) { a.locally(p, "change", a.run(changeAll)) },
		"second stage": func(a *artifact, p *recipes.Play) {
			a.locally(p, "prepare", a.run("touch done"))
			a.locally(p, "change", a.run(changeAll))
		},
		"counter": func(a *artifact, p *recipes.Play) {
			a.locally(p, "count", file.Content{Path: a.dir + "/dist/app", Body: map[string]string{"old": "new", "new": "newer"}[a.read("dist/app")]})
		},
		"After on hosts": func(a *artifact, p *recipes.Play) { // so the order is unknown
			p.AddError(p.On("all", asRole(func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.Do(a.run(changeAll))
					return nil
				})
			})))
		},
		"After": func(a *artifact, p *recipes.Play) {
			p.AddError(p.On("web", adding(command.Read{Name: "first", Script: "true"})))
			p.Stage("change", []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.Do(a.run(changeAll))
					return nil
				})
			}))
		},
	}
}

func waysToRead() map[string]func(*artifact) []tasks.Task {
	listing := func(a *artifact, dir string) (all []tasks.Task) {
		for _, path := range recipes.Must(filepath.Glob(a.dir + "/" + dir + "/*")) {
			all = append(all, file.Content{Path: a.dir + "/out/" + filepath.Base(path)})
		}
		return all
	}
	return map[string]func(*artifact) []tasks.Task{
		"text":   func(a *artifact) []tasks.Task { return []tasks.Task{a.content()} },
		"upload": func(a *artifact) []tasks.Task { return []tasks.Task{a.upload(nil)} },
		"tree": func(a *artifact) []tasks.Task {
			return []tasks.Task{file.Tree{Path: a.dir + "/out", Entries: recipes.Must(file.Entries(os.DirFS(a.dir + "/dist")))}}
		},
		"added":   func(a *artifact) []tasks.Task { return listing(a, "added") },
		"removed": func(a *artifact) []tasks.Task { return listing(a, "removed") },
	}
}

func waysToUse() map[string]func(*artifact, *recipes.Play, []tasks.Task) {
	afterAnswer := func(h *recipes.Host, work []tasks.Task) {
		h.After(h.Task(command.Read{Name: "ask", Script: "printf yes"}), func(h *recipes.Host, r recipes.Result) error {
			if r.Stdout == "yes" {
				h.Do(work...)
			}
			return nil
		})
	}
	withFixedTask := func(work []tasks.Task) []tasks.Task { // a line that adds nothing any more counts as a choice
		return append(work, command.Read{Name: "fixed", Script: "true"})
	}
	return map[string]func(*artifact, *recipes.Play, []tasks.Task){
		"steps": func(a *artifact, p *recipes.Play, work []tasks.Task) { p.AddError(p.On("web", adding(work...))) },
		"stages": func(a *artifact, p *recipes.Play, work []tasks.Task) {
			for _, t := range work {
				p.AddError(p.On("web", adding(t)))
			}
		},
		"After": func(a *artifact, p *recipes.Play, work []tasks.Task) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) { afterAnswer(h, work) }))
		},
		"Always": func(a *artifact, p *recipes.Play, work []tasks.Task) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				h.Try(adding(command.Read{Name: "try", Script: "true"})).Always(asRole(func(h *recipes.Host) { afterAnswer(h, work) }))
			}))
		},
		"Deferred": func(a *artifact, p *recipes.Play, work []tasks.Task) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				for _, t := range withFixedTask(work) {
					resolve := func([]recipes.Answer) (recipes.Resolved, error) { return recipes.Resolved{Task: t}, nil }
					h.Do(recipes.Deferred{Name: t.String(), From: []inventory.Host{h.Host}, Source: "true", Make: resolve})
				}
			}))
		},
		"Use": func(a *artifact, p *recipes.Play, work []tasks.Task) {
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				for _, t := range withFixedTask(work) {
					facts.Use(h, facts.Architecture(), h.Host, t.String(), func(facts.Machine) (tasks.Task, error) { return t, nil })
				}
			}))
		},
		"once": func(a *artifact, p *recipes.Play, work []tasks.Task) {
			var once sync.Once
			p.AddError(a.onWeb(p, func(h *recipes.Host) {
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					once.Do(func() { h.Do(work...) })
					return nil
				})
			}))
		},
	}
}

// readOrderCases returns the names of all combinations.
func readOrderCases() []string {
	cases := []string{"plain", "chosen", "rebuilt"}
	for _, choices := range [][]string{
		slices.Sorted(maps.Keys(waysToChange())), {"early", "late"}, slices.Sorted(maps.Keys(waysToRead())), slices.Sorted(maps.Keys(waysToUse())),
	} {
		var longer []string
		for _, c := range cases {
			for _, choice := range choices {
				longer = append(longer, c+","+choice)
			}
		}
		cases = longer
	}
	return cases
}

// runReadOrder returns the error of the run. Without one, it checks the host's files.
func runReadOrder(ctx context.Context, t *testing.T, name string) error {
	part := strings.Split(name, ",")
	form, change, early, read, use := part[0], waysToChange()[part[1]], part[2] == "early", waysToRead()[part[3]], waysToUse()[part[4]]
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		_, missing := os.Stat(a.dir + "/done")
		if form == "chosen" && missing == nil {
			return nil
		}
		work := read(a)
		change(a, p)
		if !early {
			work = read(a)
		}
		use(a, p, work)
		if form == "rebuilt" { // this step needs a new build
			return a.onWeb(p, func(h *recipes.Host) {
				h.Do(file.Upload{Path: a.dir + "/copy", Source: recipes.Must(file.Local(a.dir + "/dist/app"))})
			})
		}
		return nil
	})
	for _, dir := range []string{"/added", "/removed"} {
		if err := os.Mkdir(a.dir+dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	a.write("dist/app", "old")
	a.write("removed/old", "")
	want := filesOf(read(a))
	_, err := a.client.Apply(ctx, a)
	if err != nil {
		return err
	}
	if !early {
		want = filesOf(read(a))
	}
	got := filesOf([]tasks.Task{file.Tree{Entries: recipes.Must(file.Entries(os.DirFS(a.dir + "/out")))}})
	if !maps.Equal(got, want) {
		t.Errorf("the run has succeeded, but the host has %q; want %q", got, want)
	}
	return nil
}

// filesOf returns the content that some tasks write, by the names of the files.
func filesOf(work []tasks.Task) map[string]string {
	files := map[string]string{}
	for _, t := range work {
		switch t := t.(type) {
		case file.Content:
			files[filepath.Base(t.Path)] = t.Body
		case file.Upload:
			files[filepath.Base(t.Path)] = t.Source.Text
		case file.Tree:
			for _, e := range t.Entries {
				files[e.Name] = e.Body
			}
		}
	}
	return files
}
