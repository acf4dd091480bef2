package output

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// Hiding returns a reporter that passes on only what an outlet may show.
func (f *Flags) Hiding(out Reporter, o outlet.Outlet, diff bool) Reporter {
	return hiding{f.ranking(out), o, f.Policy(o, diff)}
}

// HidingOnly is like [Flags.Hiding] for a second reporter, which takes no part in ranking the tasks.
func (f *Flags) HidingOnly(out Reporter, o outlet.Outlet) Reporter {
	return hiding{out, o, f.Policy(o, false)}
}

// Policy returns what an outlet shows of the run that is being recorded.
func (f *Flags) Policy(o outlet.Outlet, diff bool) outlet.Policy {
	return o.Policy(outlet.Request{Diff: diff, Verbose: f.verbose > 0, Printed: f.Printed(), Secrets: f.secrets})
}

// hidingAdHoc is like Hiding. It leaves facts and the output of commands alone, since they are
// what the user has asked for.
func (f *Flags) hidingAdHoc(out AdHoc, diff bool) AdHoc {
	return hidingAdHoc{out, f.Hiding(out, f.outlet(), diff)}
}

func (f *Flags) outlet() outlet.Outlet {
	if f.JSON() {
		return outlet.JSON
	}
	return outlet.Terminal
}

type hiding struct {
	Reporter
	outlet outlet.Outlet
	policy outlet.Policy
}

func (h hiding) Report(e report.Event) {
	if e.Kind == report.Progress { // only a terminal shows it
		h.Reporter.Report(e)
		return
	}
	if e.Err != nil {
		if text := h.policy.Error(e.Err.Error(), cmp.Or(e.Stage, e.Task)); text != e.Err.Error() {
			e.Err = errors.New(text)
		}
	}
	e.Stage = h.policy.Name(e.Stage)
	if e.LiteralName {
		e.Task = h.policy.LiteralTitle(e.Task)
	} else {
		e.Task = h.policy.Title(e.Task, e.Playbook)
	}
	e.Hint, e.Warning = h.policy.Message(e.Hint), h.policy.Warning(e.Warning, e.WarningName)
	for _, text := range []*string{&e.Found, &e.Stdout, &e.Stderr} {
		*text = h.policy.Text(*text)
	}
	if asked := h.policy.Verbatim && e.Kind == report.Skip; !h.policy.Printed && !asked { // a terminal shows those only with -v
		reporttext.WithoutOutput(&e)
	}
	if !h.policy.Values {
		reporttext.WithoutValues(&e)
	}
	reporttext.Censor(&e, h.policy.Code)
	if h.policy.Verbatim && e.Command != nil { // a failure shows it unasked
		e.Command.Line = redact.Code(e.Command.Line)
	}
	e.Steps = slices.Clone(e.Steps)
	for i, s := range e.Steps {
		if e.Playbook && h.withholds(s) {
			s.Op = tasks.Step{Op: s.Op, Was: s.Was, Want: s.Want}.Operation()
			s.Was, s.Want = outlet.WithoutContent(s.Was, s.Want)
		}
		s.Was, s.Want = h.policy.Sides(s.Was, s.Want)
		s.Field, s.Expect = h.policy.Message(s.Field), h.policy.Text(s.Expect)
		s.Path, s.Summary.Planned, s.Summary.Done = h.policy.Name(s.Path), h.policy.Message(s.Summary.Planned), h.policy.Message(s.Summary.Done)
		e.Steps[i] = s
	}
	if h.outlet != outlet.Callback { // that one prints the results of tasks instead
		e = e.AsPrinted()
	}
	h.Reporter.Report(e)
}

// withholds reports whether a step of a playbook loses its values. The terminal needs those of
// several lines, which it only counts.
func (h hiding) withholds(s report.Step) bool {
	counted := h.outlet == outlet.Terminal && (strings.Contains(s.Was, "\n") || strings.Contains(s.Want, "\n"))
	return !h.policy.Diffs && !counted && outlet.IsContent(s.Field, s.Was, s.Want)
}

type hidingAdHoc struct {
	AdHoc
	events report.Reporter
}

func (h hidingAdHoc) Report(e report.Event) { h.events.Report(e) }
