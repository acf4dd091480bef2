package converge

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// What is in this file only explains a result. None of it is part of a digest.

// path returns the one file or directory that the change is about, or "". Named says that the
// task's own name has it, so that all its steps concern it.
func (p plan) path() (path string, named bool) {
	if p.change.Empty() || p.item.task == nil {
		return "", false
	}
	var altered []string
	for _, r := range p.item.effects(p.from).Alters {
		isPath := r.Kind == effect.Path || r.Kind == effect.Tree
		literal := r.Name != "" && !strings.Contains(r.Name, effect.Wildcard)
		if isPath && literal {
			altered = append(altered, r.Name)
		}
	}
	var name string
	_ = fault.Protect(func() error { name = p.item.task.String(); return nil })
	for _, path := range altered {
		if strings.HasSuffix(name, " "+path) {
			return path, true
		}
	}
	if len(altered) == 0 {
		return "", false
	}
	// All but the longest may be directories that are created on the way to it.
	leaf := slices.MaxFunc(altered, func(a, b string) int { return len(a) - len(b) })
	if slices.ContainsFunc(altered, func(dir string) bool { return !subpath.Within(leaf, dir) }) {
		return "", false
	}
	return leaf, false
}

// addPaths names the file in each step that concerns it, unless the title of a recipe's task does.
func (p plan) addPaths(steps []report.Step) {
	path, named := p.path()
	if p.item.held == nil && strings.Contains(p.item.step.Title+" ", " "+path+" ") {
		return
	}
	for i, s := range steps {
		if s.Op != tasks.Run && (named || s.Field != "packages" && outlet.IsContent(s.Field, s.Was, s.Want)) {
			steps[i].Path = path
		}
	}
}

// command returns what a task of a recipe has run, or would run, or nil.
func (p plan) command(e report.Event) *report.Command {
	c := report.Command{Status: -1}
	probe, apply := p.item.scripts()
	if slices.ContainsFunc(p.change.Steps, func(s tasks.Step) bool { return s.Op == tasks.Run }) {
		c.Line = string(apply)
	}
	if script, ok := errors.AsType[*fault.ScriptError](e.Err); ok {
		c.Status = script.Status
		if script.What == "probe" {
			c.Line = string(probe)
		}
	} else if out := p.item.output; out != nil && out.Err == nil && e.Result == report.Changed {
		c.Status, c.Stdout, c.Stderr = out.Status, ending(out.Stdout), ending(out.Stderr)
		if p.item.mayBeSecret && c.Stdout+c.Stderr != "" { // the branch has not had the result yet
			c.Stdout, c.Stderr = "(left out, since a function of After may make it a secret)\n", ""
		}
	}
	if p.item.step.Hidden || c.Line+c.Stdout+c.Stderr == "" {
		return nil
	}
	return &c
}

// scripts returns those that the recipe's author has written. Either may be empty.
func (it *item) scripts() (probe, apply sh.Script) {
	switch t := it.task.(type) {
	case command.Command:
		return t.Unless, t.Script
	case command.Read:
		return t.Script, ""
	case command.Run:
		return "", t.Script
	}
	if m := it.marker(); m != nil {
		if a, ok := m.Action.(command.Action); ok {
			return "", a.Script
		}
	}
	return "", ""
}

// addEvidence adds what a flow knows about its task to the last event of that.
func addEvidence(e *report.Event, v program.Verdict) {
	e.Condition = conditionOf(v)
	e.Quote = (*report.Quote)(v.Quote)
	e.YAML = v.YAML
	if e.Found == v.Message { // and not why it is unchecked
		e.Printed = (*report.Printed)(v.Printed)
	}
	c := v.Command
	if c == nil {
		return
	}
	e.Command = &report.Command{Line: c.Line, Status: c.Status}
	if !reporttext.IsFailure(*e) {
		e.Command.Stdout, e.Command.Stderr = ending(c.Stdout), ending(c.Stderr)
	} else if e.Stdout+e.Stderr == "" { // the script has succeeded, and a condition has failed the task
		e.Stdout, e.Stderr = fault.Tail(ending(c.Stdout)), fault.Tail(ending(c.Stderr))
	}
}

func conditionOf(v program.Verdict) *report.Condition {
	if v.Condition == nil {
		return nil
	}
	c := &report.Condition{Keyword: v.Condition.Keyword, Text: v.Condition.Text}
	for _, value := range v.Condition.Values {
		c.Values = append(c.Values, report.Value(value))
	}
	return c
}

// maxOutput is how many bytes of each stream an event has of a command that has succeeded.
const maxOutput = 64 << 10

// ending returns the last lines of an output that fit. It cuts no line, which may hold a secret.
func ending(output string) string {
	if len(output) <= maxOutput {
		return output
	}
	_, rest, _ := strings.Cut(output[len(output)-maxOutput:], "\n")
	return "(earlier output is left out)\n" + rest
}

// Skip counts and emits a task that does not apply.
func (d *driver) Skip(v program.Verdict) {
	e := report.Event{
		Kind: report.Skip, Stage: d.flow.stage, Host: d.host.Name, ID: v.ID, Type: report.TypeTask, Task: v.Title, Result: report.Skipped,
		Found: v.Message, Source: v.Place, Condition: conditionOf(v), Playbook: true,
		Place: v.Site.Place, Role: v.Site.Role, Unnamed: v.Site.Unnamed,
	}
	if v.Handler {
		e.Type = report.TypeHandler
	}
	d.host.Outcome.counts.Inapplicable++
	d.host.events.Emit(e)
}
