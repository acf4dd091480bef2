package interp

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/quote"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// What is in this file only explains a result. It has no effects, and nothing depends on it.

// decision is the conditions that have failed a call, with the view that has evaluated them.
type decision struct {
	keyword    string
	conditions []value.Node
	view       *vars.View
}

// condition returns the decision as it is shown, or nil.
func (c *call) condition(d decision) *program.Condition {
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
	values := d.view.Values(c.driver.Mask, c.readsOutput(d.view), d.conditions...)
	if c.readsWithheld(d.view) {
		for i := range values {
			values[i].Text = withheld
		}
	}
	return &program.Condition{Keyword: d.keyword, Text: text, Values: values}
}

// withheld stands for what may be made of the result of a task with no_log.
const withheld = "(hidden by no_log)"

func (c *call) readsWithheld(view *vars.View) bool { return c.withheldItem || view.ReadsWithheld() }

func (c *call) readsOutput(view *vars.View) bool { return c.outputItem || view.ReadsOutput() }

// reportSkip reports a call that does not apply: because of a false condition, or else for a reason.
func (c *call) reportSkip(because *value.Node, reason string) {
	if c.scope.unreported || c.task == c.gather {
		return
	}
	shown := *c // a skipped task must not run the lookups in its name, or pin the files that they read
	if c.item != nil && c.task.Loop.Label != nil || c.scope.keywords.NoLog != nil || strings.Contains(c.task.Name, "{") {
		layers := c.layers(c.scope, c.locals)
		layers.Ahead, layers.Record, layers.Repeat, layers.Reads = true, nil, nil, nil
		shown.view = c.run.vars.View(c.host, c.state, layers)
	}
	if c.withheldItem {
		shown.item = nil
		c.withhold(nil)
	} else if c.outputItem && c.task.Loop.Label == nil { // the titles would add up to all of the output
		shown.item = nil
	}
	v := program.Verdict{ID: c.id, Title: shown.title(), Handler: c.scope.handler, Place: c.task.Place.String(), Message: reason}
	if shown.hidden() {
		v.Message = "the reason is hidden, because the task has no_log"
		c.withhold(nil)
	} else if because != nil {
		if v.Condition = c.condition(decision{"when", []value.Node{*because}, c.view}); v.Condition == nil {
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
	if v.Hidden || c.readsWithheld(c.view) {
		c.withhold(result)
	}
	if c.task.Module == "set_fact" || c.commandLine != "" {
		c.view.NotePasswords()
	}
	if c.task.Module == "set_fact" && c.readsOutput(c.view) {
		for name := range dictAt(result, "ansible_facts").All {
			c.run.vars.NoteOutput(fmt.Sprint(name))
		}
	}
	if v.Hidden {
		return
	}
	v.YAML, v.Path = c.asYAML(c.printed.name, c.printed.value), c.path
	command := program.Command{Line: c.run.vars.WithoutPasswords(c.commandLine), Status: -1, Stdout: textAt(result, "stdout"), Stderr: textAt(result, "stderr")}
	rc, _ := result.Lookup("rc")
	if status, ok := rc.(int64); ok {
		command.Status = int(status)
	}
	switch {
	case c.task.Place.Sealed:
		command.Line = ""
	case c.readsWithheld(c.view) && command.Line != "":
		command.Line = withheld
	}
	if command.Line+command.Stdout+command.Stderr != "" && c.task.Module != "debug" {
		v.Command = &command
	}
	if failed == nil {
		return
	}
	v.Condition = c.condition(c.decision)
	if source, line := quote.Of(failed); line != "" && !c.run.vars.HoldsSecret(line) {
		v.Quote = &program.Quote{Source: source, Text: line}
	}
}

// withhold keeps the variables that the call defines out of the explanations of later tasks. The
// result may be nil.
func (c *call) withhold(result *jinja.Dict) {
	c.withholdResult(c.task)
	if c.failed {
		c.run.vars.Withhold("ansible_failed_result")
	}
	for _, name := range c.defined {
		c.run.vars.Withhold(name)
	}
	for name := range dictAt(result, "ansible_facts").All {
		c.run.vars.Withhold(fmt.Sprint(name))
		if c.run.actions[c.task.Module].run == nil || c.cacheable {
			c.run.vars.Withhold("ansible_facts")
			c.run.vars.Withhold("ansible_" + fmt.Sprint(name))
		}
	}
}

func (w *walker) withholdResult(t *project.Task) {
	if t.Register == nil {
		return
	}
	w.run.vars.Withhold(t.Register.Text)
	for _, projection := range t.Register.Pairs {
		w.run.vars.Withhold(projection.Key)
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
