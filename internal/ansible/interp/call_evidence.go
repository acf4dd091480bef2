package interp

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/sourceline"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// What is in this file only explains a result. It has no effect on a host, or on the course of a play.

// decision is the conditions that have failed a call, with the view that has evaluated them.
type decision struct {
	keyword    string
	conditions []value.Node
	view       *vars.View
}

// shown returns the decision as it is shown, or nil. The marks are those of the call's item.
func (d decision) shown(mask func(string) string, itemMarks vars.Marks) *program.Condition {
	var texts []string
	for _, n := range d.conditions {
		if n.Place.Sealed || n.Kind == value.List {
			return nil
		}
		texts = append(texts, strings.TrimSpace(n.Text))
	}
	if len(texts) == 0 {
		return nil
	}
	text := texts[0]
	if len(texts) > 1 {
		text = "(" + strings.Join(texts, ") and (") + ")"
	}
	marks := itemMarks | d.view.Marks()
	values := d.view.Values(mask, marks, d.conditions...)
	if marks.Has(vars.Withheld) {
		for i := range values {
			values[i].Text = withheld
		}
	}
	return &program.Condition{Keyword: d.keyword, Text: text, Values: values}
}

// withheld stands for what may be made of the result of a task with no_log.
const withheld = "(hidden by no_log)"

// reportSkip reports a call that does not apply: because of a false condition, or else for a reason.
func (c *call) reportSkip(because *value.Node, reason string) {
	if c.scope.unreported || c.task == c.gather {
		return
	}
	shown := *c // a skipped task must not run the lookups in its name, or pin the files that they read
	if c.item != nil && c.task.Loop.Label != nil || c.scope.keywords.NoLog != nil || strings.Contains(c.task.Name, "{") {
		layers := c.layers(c.scope, c.locals)
		layers.Ahead = true
		layers.Record = nil
		layers.Repeat = nil
		layers.Reads = nil
		shown.view = c.run.vars.View(c.host, c.state, layers)
	}
	if c.itemMarks.Has(vars.Withheld) {
		shown.item = nil
		markDefined(c, nil, vars.Withheld)
	} else if c.itemMarks.Has(vars.Output) && c.task.Loop.Label == nil { // the titles would add up to all of the output
		shown.item = nil
	}
	v := program.Verdict{ID: c.id, Title: shown.title(), Handler: c.scope.handler, Place: c.task.Place.String(), Message: reason}
	if shown.hasNoLog() {
		v.Message = "the reason is hidden, because the task has no_log"
		markDefined(c, nil, vars.Withheld)
	} else if because != nil {
		v.Condition = decision{"when", []value.Node{*because}, c.view}.shown(c.driver.Shown, c.itemMarks)
		if v.Condition == nil {
			v.Message = "a condition is false"
		}
	}
	v.Site = c.site()
	c.driver.Skip(v)
}

// skipReason returns why a module has skipped its task.
func skipReason(result *jinja.Dict) string {
	return cmp.Or(textAt(result, "skipped_reason"), textAt(result, "skip_reason"), textAt(result, "msg"))
}

func textAt(result *jinja.Dict, key string) string {
	v, _ := result.Lookup(key)
	text, _ := v.(string)
	return text
}

func dictAt(result *jinja.Dict, key string) *jinja.Dict {
	v, _ := result.Lookup(key)
	d, _ := v.(*jinja.Dict)
	return d
}

func (applying) explain(c *call, v *program.Verdict, result *jinja.Dict, failed error) {
	marks := c.itemMarks | c.view.Marks()
	defined := marks&^vars.Output | inferResult(c, result, v.Hidden, searchedParts(c))
	if v.Hidden {
		defined |= vars.Withheld
	}
	if c.run.actions[c.task.Module].run == nil { // facts do not come from how the module has logged in
		defined &^= vars.Varies | vars.Checkout
	}
	if factsAreResults(c) {
		defined |= vars.Result
	}
	markDefined(c, result, defined)
	if c.task.Module == "set_fact" && marks.Has(vars.Output) {
		for name := range dictAt(result, "ansible_facts").All {
			c.run.vars.Mark(fmt.Sprint(name), vars.Output)
		}
	}
	if v.Hidden {
		return
	}
	v.YAML = c.printed.asYAML(c.driver.Shown)
	v.Printed = printedMessage(c)
	v.Path = c.path
	command := program.Command{Line: c.commandLine, Status: -1, Stdout: textAt(result, "stdout"), Stderr: textAt(result, "stderr")}
	rc, _ := result.Lookup("rc")
	if status, ok := rc.(int64); ok {
		command.Status = int(status)
	}
	switch {
	case c.task.Place.Sealed:
		command.Line = ""
	case marks.Has(vars.Withheld) && command.Line != "":
		command.Line = withheld
	case marks.Has(vars.Password):
		command.Line = c.run.vars.WithoutPasswords(c.driver.Shown(command.Line))
	}
	if command.Line+command.Stdout+command.Stderr != "" && c.task.Module != "debug" {
		v.Command = &command
	}
	if failed == nil {
		return
	}
	v.Condition = c.decision.shown(c.driver.Shown, c.itemMarks)
	if source, line := sourceline.Of(failed); line != "" && !c.run.vars.HoldsSecret(line) {
		v.Quote = &program.Quote{Source: source, Text: line}
	}
}

// withholdResult marks what a task with no_log registers.
func (w *walker) withholdResult(t *project.Task) {
	for _, name := range registerNames(t) {
		w.run.vars.Mark(name, vars.Withheld)
	}
}

// commandLine returns the command that a module's arguments name, as it is written.
func commandLine(given *jinja.Dict) string {
	for _, name := range []string{module.FreeForm, "cmd", "argv"} {
		v, has := given.Lookup(name)
		if !has {
			continue
		}
		items, isList := jinja.List(v)
		if !isList {
			text, _ := jinja.String(v)
			return strings.TrimSpace(text)
		}
		words := make([]string, len(items))
		for i, item := range items {
			text, _ := jinja.String(item)
			words[i] = sh.Quote(text)
		}
		return strings.Join(words, " ")
	}
	return ""
}

// siteOf says where a task is. A file below the working directory has a relative path.
func (r *Run) siteOf(t *project.Task, sc *scope) program.Site {
	s := program.Site{Unnamed: t.Name == ""}
	if t.Place.Line > 0 {
		s.Place = t.Place.String()
	}
	if r.workDir != "" {
		s.Place = strings.TrimPrefix(s.Place, r.workDir+string(filepath.Separator))
	}
	if role := sc.role(); role != nil {
		s.Role = fullName(role)
	}
	return s
}

func (c *call) site() program.Site { return c.run.siteOf(c.task, c.scope) }

// mention returns the call's title as a message about another task has it.
func (c *call) mention() string {
	if c.task.Name != "" {
		return c.title()
	}
	return c.site().Mention(c.title())
}
