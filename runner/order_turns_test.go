package runner_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// manyKeys is so many that hardly any build starts with exactly the items that have run.
const manyKeys = 12

// items is like [tenants]. Its loops call only methods of this file, since hrun looks for their source there.
type items struct {
	*lab
	names func() []string
}

func (l items) file(name string) string { return filepath.Join(l.dir, "a", name) }

// job has the same title for all items. It logs and prints the name.
func (l items) job(name string) command.Run {
	return command.Run{Name: "job", Script: "echo " + sh.Word(name) + " | tee -a " + sh.Word(l.file("log"))}
}

func newItems(t *testing.T, count int) items {
	var mu sync.Mutex
	random := soak.Random(t)
	return items{newLab(t, "a"), func() (names []string) {
		mu.Lock()
		defer mu.Unlock()
		for _, i := range random.Perm(count) {
			names = append(names, fmt.Sprintf("item-%c", 'a'+i))
		}
		return names
	}}
}

// jobStage adds a stage with an item's job.
func (l items) jobStage(p *recipes.Play, stage, name string) (step recipes.Step) {
	p.Stage(stage, l.host, asRole(func(h *recipes.Host) { step = h.Task(l.job(name)) }))
	return step
}

// expectTurns takes the lines that each turn logs, with NAME for its item.
func (l items) expectTurns(turn ...string) {
	l.t.Helper()
	var names []string
	for lines := range slices.Chunk(strings.Split(strings.TrimSpace(l.read("a", "log")), "\n"), len(turn)) {
		names = append(names, lines[0])
		l.expectText(strings.Join(lines, ", "), strings.ReplaceAll(strings.Join(turn, ", "), "NAME", lines[0]))
	}
	l.expectText(fmt.Sprint(slices.Sorted(slices.Values(names))), fmt.Sprint(slices.Sorted(slices.Values(l.names()))))
}

func TestLongLoopOverAMapRunsEachTurnWhole(t *testing.T) {
	t.Parallel()
	for name, oneName := range map[string]bool{"stages": false, "stages of one name": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			title := func(own string) string {
				if oneName {
					return "s"
				}
				return own
			}
			l := newItems(t, manyKeys)
			l.succeeds(false, func(p *recipes.Play) error {
				steps := map[string]recipes.Step{}
				for _, name := range l.names() {
					r, known := p.Result(l.jobStage(p, title(name), name))
					if !known {
						return nil
					}
					p.Stage(title("after "+name), l.host, asRole(func(h *recipes.Host) {
						steps[name] = h.Task(l.job("got " + strings.TrimSpace(r.Stdout)))
					}))
					p.Stage(title("reload"), l.host, asRole(func(h *recipes.Host) { h.Do(l.job("reload")) }))
				}
				l.save(p, "", steps)
				return nil
			})
			l.expectTurns("NAME", "got NAME", "reload")
			for _, name := range l.names() {
				l.expectText(l.read("a", name), "got "+name+"\n")
			}
		})
	}
}

// A step with the key "api" has no word that one with "api-v2" lacks.
func TestKeysThatShareTheirWordsRunOnceEach(t *testing.T) {
	t.Parallel()
	random := soak.Random(t)
	for range soak.Cases(4, 40) {
		l := items{lab: newLab(t, "a")}
		var mu sync.Mutex
		l.names = func() []string {
			mu.Lock()
			defer mu.Unlock()
			names := []string{"api", "api-v2", "log", "tee", "v2"}
			random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
			return names
		}
		l.viaFile(runner.Options{}, func(p *recipes.Play) error {
			for _, name := range l.names() {
				if _, known := p.Result(l.jobStage(p, "s", name)); !known {
					return nil
				}
			}
			return nil
		})
		l.expectTurns("NAME")
	}
}

func TestSmallMapWithARandomValueInEachTurn(t *testing.T) {
	t.Parallel()
	l := newItems(t, 3)
	l.succeeds(false, func(p *recipes.Play) error {
		for _, name := range l.names() {
			var step recipes.Step
			p.Stage("s", l.host, asRole(func(h *recipes.Host) {
				h.Do(command.Read{Name: "token", Script: sh.Cmd("true", rand.Text())})
				step = h.Task(l.job(name))
			}))
			if _, known := p.Result(step); !known {
				return nil
			}
		}
		return nil
	})
	l.expectTurns("NAME")
}

