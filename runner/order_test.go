package runner_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// tenants builds recipes whose loops have another order each time, like those over a map.
type tenants struct {
	*lab
	names func() []string
}

const allTenants = "ann bob cyd"

func newTenants(t *testing.T, hosts ...string) tenants {
	var mu sync.Mutex
	random := soak.Random(t)
	return tenants{newLab(t, hosts...), func() []string {
		mu.Lock()
		defer mu.Unlock()
		names := strings.Fields(allTenants)
		random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		return names
	}}
}

// job has the same title for all tenants. It logs and prints the name.
func (l tenants) job(name string) command.Run {
	return command.Run{Name: "job", Script: "echo " + sh.Word(name) + " | tee -a " + sh.Word(l.path("a", "log"))}
}

func (l tenants) conf(name string) file.Content {
	return file.Content{Path: l.path("a", name), Body: "1\n"}
}

func (l tenants) expectEachOnce() {
	l.t.Helper()
	l.expectText(strings.Join(slices.Sorted(strings.FieldsSeq(l.read("a", "log"))), " "), allTenants)
}

// A layout returns a recipe that calls add for each tenant.
type layout func(l tenants, add func(h *recipes.Host, name string)) recipe

func inOneRole(l tenants, add func(*recipes.Host, string)) recipe {
	return func(p *recipes.Play) error {
		p.StageOnce("s", l.host, asRole(func(h *recipes.Host) {
			for _, name := range l.names() {
				add(h, name)
			}
		}))
		return nil
	}
}

func inBlocks(l tenants, add func(*recipes.Host, string)) recipe {
	return inOneRole(l, func(h *recipes.Host, name string) {
		h.Try(asRole(func(h *recipes.Host) { add(h, name) })).Always(asRole(func(h *recipes.Host) { h.Debug("done with %s", name) }))
	})
}

func inStages(title func(name string) string) layout {
	return func(l tenants, add func(*recipes.Host, string)) recipe {
		return func(p *recipes.Play) error {
			for _, name := range l.names() {
				p.Stage(title(name), l.host[:1], asRole(func(h *recipes.Host) { add(h, name) }))
			}
			return nil
		}
	}
}

func inEachLayout(t *testing.T, test func(l tenants, lay layout)) {
	t.Parallel()
	for name, lay := range map[string]layout{
		"role": inOneRole, "blocks": inBlocks, "stages": inStages(strings.ToUpper), "stages of one name": inStages(func(string) string { return "s" }),
	} {
		t.Run(name, func(t *testing.T) { test(newTenants(t, "a", "b"), lay) })
	}
}

// viaFile makes a plan, and applies it from a file in another job.
func (l *lab) viaFile(opts runner.Options, r recipe) plan.Plan {
	l.t.Helper()
	ctx, path := l.t.Context(), filepath.Join(l.dir, "plan")
	saved, _, err := recipes.Must(l.client(opts).Prepare(ctx, r)).Plan(ctx)
	saved.Recipes, saved.Inventory = []string{"r"}, []string{"/hosts"}
	err = errors.Join(err, saved.Write(path))
	if err != nil {
		l.t.Fatal(err)
	}
	_, err = recipes.Must(l.client(opts).Prepare(ctx, r)).ApplyPlan(ctx, recipes.Must(plan.Read(path)))
	if err != nil {
		l.t.Fatal(err)
	}
	return saved
}

func TestAnyOrderGivesEachStepItsResult(t *testing.T) {
	inEachLayout(t, func(l tenants, lay layout) {
		l.viaFile(runner.Options{}, func(p *recipes.Play) error {
			steps, printed := map[string][]recipes.Step{}, map[string]string{}
			p.AddError(lay(l, func(h *recipes.Host, name string) {
				steps[name] = []recipes.Step{h.Task(command.Run{Name: name, Script: sh.Cmd("printf", name)}), h.Task(l.job(name))}
			})(p))
			for _, name := range l.names() {
				for _, step := range steps[name] {
					r, known := p.Result(step)
					if !known {
						return nil
					}
					printed[name] += strings.TrimSpace(r.Stdout)
				}
			}
			p.Stage("s", l.host[:1], asRole(func(h *recipes.Host) { h.Do(l.word("a", "ids", fmt.Sprint(printed))) }))
			return nil
		})
		l.expectText(l.read("a", "ids"), "map[ann:annann bob:bobbob cyd:cydcyd]\n")
		l.expectEachOnce()
	})
}

