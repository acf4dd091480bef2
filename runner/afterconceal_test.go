package runner_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestOutputThatAfterConcealsIsNotReported(t *testing.T) {
	token := command.Run{Name: "token", Script: "printf 'hunter%s' 22222; printf 'hunter%s' 22222 >&2"}
	conceal := func(h *recipes.Host, r recipes.Result) error {
		h.Conceal(sh.NewSecret(r.Stdout))
		return nil
	}
	for name, c := range map[string]struct {
		first func(p *recipes.Play, h *recipes.Host) recipes.Step
		later bool
		shown bool
	}{
		"at once": {first: func(_ *recipes.Play, h *recipes.Host) recipes.Step {
			s := h.Task(token)
			h.After(s, conceal)
			return s
		}},
		"delegated": {first: func(p *recipes.Play, h *recipes.Host) recipes.Step {
			s := h.Task(token).On(p.Inventory.Hosts()[1])
			h.After(s, conceal)
			return s
		}},
		"in a later stage": {later: true, first: func(_ *recipes.Play, h *recipes.Host) recipes.Step { return h.Task(token) }},
		"no secret": {shown: true, first: func(_ *recipes.Play, h *recipes.Host) recipes.Step {
			s := h.Task(token)
			h.After(s, func(h *recipes.Host, r recipes.Result) error {
				h.Do(command.Run{Name: "use", Script: sh.Cmd(":", strings.TrimSpace(r.Stdout))})
				return nil
			})
			return s
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var shown atomic.Bool
			reporter := report.Func(func(e report.Event) {
				if e.Command != nil && strings.Contains(e.Command.Stdout+e.Command.Stderr, "hunter22222") {
					shown.Store(true)
				}
			})
			client := runner.New(clientHosts(t, "a", "b"), runner.Options{Reporter: reporter})
			result, err := client.Apply(t.Context(), recipe(func(p *recipes.Play) error {
				var s recipes.Step
				one := p.Inventory.Hosts()[:1]
				p.Stage("first", one, asRole(func(h *recipes.Host) { s = c.first(p, h) }))
				if c.later {
					p.Stage("later", one, asRole(func(h *recipes.Host) { h.After(s, conceal) }))
				}
				return nil
			}))
			if err != nil || shown.Load() != c.shown || len(result.Warnings) > 0 {
				t.Errorf("shown: %t, warnings: %q, error: %v", shown.Load(), result.Warnings, err)
			}
		})
	}
}

func keepToken(c interface{ Conceal(...sh.Secret) }, r recipes.Result) {
	c.Conceal(sh.NewSecret(strings.TrimSpace(r.Stdout)))
}

func TestSecretThatWasShownGetsAWarning(t *testing.T) {
	const script = "printf 'hunter%s\\n' 22222"
	inHelper := func(h *recipes.Host, r recipes.Result) error { keepToken(h, r); return nil }
	other := func(h *recipes.Host, _ recipes.Result) error { h.Conceal(sh.NewSecret("secret")); return nil }
	run := command.Run{Name: "token", Script: script}
	for name, c := range map[string]struct {
		task  tasks.Task
		after func(*recipes.Host, recipes.Result) error // nil if Build conceals the result
		known bool
		warns bool
	}{
		"helper":                {task: run, after: inHelper, warns: true},
		"result":                {task: run, warns: true},
		"failed command":        {task: command.Run{Name: "token", Script: script + "; false"}, after: inHelper, warns: true},
		"read":                  {task: command.Read{Name: "token", Script: script}, after: inHelper},
		"masked from the start": {task: run, after: other, known: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var shown atomic.Bool
			reporter := report.Func(func(e report.Event) {
				if strings.Contains(fmt.Sprint(e, e.Command), "hunter22222") {
					shown.Store(true)
				}
			})
			result, err := runner.New(clientHosts(t, "a"), runner.Options{Reporter: reporter}).Apply(t.Context(), recipe(func(p *recipes.Play) error {
				if c.known {
					p.Conceal(sh.NewSecret("hunter22222"))
				}
				var s recipes.Step
				p.Stage("first", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
					s = h.Task(c.task).IgnoreFailure()
					if c.after != nil {
						h.After(s, c.after)
					}
				}))
				if c.after == nil {
					r, _ := p.Result(s)
					keepToken(p, r)
				}
				return nil
			}))
			warns := slices.ContainsFunc(result.Warnings, func(w string) bool { return strings.Contains(w, "made a part of it secret") })
			if err != nil || warns != c.warns || shown.Load() != c.warns {
				t.Errorf("shown: %t, warnings: %q, error: %v", shown.Load(), result.Warnings, err)
			}
		})
	}
}
