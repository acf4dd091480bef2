package runner_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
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
			_, err := client.Apply(t.Context(), recipe(func(p *recipes.Play) error {
				var s recipes.Step
				one := p.Inventory.Hosts()[:1]
				p.Stage("first", one, asRole(func(h *recipes.Host) { s = c.first(p, h) }))
				if c.later {
					p.Stage("later", one, asRole(func(h *recipes.Host) { h.After(s, conceal) }))
				}
				return nil
			}))
			if err != nil || shown.Load() != c.shown {
				t.Errorf("shown: %t, error: %v", shown.Load(), err)
			}
		})
	}
}
