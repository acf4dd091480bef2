package runner_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ticket prints the next number.
func (l *lab) ticket(comment string) command.Run {
	count := sh.Word(l.path("a", "count"))
	return command.Run{Name: "ticket", Script: sh.Lines(sh.Cmd(":", comment), "echo >>"+count, "wc -l <"+count)}
}

// save adds a stage that writes the output of each step to a file, once all are known. It returns its last step.
func (l *lab) save(p *recipes.Play, prefix string, steps map[string]recipes.Step) (last recipes.Step) {
	outputs := map[string]string{}
	for name, step := range steps {
		r, known := p.Result(step)
		if !known {
			return step
		}
		outputs[name] = r.Stdout
	}
	p.Stage("save "+prefix, l.host, asRole(func(h *recipes.Host) {
		for name, output := range outputs {
			h.Do(file.Content{Path: l.path("a", prefix+name), Body: output})
		}
		last = h.Task(command.Run{Name: "saved", Script: "true"})
	}))
	return last
}

func TestAnyOrderOfIdenticalSteps(t *testing.T) {
	t.Parallel()
	for _, inAfter := range []bool{false, true} {
		l := newTenants(t, "a")
		l.succeeds(false, func(p *recipes.Play) error {
			steps := map[string]recipes.Step{}
			p.AddError(inOneRole(l, func(h *recipes.Host, name string) {
				steps[name] = h.Task(l.ticket(""))
				if inAfter {
					h.After(steps[name], func(h *recipes.Host, r recipes.Result) error {
						h.Do(file.Content{Path: l.path("a", "first-"+name), Body: r.Stdout})
						return nil
					})
				}
			})(p))
			if !inAfter {
				_, known := p.Result(l.save(p, "first-", steps))
				if !known {
					return nil
				}
			}
			l.save(p, "second-", steps)
			return nil
		})
		for _, name := range l.names() {
			l.expectText(l.read("a", "second-"+name), l.read("a", "first-"+name))
		}
	}
}

func TestAnyOrderKeepsWhatItHasCounted(t *testing.T) {
	t.Parallel()
	l := newTenants(t, "a")
	l.succeeds(false, func(p *recipes.Play) error {
		names := l.names()
		for _, stage := range []string{"first-", "second-"} {
			var step recipes.Step
			p.Stage(stage, l.host, asRole(func(h *recipes.Host) {
				for i, name := range names {
					h.Do(l.word("a", stage+name, fmt.Sprint(8000+i)))
				}
				step = h.Task(l.ticket(""))
			}))
			if _, known := p.Result(step); !known {
				break
			}
		}
		return nil
	})
	for _, name := range l.names() {
		l.expectText(l.read("a", "second-"+name), l.read("a", "first-"+name))
	}
}

func TestFixedOrderGivesRandomNamesakesTheirResults(t *testing.T) {
	t.Parallel()
	for _, asksAtOnce := range []bool{false, true} {
		l := newLab(t, "a")
		l.succeeds(false, func(p *recipes.Play) error {
			steps := map[string]recipes.Step{}
			for _, name := range strings.Fields(allTenants) {
				p.Stage("s", l.host, asRole(func(h *recipes.Host) { steps[name] = h.Task(l.ticket(rand.Text())) }))
				if !asksAtOnce {
					continue
				}
				if _, known := p.Result(steps[name]); !known {
					return nil
				}
			}
			l.save(p, "", steps)
			return nil
		})
		l.expectText(l.read("a", "ann")+l.read("a", "bob")+l.read("a", "cyd"), "1\n2\n3\n")
	}
}

func TestFilterLeavesIdenticalStepsTheirResults(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	_, err := l.play(t.Context(), false, runner.Options{Filter: recipes.Filter{SkipTags: []string{"skip"}}}, recipe(func(p *recipes.Play) error {
		steps := map[string]recipes.Step{}
		p.Stage("s", l.host, asRole(func(h *recipes.Host) {
			for i, tag := range []string{"skip", "keep", "keep"} {
				steps[fmt.Sprint(i)] = h.Task(l.ticket("")).Tags(tag)
				h.Task(l.word("a", "between", "1")).Tags("skip")
			}
		}))
		l.save(p, "", steps)
		return nil
	}))
	l.expectText(fmt.Sprint(err, []string{l.read("a", "0"), l.read("a", "1"), l.read("a", "2")}), "<nil> [ 1\n 2\n]")
}

func TestVariableFromAfterIsRefusedInTheBuild(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	_, _, err := l.recorded(false, everywhere(func(h *recipes.Host) {
		var number string
		h.After(h.Task(l.ticket("")), func(_ *recipes.Host, r recipes.Result) error {
			number = r.Stdout
			return nil
		})
		h.Do(l.word("a", "number", number))
	}))
	_, missing := os.Stat(l.path("a", "count"))
	if missing == nil || !strings.Contains(fmt.Sprint(err), "reads number before") {
		t.Errorf("error %v; the first task: %v", err, missing)
	}
}

func TestVariableFromAfterReachesALaterAfter(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.succeeds(false, func(p *recipes.Play) error {
		var number string
		var step recipes.Step
		p.Stage("first", l.host, asRole(func(h *recipes.Host) {
			step = h.Task(l.ticket(""))
			h.After(step, func(_ *recipes.Host, r recipes.Result) error {
				number = r.Stdout
				return nil
			})
		}))
		if _, known := p.Result(step); !known {
			return nil
		}
		p.Stage("local", []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) { h.Do(command.Run{Name: "build", Script: "true"}) }))
		return p.On("a", asRole(func(h *recipes.Host) {
			h.After(step, func(h *recipes.Host, _ recipes.Result) error {
				h.Do(file.Content{Path: l.path("a", "number"), Body: number})
				return nil
			})
		}))
	})
	l.expectText(l.read("a", "number"), "1\n")
}

func TestVariableFromAfterSurvivesALocalChange(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"old", "new"} {
		l := newLab(t, "a")
		l.write("a", "app", "old")
		l.succeeds(false, func(p *recipes.Play) error {
			var seen string
			var dirty bool
			var step recipes.Step
			p.Stage("first", l.host, asRole(func(h *recipes.Host) {
				step = h.Task(command.Read{Name: "look", Script: "printf seen"})
				h.After(step, func(_ *recipes.Host, r recipes.Result) error {
					seen = r.Stdout
					dirty = dirty || r.Changed
					return nil
				})
			}))
			p.Stage("local", []inventory.Host{recipes.ControlNode(p.Inventory)}, asRole(func(h *recipes.Host) {
				h.Do(command.Run{Name: "build", Script: sh.Cmd("printf", version) + " >" + sh.Word(l.path("a", "app"))})
			}))
			app := l.read("a", "app")
			return p.On("a", asRole(func(h *recipes.Host) {
				h.After(step, func(h *recipes.Host, _ recipes.Result) error {
					h.Do(file.Content{Path: l.path("a", "out"), Body: fmt.Sprintln(app, seen, dirty)})
					return nil
				})
			}))
		})
		l.expectText(l.read("a", "out"), version+" seen false\n")
	}
}