func TestPlanWithOneTurnOfALoopOverAMapIsApplied(t *testing.T) {
	t.Parallel()
	l := newItems(t, 6)
	l.viaFile(runner.Options{}, func(p *recipes.Play) error {
		for _, name := range l.names() {
			if _, known := p.Result(l.jobStage(p, "s", name)); !known {
				return nil
			}
		}
		return nil
	})
	l.expectTurns("NAME")
}

// The plan ends at the first read that follows a planned change.
func TestPlanWithSeveralTurnsOfALoopOverAMapIsApplied(t *testing.T) {
	t.Parallel()
	l := newItems(t, 6)
	for _, name := range l.names()[:3] {
		l.write("a", name, name)
	}
	l.viaFile(runner.Options{}, func(p *recipes.Play) error {
		for _, name := range l.names() {
			var step recipes.Step
			p.Stage(name, l.host, asRole(func(h *recipes.Host) {
				step = h.Task(command.Read{Name: name, Script: sh.Cmd("printf", name)})
			}))
			r, known := p.Result(step)
			if !known {
				return nil
			}
			p.Stage("write "+name, l.host, asRole(func(h *recipes.Host) { h.Do(file.Content{Path: l.file(name), Body: r.Stdout}) }))
		}
		return nil
	})
	for _, name := range l.names() {
		l.expectText(l.read("a", name), name)
	}
}

// A build of the plan's check still waits for the first result after its stage. The run must not take that for the
// plan's choice.
func TestPlanWithSeveralResultsCostsFewBuilds(t *testing.T) {
	t.Parallel()
	l := newItems(t, 0)
	var builds atomic.Int64
	l.viaFile(runner.Options{}, func(p *recipes.Play) error {
		builds.Add(1)
		for _, name := range []string{"first", "second"} {
			if _, known := p.Result(l.jobStage(p, name, name)); !known {
				return nil
			}
		}
		return nil
	})
	if builds.Load() > 60 {
		t.Errorf("%d builds", builds.Load())
	}
}

// skipping returns the order a, b, c, d until three items have run. From then on, a build never has all of those
// before d. It has two of them, or only c.
func skipping(l *lab) func() []string {
	orders := [][]string{{"c", "d", "a", "b"}, {"a", "c", "d", "b"}, {"b", "c", "d", "a"}, {"b", "c", "d", "a"}, {"c", "d", "b", "a"}}
	var builds atomic.Int64
	return func() []string {
		if !strings.HasPrefix(l.read("a", "log"), "a\nb\nc\n") {
			return []string{"a", "b", "c", "d"}
		}
		if strings.HasSuffix(l.read("a", "log"), "d\n") {
			return []string{"a", "b", "c", "d"}
		}
		return orders[builds.Add(1)%int64(len(orders))]
	}
}

func TestOnlyIndependentTurnsAreSkipped(t *testing.T) {
	t.Parallel()
	note := func(l items, p *recipes.Play, name string, text any) {
		p.Stage("note "+name, l.host, adding(file.Content{Path: l.file(name), Body: fmt.Sprint(text)}))
	}
	for name, c := range map[string]struct {
		build func(l items, p *recipes.Play)
		want  string // in the note of c; empty if the run has to stop before that
	}{
		"independent": {want: "c\n", build: func(l items, p *recipes.Play) {
			for _, name := range l.names() {
				r, known := p.Result(l.jobStage(p, name, name))
				if !known {
					return
				}
				note(l, p, name, r.Stdout)
			}
		}},
		"a flag": {build: func(l items, p *recipes.Play) {
			broken := false
			for _, name := range l.names() {
				r, known := p.Result(l.jobStage(p, name, name))
				if !known {
					return
				}
				broken = broken || r.Stdout == "a\n"
				note(l, p, name, broken && name == "c")
			}
		}},
		"a position": {build: func(l items, p *recipes.Play) {
			for _, name := range l.names() {
				i := len(p.Stages)
				if _, known := p.Result(l.jobStage(p, name, name)); !known {
					return
				}
				note(l, p, name, map[string]int{"c": i}[name])
			}
		}},
		"a position in After": {build: func(l items, p *recipes.Play) {
			for _, name := range l.names() {
				i := len(p.Stages)
				if _, known := p.Result(l.jobStage(p, name, name)); !known {
					return
				}
				p.Stage("note "+name, l.host, asRole(func(h *recipes.Host) {
					h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
						h.Do(file.Content{Path: l.file(name), Body: fmt.Sprint(i)})
						return nil
					})
				}))
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := items{lab: newLab(t, "a")}
			l.names = skipping(l.lab)
			var opts runner.Options
			if c.want == "" {
				opts.RebuildFor(time.Second)
			}
			_, err := l.apply(t.Context(), opts, func(p *recipes.Play) error {
				c.build(l, p)
				return nil
			})
			if c.want != "" {
				l.expectText(fmt.Sprint(err, " ", l.read("a", "c")), "<nil> "+c.want)
				return
			}
			l.expectNoFile("a", "c")
			if !strings.Contains(fmt.Sprint(err), "sort the keys of a map") {
				t.Errorf("error: %v", err)
			}
		})
	}
}

