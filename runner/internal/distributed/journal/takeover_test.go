package journal_test

import (
	"context"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// runWithTakeover replaces the worker of queue a once a1 has the file, and then sets replaced.
func (l *lab) runWithTakeover(r recipes.Recipe, name string, replaced *atomic.Bool) outcome {
	s := setup{recipe: r, options: runner.Options{LockWait: time.Minute}}
	e := &durabletest.Engine{
		Work: func(ctx context.Context, queue string) error {
			_, err := l.client(s, queue, nil).Apply(ctx, r)
			return err
		},
		Dies: func(queue string, _ int) bool {
			_, err := os.Stat(l.path("a1", name))
			return queue == "a" && err == nil && !replaced.Swap(true)
		},
	}
	o := l.run(e.Client(l.t.Context()), s)
	e.Wait()
	if o.Lost != 1 {
		l.t.Fatalf("%d workers were lost, want 1: %+v", o.Lost, o)
	}
	return o
}

func TestTakeoverTellsStagesOfOneNameApart(t *testing.T) {
	l := newLab(t)
	names := []string{"one", "two", "three", "four"}
	o := l.runWithTakeover(recipe(func(p *recipes.Play) error {
		for _, name := range names {
			p.Stage("web", l.hosts[:1], role(func(h *recipes.Host) { h.Do(word{l.path("a1", name), "done"}) }))
		}
		return nil
	}), "two", new(atomic.Bool))
	for _, name := range names {
		if !slices.Equal(l.words("a1", name), []string{"done"}) {
			t.Errorf("the task of stage %s has not run", name)
		}
	}
	if o.Status != 0 || o.Counts["a1"].Changed != len(names) {
		t.Errorf("want success, and a change for each stage: %+v", o)
	}
}

// after returns a recipe whose function of After adds work for a1, and that ends with the files of last.
func (l *lab) after(work func(*recipes.Host), last ...string) recipe {
	return func(p *recipes.Play) error {
		p.Stage("web", l.hosts[:1], role(func(h *recipes.Host) {
			h.Try(role(func(h *recipes.Host) {
				h.After(h.Task(l.command("a1", "look")), func(h *recipes.Host, _ recipes.Result) error { work(h); return nil })
			})).Rescue(role(func(h *recipes.Host) { h.Do(word{l.path("a1", "rescued"), "done"}) }))
			l.create(h, last...)
		}))
		return nil
	}
}

// create adds a command for each file, so that each has its own round trip.
func (l *lab) create(h *recipes.Host, files ...string) {
	for _, name := range files {
		path := l.path(h.Name, name)
		h.Do(command.Command{Name: "create " + name, Script: "echo done >>" + sh.Word(path), Creates: path})
	}
}

func TestTakeoverOfAFunctionOfAfter(t *testing.T) {
	for name, c := range map[string]struct {
		then, last []string
		diesAt     string
		fails      bool
	}{
		"same order":            {then: []string{"one", "two", "three"}, diesAt: "two"},
		"other order":           {then: []string{"three", "one", "two"}, diesAt: "two", fails: true},
		"other work, finished":  {then: []string{"one", "two", "six"}, last: []string{"four", "five"}, diesAt: "five", fails: true},
		"other order, finished": {then: []string{"three", "one", "two"}, last: []string{"four", "five"}, diesAt: "five"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			var replaced atomic.Bool
			site := l.after(func(h *recipes.Host) {
				files := []string{"one", "two", "three"}
				if replaced.Load() {
					files = c.then
				}
				l.create(h, files...)
			}, c.last...)
			o := l.runWithTakeover(site, c.diesAt, &replaced)
			if (o.Status != 0) != c.fails || o.mentions("adds other work") != c.fails {
				t.Fatalf("want a failure: %v; got %+v", c.fails, o)
			}
			if c.fails {
				l.run(t.Context(), setup{recipe: site})
			}
			for _, name := range slices.Concat(c.then, c.last) {
				if got := l.words("a1", name); len(got) != 1 {
					t.Errorf("the command for %s has run %d times", name, len(got))
				}
			}
			if len(l.words("a1", "rescued")) > 0 {
				t.Error("the rescue has run")
			}
		})
	}
}

func TestTakeoverWithTheProjectInAnotherDirectory(t *testing.T) {
	l := newLab(t)
	var replaced atomic.Bool
	for _, name := range []string{"false", "true"} {
		l.write(strings.Repeat("x", 2<<20), name) // only a large file is sent from its path
	}
	o := l.runWithTakeover(l.after(func(h *recipes.Host) {
		source := recipes.Must(file.Local(l.path(strconv.FormatBool(replaced.Load()))))
		h.Do(file.Upload{Path: l.path("a1", "Large"), Source: source})
	}, "one", "two", "three"), "two", &replaced)
	if o.Status != 0 {
		t.Errorf("got %+v", o)
	}
}

func TestTakeoverIgnoresTheFunctionsOfAnEarlierStage(t *testing.T) {
	l := newLab(t)
	var replaced atomic.Bool
	o := l.runWithTakeover(recipe(func(p *recipes.Play) error {
		err := l.after(func(h *recipes.Host) { h.Do(word{l.path("a1", "time"), strconv.FormatBool(replaced.Load())}) })(p)
		p.Stage("later", l.hosts[:1], role(func(h *recipes.Host) { l.create(h, "one", "two") }))
		return err
	}), "one", &replaced)
	if counts := o.Counts["a1"]; o.Status != 0 || counts.Changed != 4 || counts.Skipped != 0 {
		t.Errorf("want success with four changes: %+v", o)
	}
}

func TestTakeoverKeepsTheFailureForAnOldLocalFile(t *testing.T) {
	l := newLab(t)
	l.write("old", "page")
	l.write("old", "spare") // the copy of the worker that takes over
	var replaced atomic.Bool
	o := l.runWithTakeover(recipe(func(p *recipes.Play) error {
		p.Stage("build", l.hosts[2:3], role(func(h *recipes.Host) {
			h.Do(command.Run{Name: "render", Script: "echo new >" + sh.Word(l.path("page"))})
		}))
		name := "page"
		if replaced.Load() {
			name = "spare"
		}
		page, err := os.ReadFile(l.path(name))
		p.Stage("web", l.hosts[:1], role(func(h *recipes.Host) {
			l.create(h, "one", "two")
			h.Do(word{l.path("a1", "page"), strings.TrimSpace(string(page))})
		}))
		return err
	}), "one", &replaced)
	if o.Status == 0 || !o.mentions("stage build has changed a local file") {
		t.Errorf("a1 has the page %q, but the run does not fail for that: %+v", l.words("a1", "page"), o)
	}
}
