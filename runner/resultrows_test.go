package runner_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// rowReport has a stage for each of its words, and adds a row for its result.
type rowReport struct {
	Words  []string
	Resets bool
	Rows   *[]string
}

func (r rowReport) Build(p *recipes.Play) error {
	if r.Resets {
		*r.Rows = nil
	}
	for i, word := range r.Words {
		var step recipes.Step
		p.Stage(strings.Repeat("x", i+1), p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
			step = h.Task(command.Read{Name: "row", Script: sh.Cmd("printf", word)})
		}))
		result, known := p.Result(step)
		if !known {
			return nil
		}
		*r.Rows = append(*r.Rows, result.Stdout)
	}
	return nil
}

func TestRowsThatSeveralResultsRepeatGetAWarning(t *testing.T) {
	t.Parallel()
	for _, words := range []string{"a b", "ok ok", "waiting waiting ready"} {
		for _, resets := range []bool{false, true} {
			for _, bound := range []bool{false, true} {
				r := rowReport{Words: strings.Fields(words), Resets: resets, Rows: new([]string)}
				var site recipes.Recipe = r
				if bound {
					site = recipes.Bind("report", r)
				}
				result, err := runner.New(clientHosts(t, "web"), runner.Options{}).Apply(t.Context(), site)
				warns := strings.Contains(strings.Join(result.Warnings, "\n"), "adds to the recipe's field Rows")
				isRight := strings.Join(*r.Rows, " ") == words
				if err != nil || warns == isRight || isRight != resets {
					t.Errorf("resets: %t; bound: %t; rows: %q; warnings: %q; error: %v", resets, bound, *r.Rows, result.Warnings, err)
				}
			}
		}
	}
}
