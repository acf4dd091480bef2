package runner_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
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

// newItems is like [newTenants], with a number of names.
func newItems(t *testing.T, count int) tenants {
	var mu sync.Mutex
	random := soak.Random(t)
	return tenants{newLab(t, "a"), func() (names []string) {
		mu.Lock()
		defer mu.Unlock()
		for _, i := range random.Perm(count) {
			names = append(names, fmt.Sprintf("item-%c", 'a'+i))
		}
		return names
	}}
}

// jobStage adds a stage with an item's job.
func (l tenants) jobStage(p *recipes.Play, stage, name string) (step recipes.Step) {
	p.Stage(stage, l.host, asRole(func(h *recipes.Host) { step = h.Task(l.job(name)) }))
	return step
}

// expectTurns takes the lines that each turn logs, with NAME for its item.
func (l tenants) expectTurns(turn ...string) {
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
	for name, title := range map[string]func(string) string{"stages": strings.ToUpper, "stages of one name": func(string) string { return "s" }} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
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
			p.Stage("write "+name, l.host, asRole(func(h *recipes.Host) { h.Do(file.Content{Path: l.path("a", name), Body: r.Stdout}) }))
		}
		return nil
	})
	for _, name := range l.names() {
		l.expectText(l.read("a", name), name)
	}
}

// skippingB returns the order a, b, c, d until three items have run. From then on, no build reaches b.
func skippingB(l *lab) func() []string {
	builds := 0
	return func() []string {
		builds++
		switch {
		case l.read("a", "log") != "a\nb\nc\n":
			return []string{"a", "b", "c", "d"}
		case builds%3 == 0:
			return []string{"c", "d", "a", "b"}
		}
		return []string{"a", "c", "d", "b"}
	}
}

func TestTurnThatListsTheEarlierOnesGetsAllOrNone(t *testing.T) {
	t.Parallel()
	for _, inAfter := range []bool{false, true} {
		l := tenants{lab: newLab(t, "a")}
		l.names = skippingB(l.lab)
		var opts runner.Options
		opts.RebuildFor(time.Second)
		_, err := l.apply(t.Context(), opts, func(p *recipes.Play) error {
			var members []string
			for _, name := range l.names() {
				step := l.jobStage(p, name, name)
				if _, known := p.Result(step); !known {
					return nil
				}
				members = append(members, name)
				list := file.Content{Path: l.path("a", "members"), Body: "others"}
				if name == "c" {
					list.Body = strings.Join(members, " ")
				}
				p.Stage("list "+name, l.host, asRole(func(h *recipes.Host) {
					if !inAfter {
						h.Do(list)
						return
					}
					h.After(step, func(h *recipes.Host, _ recipes.Result) error {
						h.Do(list)
						return nil
					})
				}))
			}
			return nil
		})
		if !strings.Contains(fmt.Sprint(err), "sort the keys of a map") {
			t.Errorf("in After: %t; error %v", inAfter, err)
		}
		l.expectText(l.read("a", "members")+", "+l.read("a", "log"), "others, a\nb\nc\n")
	}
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
					built := l.path("a", name+".built")
					p.Stage("build "+name, []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) {
						h.Do(command.Run{Name: "build", Script: sh.Cmd("printf", "new") + " >" + sh.Word(built)})
					}))
					content := recipes.Must(os.ReadFile(built))
					var step recipes.Step
					p.Stage("send "+name, l.host, asRole(func(h *recipes.Host) {
						h.Do(file.Content{Path: l.path("a", name), Body: string(content)})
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
