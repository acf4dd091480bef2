package reporttext

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// Field is a labeled part of an explanation. Its lines are clean.
type Field struct {
	Name   string // empty for the output of a script
	Lines  []string
	Quoted bool // the lines are code or output, whose spacing matters
}

type fields []Field

func (all *fields) add(name string, quoted bool, lines ...string) {
	if strings.Join(lines, "") != "" {
		*all = append(*all, Field{name, lines, quoted})
	}
}

// scriptLines is how many lines of a command a failure shows, unless the output is verbose.
const scriptLines = 8

// Evidence returns what has led to a failure, besides its cause and its output.
func Evidence(f report.Failure, verbose bool) []Field {
	var all fields
	if c := f.Command; c != nil {
		lines := Lines(report.Excerpt(c.Line))
		if more := len(lines) - scriptLines; more > 1 && !verbose {
			lines = append(lines[:scriptLines], "… ("+Plural(more, "more line")+")")
		}
		all.add("command", len(lines) > 1, lines...)
		if status := fmt.Sprint("status ", c.Status); c.Status >= 0 && !strings.Contains(f.Cause, status) {
			all.add("status", false, fmt.Sprint(c.Status))
		}
	}
	if c := f.Condition; c != nil {
		if !strings.HasSuffix(f.Cause, ": "+c.Text) {
			all.add("condition", false, condition(c))
		}
		all.add("values", false, values(c)...)
	}
	if q := f.Quote; q != nil {
		if q.Source != "" && fileOf(q.Source) != fileOf(f.Source) { // such as a template, or a file that the task includes
			all.add("at", false, Line(Source(q.Source)))
		}
		all.add("line", true, Line(q.Text))
	}
	return all
}

// fileOf returns the file of FILE:LINE, as it is shown.
func fileOf(source string) string { return strings.TrimRight(Source(source), "0123456789") }

// WhySkipped returns the reason of a [report.Skip] event, and the values behind it.
func WhySkipped(e report.Event) (reason string, details []string) {
	if e.Condition == nil {
		return Line(e.Found), nil
	}
	return condition(e.Condition), values(e.Condition)
}

func condition(c *report.Condition) string {
	return c.Keyword + ": " + Line(strings.ReplaceAll(strings.TrimSpace(c.Text), "\n", " "))
}

func values(c *report.Condition) (lines []string) {
	for _, v := range c.Values {
		lines = append(lines, Line(v.Name+" = "+v.Text))
	}
	return lines
}

// Printed returns what a task that has not failed has run, and its output.
func Printed(e report.Event) []Field {
	var all fields
	if c := e.Command; c != nil && !IsFailure(e) {
		lines := Lines(c.Line)
		all.add("command", len(lines) > 1, lines...)
		if c.Status > 0 {
			all.add("status", false, fmt.Sprint(c.Status))
		}
		all.add("stdout", true, Lines(c.Stdout)...)
		all.add("stderr", true, Lines(c.Stderr)...)
	}
	return all
}

// Paths returns the files of a task's steps that neither its title nor the header of a diff names.
func Paths(e report.Event) (paths []string) {
	named := map[string]bool{}
	for _, s := range e.Steps {
		hasDiff := s.Was != s.Want && (strings.Contains(s.Was, "\n") || strings.Contains(s.Want, "\n"))
		named[s.Path] = named[s.Path] || hasDiff || strings.Contains(s.Field, s.Path) || strings.Contains(e.Task+" ", " "+s.Path+" ")
	}
	for _, s := range e.Steps {
		if !named[s.Path] {
			paths, named[s.Path] = append(paths, s.Path), true
		}
	}
	return paths
}

// Files returns how many files or directories the steps of a task concern.
func Files(e report.Event) int {
	paths := map[string]bool{}
	for _, s := range e.Steps {
		if s.Path != "" {
			paths[s.Path] = true
		}
	}
	return len(paths)
}

// Censor applies hide to the event's command, condition, quote and YAML, which it replaces by copies.
// A quote that has something to hide is dropped.
func Censor(e *report.Event, hide func(string) string) {
	if c := e.Command; c != nil {
		e.Command = &report.Command{Line: hide(c.Line), Status: c.Status, Stdout: hide(c.Stdout), Stderr: hide(c.Stderr)}
	}
	if c := e.Condition; c != nil {
		e.Condition = &report.Condition{Keyword: c.Keyword, Text: hide(c.Text), Values: slices.Clone(c.Values)}
		for i, v := range c.Values {
			e.Condition.Values[i] = report.Value{Name: hide(v.Name), Text: hide(v.Text), Private: v.Private}
		}
	}
	if q := e.Quote; q != nil && (hide(q.Text) != q.Text || hide(q.Source) != q.Source) {
		e.Quote = nil
	}
	if e.YAML != "" {
		e.YAML = hide(e.YAML)
	}
}

// WithoutOutput removes from an event what a task that has not failed has run and printed, and what the
// condition of a skipped task has read of that.
func WithoutOutput(e *report.Event) {
	if !IsFailure(*e) {
		e.Command = nil
	}
	leaveOut(e, "-vv", func(v report.Value) bool { return v.Private })
}

// WithoutValues removes the texts that the condition of a skipped task has read, since a guard often
// tests a secret. Switches, numbers and empty values stay.
func WithoutValues(e *report.Event) {
	leaveOut(e, "-v", func(v report.Value) bool {
		hasString, hasKey := strings.Contains(strings.ReplaceAll(v.Text, `""`, ""), `"`), strings.Contains(v.Text, ": ")
		return hasString || hasKey
	})
}

// leaveOut replaces some values of a skipped task's condition by the name of the flag that keeps them.
func leaveOut(e *report.Event, flag string, omits func(report.Value) bool) {
	c := e.Condition
	if e.Kind != report.Skip || c == nil || !slices.ContainsFunc(c.Values, omits) {
		return
	}
	e.Condition = &report.Condition{Keyword: c.Keyword, Text: c.Text, Values: slices.Clone(c.Values)}
	for i, v := range c.Values {
		if omits(v) {
			e.Condition.Values[i] = report.Value{Name: v.Name, Text: "(left out without " + flag + ")"}
		}
	}
}
