package record

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// OfPlan returns the check that a saved plan was made from. A plan has no durations, and does
// not say who made it.
func OfPlan(p plan.Plan, policy Policy) (*Run, error) {
	r := NewRecorder(p.Made, nil, policy)
	totals := map[string]*Host{}
	for i, t := range p.Tasks {
		e := report.Event{Kind: report.Task, Time: p.Made, Host: t.Host, Stage: t.Stage, Task: t.Task, ID: t.ID, Result: t.Result}
		e.Opaque, e.Provisional, e.Ran = t.Opaque, t.Provisional, t.Ran
		e.Playbook = true // so that its name stays as the plan has it
		for _, s := range t.Steps {
			e.Steps = append(e.Steps, stepOf(s, t.Path))
		}
		e.Continued = i+1 < len(p.Tasks) && continues(p.Tasks[i+1], t)
		if t.Why != "" {
			e.Err = errors.New(t.Why)
		}
		if totals[t.Host] == nil {
			totals[t.Host] = &Host{}
		}
		if !e.Continued {
			totals[t.Host].note(Entry{Event: e}, new(starts[Entry]))
		}
		r.Report(e)
	}
	s := &report.Summary{Check: true, Hosts: map[string]report.Counts{}}
	for name, h := range totals {
		s.Hosts[name] = h.Counts
	}
	r.Report(report.Event{Kind: report.Done, Summary: s})
	r.End(p.Made, Ending{})
	run, err := Assemble(Head{Format: Format, Hrun: p.Hrun, Started: p.Made, Dir: p.Dir, Command: planCommand(p), Inventory: p.Inventory, Check: true}, r.Take())
	if err == nil {
		byStage(run.Entries)
	}
	return run, err
}

// continues reports whether a task of a plan is a further part of the one before it. The ID of
// a part ends in its number, as in "4[#1]".
func continues(t, before plan.Task) bool {
	whole, _, isPart := strings.Cut(t.ID, "[#")
	other, _, _ := strings.Cut(before.ID, "[#")
	return isPart && whole == other && t.Host == before.Host && t.Stage == before.Stage && t.Result == before.Result
}

// stepOf restores the words for a command and for packages, which a plan does not keep.
func stepOf(s plan.Step, path string) report.Step {
	step := report.Step{Field: s.Field, Was: s.Was, Want: s.Want}
	if step == (report.Step{Field: "command", Was: "due", Want: "done"}) {
		step.Op, step.Summary = tasks.Run, tasks.Summary{Planned: "would run", Done: "ran", Complete: true}
	} else {
		step.Path = path
		if s.Field == "packages" {
			step.Summary = reporttext.Packages(s.Was, s.Want)
		}
	}
	return step
}

func planCommand(p plan.Plan) []string {
	words := append([]string{"hrun", "plan"}, p.Recipes...)
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				words = append(words, flag, value)
			}
		}
	}
	add("-i", p.Inventory...)
	add("--limit", p.Limit)
	add("--tags", p.Tags...)
	add("--skip-tags", p.SkipTags...)
	add("--stage", p.Stages...)
	if p.CheckCommands {
		words = append(words, "--check-commands")
	}
	add("-e", p.Extra...)
	for _, name := range p.Withheld {
		add("-e", name+"=(secret)")
	}
	return redact.Args(words)
}

// byStage reorders entries that are sorted by host, so that each stage comes once and all hosts
// keep the order of their own stages.
func byStage(entries []Entry) {
	var stages []string
	next := 0 // where the host's next stage goes, if it is new
	for i, e := range entries {
		if i > 0 && e.Host != entries[i-1].Host {
			next = 0
		}
		if at := slices.Index(stages, e.Stage); at >= 0 {
			next = at + 1
		} else {
			stages, next = slices.Insert(stages, next, e.Stage), next+1
		}
	}
	slices.SortStableFunc(entries, func(a, b Entry) int { return slices.Index(stages, a.Stage) - slices.Index(stages, b.Stage) })
}
