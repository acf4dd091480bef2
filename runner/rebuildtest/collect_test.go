package rebuildtest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// survey keeps results for the program.
type survey struct {
	changes, asks bool

	byHost map[string]string
	all    []string
}

func (s *survey) Build(p *recipes.Play) error {
	if s.byHost == nil {
		s.byHost = map[string]string{}
	}
	var step recipes.Step
	p.Stage("read", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		step = h.Task(command.Read{Name: "version", Script: "printf 1.2"})
		h.After(step, func(h *recipes.Host, r recipes.Result) error {
			s.byHost[h.Name] = r.Stdout
			if r.Stdout != "" { // not a result that is only expected
				s.all = append(s.all, r.Stdout)
			}
			return nil
		})
		return nil
	}))
	if s.asks {
		if _, known := p.Result(step); !known {
			return nil
		}
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		if s.changes {
			h.Do(command.Run{Name: "change", Script: "true"})
		}
		h.Do(command.Read{Name: "last", Script: "true"})
		return nil
	}))
}

func TestAfterCollectsResultsForTheProgram(t *testing.T) {
	t.Parallel()
	for _, s := range []*survey{{}, {changes: true}, {asks: true}} {
		_, err := runner.New(clientHosts(t, "web"), runner.Options{}).Apply(t.Context(), s)
		if err != nil || fmt.Sprint(s.byHost, s.all) != "map[web:1.2] [1.2]" {
			t.Errorf("%+v, error: %v", s, err)
		}
	}
}

// roster uses a list after the result that has filled it.
type roster struct{ members []string }

func (s *roster) Build(p *recipes.Play) error {
	var step recipes.Step
	p.Stage("read", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		step = h.Task(command.Read{Name: "member", Script: "echo a"})
		h.After(step, func(_ *recipes.Host, r recipes.Result) error {
			s.members = append(s.members, strings.Fields(r.Stdout)...)
			return nil
		})
		return nil
	}))
	if _, known := p.Result(step); !known {
		return nil
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(command.Read{Name: "use", Script: sh.Cmd("test", strings.Join(s.members, ","), "=", "a")})
		return nil
	}))
}

func TestAfterFillsAListOfTheRecipeOnce(t *testing.T) {
	t.Parallel()
	client := runner.New(clientHosts(t, "web"), runner.Options{})
	_, err := client.Apply(t.Context(), &roster{})
	if err != nil {
		t.Error(err)
	}
	_, err = client.Apply(t.Context(), recipes.Bind("roster", &roster{}))
	if !strings.Contains(fmt.Sprint(err), "a function of After has set members") {
		t.Errorf("with a copy for each build: %v", err)
	}
}

// inspection refuses to be built with the results of an earlier run.
type inspection struct{ found map[string]string }

func (i *inspection) Build(p *recipes.Play) error {
	if len(i.found) > 0 {
		return errors.New("the results must start empty")
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.After(h.Task(command.Read{Name: "version", Script: "printf 1.2"}), func(h *recipes.Host, r recipes.Result) error {
			i.found[h.Name] = r.Stdout
			return nil
		})
		return nil
	}))
}

func TestAfterFillsResultsThatMustStartEmpty(t *testing.T) {
	t.Parallel()
	i := &inspection{map[string]string{}}
	result, err := runner.New(clientHosts(t, "web"), runner.Options{}).Apply(t.Context(), i)
	if err != nil || i.found["web"] != "1.2" || !strings.Contains(fmt.Sprint(result.Warnings), "would fail") {
		t.Errorf("collected %v; warnings: %q; error: %v", i.found, result.Warnings, err)
	}
}

// tally resets its list under a condition that the source does not decide.
type tally struct {
	resets bool
	seen   []string
}

func (y *tally) Build(p *recipes.Play) error {
	if y.resets {
		y.seen = nil
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.After(h.Task(command.Run{Name: "change", Script: "echo a"}), func(_ *recipes.Host, r recipes.Result) error {
			y.seen = append(y.seen, strings.Fields(r.Stdout)...)
			return nil
		})
		return nil
	}))
}

func TestAfterFillsAListThatABuildMayReset(t *testing.T) {
	t.Parallel()
	for _, y := range []*tally{{}, {resets: true}} {
		result, err := runner.New(clientHosts(t, "web"), runner.Options{}).Apply(t.Context(), y)
		if err != nil || len(y.seen) != 1 || len(result.Warnings) > 0 {
			t.Errorf("%+v; warnings: %q; error: %v", y, result.Warnings, err)
		}
	}
}

// The value outlives its build, so the build after a local stage already has it.
func TestValueThatAfterSetsInALocalStageIsNoticed(t *testing.T) {
	for _, reads := range []bool{false, true} {
		version := new("")
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			if reads {
				a.read("notes")
			}
			return a.onWeb(p, func(h *recipes.Host) {
				h.After(h.Task(command.Read{Name: "version", Script: "printf 7"}), func(_ *recipes.Host, r recipes.Result) error {
					*version = r.Stdout
					return nil
				})
				h.Do(file.Content{Path: a.dir + "/out/version", Body: "v=" + *version})
			})
		})
		a.write("notes", "unchanged")
		result, err := a.client.Apply(t.Context(), a)
		if !strings.Contains(fmt.Sprint(err, result.Warnings), "is built differently now that a function of After has set") || reads && err != nil {
			t.Errorf("reads: %t; warnings: %q; error: %v", reads, result.Warnings, err)
		}
	}
}

// The step that makes a file is gone from the next build, which is not the doing of After.
func TestAfterIsNotBlamedForAStepThatHasMadeItsFile(t *testing.T) {
	version := new("")
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.read("notes")
		return a.onWeb(p, func(h *recipes.Host) {
			if a.lacks("key") {
				h.Do(a.run("echo made >key"))
			}
			h.After(h.Task(command.Read{Name: "version", Script: "printf 7"}), func(_ *recipes.Host, r recipes.Result) error {
				*version = r.Stdout
				return nil
			})
			h.Do(file.Content{Path: a.dir + "/out/known", Body: fmt.Sprint(*version != "unknown")})
		})
	})
	a.write("notes", "unchanged")
	result, err := a.client.Apply(t.Context(), a)
	if err != nil || *version != "7" || strings.Contains(fmt.Sprint(result.Warnings), "a function of After") {
		t.Errorf("version: %q; warnings: %q; error: %v", *version, result.Warnings, err)
	}
}