func TestAnyOrderWithAResultInsideTheLoop(t *testing.T) {
	t.Parallel()
	names := newTenants(t, "a").names
	for round := range soak.Cases(8, 40) { // few orders look as if a stage had rewritten a file that the recipe reads
		l, same := tenants{newLab(t, "a"), names}, round%2 == 1
		l.succeeds(false, func(p *recipes.Play) error {
			for _, name := range l.names() {
				var step recipes.Step
				p.AddError(p.On("a", asRole(func(h *recipes.Host) {
					step = h.Task(l.job(name))
					if same { // only the step before it tells it from the others
						step = h.Task(command.Run{Name: "last", Script: sh.Cmd("tail", "-n1", l.path("a", "log"))})
					}
				})))
				r, known := p.Result(step)
				if !known {
					return nil
				}
				p.AddError(p.On("a", asRole(func(h *recipes.Host) { h.Do(file.Content{Path: l.path("a", name), Body: r.Stdout}) })))
			}
			return nil
		})
		l.expectText(l.read("a", "ann")+l.read("a", "bob")+l.read("a", "cyd"), "ann\nbob\ncyd\n")
		l.expectEachOnce()
	}
}

func TestAnyOrderIsAppliedAsPlanned(t *testing.T) {
	inEachLayout(t, func(l tenants, lay layout) {
		l.write("a", "list", "")
		saved := l.viaFile(runner.Options{StrictPlan: true}, lay(l, func(h *recipes.Host, name string) {
			conf := h.Task(l.conf(name)).Notify(h.Handler("reload "+name, command.Action{Script: "true"}))
			h.Do(file.Line{Path: l.path("a", "list"), Line: name})
			h.After(conf, func(h *recipes.Host, _ recipes.Result) error {
				for _, other := range l.names() {
					h.Do(l.conf(name + "-" + other))
				}
				return nil
			})
			h.Flush()
			h.Task(l.job(name))
		}))
		var planned string
		for _, task := range saved.Tasks {
			if name, ok := strings.CutPrefix(task.Task, "file "+l.path("a", "")+"/"); ok && !strings.Contains(name, "-") {
				planned += name + "\n"
			}
		}
		l.expectText(l.read("a", "log"), planned)
		l.expectEachOnce()
	})
}

func TestAnyOrderKeepsPendingWork(t *testing.T) {
	t.Parallel()
	for name, add := range map[string]func(l tenants, h *recipes.Host, name string, shared recipes.Step, job command.Run){
		"own cause": func(l tenants, h *recipes.Host, name string, _ recipes.Step, job command.Run) {
			conf := h.Task(l.conf(name))
			h.Task(job).IfChanged(conf)
		},
		"shared cause": func(_ tenants, h *recipes.Host, _ string, shared recipes.Step, job command.Run) {
			h.Task(job).IfChanged(shared)
		},
		"in After": func(l tenants, h *recipes.Host, name string, shared recipes.Step, job command.Run) {
			h.After(shared, func(h *recipes.Host, _ recipes.Result) error {
				conf := h.Task(l.conf(name))
				h.Task(job).IfChanged(conf)
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTenants(t, "a")
			build := func(broken string) recipe {
				return everywhere(func(h *recipes.Host) {
					shared := h.Task(l.conf("release"))
					for _, name := range l.names() {
						job := l.job(name)
						if name == broken {
							job.Script = "false"
						}
						add(l, h, name, shared, job)
					}
				})
			}
			for range 2 {
				_, _, err := l.recorded(false, build("bob"))
				if err == nil {
					t.Fatal("the broken job has not failed")
				}
			}
			l.succeeds(false, build(""))
			l.expectEachOnce()
			l.expectNothingPending()
		})
	}
}

func (l *lab) expectNothingPending() {
	l.t.Helper()
	l.expectText(strings.Join(recipes.Must(filepath.Glob(filepath.Join(l.dir, "state-*/owed/to-*"))), " "), "")
}