// The source does not show that a turn leaves a value in the environment.
func TestRunFailsIfSkippedTurnsProveToMatter(t *testing.T) {
	t.Setenv("BROKEN", "")
	l := items{lab: newLab(t, "a")}
	orders := map[string][][]string{ // by the log
		"a\nb\nc\n":    {{"c", "d"}, {"b", "c", "d"}, {"a", "d"}},
		"a\nb\nc\nd\n": {{"a", "b", "c", "d"}, {"b", "c", "a", "d"}, {"b", "c", "a", "d"}},
	}
	var builds atomic.Int64
	_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		p.AddError(os.Setenv("BROKEN", ""))
		names := []string{"a", "b", "c", "d"}
		if others := orders[l.read("a", "log")]; others != nil {
			names = others[builds.Add(1)%3]
		}
		for _, name := range names {
			r, known := p.Result(l.jobStage(p, name, name))
			if !known {
				return nil
			}
			if name == "c" && os.Getenv("BROKEN") == "" {
				p.Stage("promote", l.host, adding(file.Content{Path: l.file("promoted")}))
			}
			if r.Stdout == "a\n" {
				p.AddError(os.Setenv("BROKEN", "yes"))
			}
		}
		return nil
	})
	if !strings.Contains(fmt.Sprint(err), "depend on their order") {
		t.Errorf("error: %v", err)
	}
}

func TestTurnWithoutAResultRunsOnce(t *testing.T) {
	t.Parallel()
	l := items{lab: newLab(t, "a")}
	orders := [][]string{{"c", "static", "d"}, {"a", "c", "static", "d"}, {"b", "c", "static", "d"}, {"static", "c", "d"}, {"a", "c", "d"}, {"b", "c", "d"}, {"c", "d"}}
	var builds atomic.Int64
	l.succeeds(false, func(p *recipes.Play) error {
		names := []string{"static", "a", "b", "c", "d"}
		if l.read("a", "log") == "static\na\nb\nc\n" {
			names = orders[builds.Add(1)%int64(len(orders))]
		}
		for _, name := range names {
			step := l.jobStage(p, name, name)
			if name == "static" {
				continue
			}
			if _, known := p.Result(step); !known {
				return nil
			}
		}
		return nil
	})
	l.expectText(l.read("a", "log"), "static\na\nb\nc\nd\n")
}

func TestLoopOverAMapSendsTheFileThatEachTurnBuilds(t *testing.T) {
	t.Parallel()
	for _, count := range []int{2, 3, 10} {
		t.Run(fmt.Sprint(count), func(t *testing.T) {
			t.Parallel()
			l := newItems(t, count)
			for _, name := range l.names() {
				l.write("a", name+".built", "old")
			}
			l.succeeds(false, func(p *recipes.Play) error {
				for _, name := range l.names() {
					built := l.file(name + ".built")
					p.Stage("build "+name, []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) {
						h.Do(command.Run{Name: "build", Script: sh.Cmd("printf", "new") + " >" + sh.Word(built)})
					}))
					content := recipes.Must(os.ReadFile(built))
					var step recipes.Step
					p.Stage("send "+name, l.host, asRole(func(h *recipes.Host) {
						h.Do(file.Content{Path: l.file(name), Body: string(content)})
						step = h.Task(l.job(name))
					}))
					if _, known := p.Result(step); !known {
						return nil
					}
				}
				return nil
			})
			l.expectTurns("NAME")
			for _, name := range l.names() {
				l.expectText(l.read("a", name), "new")
			}
		})
	}
}
