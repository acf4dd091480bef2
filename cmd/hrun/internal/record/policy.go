package record

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

const (
	maxText   = 256 << 10 // bytes of one side of a diff, or of one stream
	tailLines = 20        // of a failed command, if output is not kept

	notRecorded = "(not recorded)"
)

// WithheldNotes tells a reader why the entries lack diffs or output, if they do.
func WithheldNotes(entries []Entry) (notes []string) {
	if slices.ContainsFunc(entries, func(e Entry) bool { return e.Withheld && !e.TooLarge }) {
		notes = append(notes, "Some diffs or output were not recorded. --diff keeps the diffs of a run, and HRUN_HISTORY=full keeps both.")
	}
	if slices.ContainsFunc(entries, func(e Entry) bool { return e.TooLarge }) {
		notes = append(notes, "Some diffs or output were too large to keep. The limits are 256 KiB for a file or an output stream, and 8 MiB for a run.")
	}
	return notes
}

// Policy applies the policy of an outlet to what is kept of a run.
type Policy outlet.Policy

// Error returns the text of an error that has ended a run, without secrets.
func (p Policy) Error(s string) string { return outlet.Policy(p).Error(s, "") }

// Redacted returns the entry as a recorder would keep it.
func (p Policy) Redacted(e Entry) Entry {
	s := p.apply(e)
	kept := s.load().on(e.Host, s.OfHost)
	kept.Time, kept.Took = e.Time, e.Took
	return kept
}

func (p Policy) apply(e Entry) event {
	if p.Verbatim {
		return store(e)
	}
	brief := e.Kind == Exec && !p.Output
	e = p.withoutOutput(e)
	steps := e.Steps
	e.Steps = nil
	size := 0 // a task may write a whole tree
	for _, s := range steps {
		if e.Playbook && !p.Diffs && outlet.IsContent(s.Field, s.Was, s.Want) && !strings.Contains(s.Was+s.Want, "\n") {
			s.Was, s.Want = outlet.WithoutContent(s.Was, s.Want) // its summary would quote it
			e.Withheld = true
		}
		large := max(len(s.Was), len(s.Want)) > maxText || size > maxDetailed
		if !large {
			size += len(s.Was) + len(s.Want)
		}
		if large || !p.Diffs {
			if !reporttext.IsComplete(e.Event, s) {
				words, _ := reporttext.Step(e.Event, s)
				s.Op, e.Withheld = tasks.Step{Op: s.Op, Was: s.Was, Want: s.Want}.Operation(), true
				e.TooLarge = e.TooLarge || large
				s.Was, s.Want, s.Summary = notRecorded, "(changed)", tasks.Summary{Planned: words, Done: words, Complete: true}
			}
		}
		e.Steps = append(e.Steps, p.step(s))
	}
	o := outlet.Policy(p)
	if len(e.YAML) > maxText { // Found has its beginning
		e.YAML, e.Withheld, e.TooLarge = "", true, true
	}
	reporttext.Censor(&e.Event, o.Code)
	s := store(e)
	s.Error, s.Stage, s.Task = o.Error(s.Error, cmp.Or(s.Stage, s.Task)), o.Name(s.Stage), o.Title(s.Task, s.Playbook)
	s.Found, s.Hint, s.Warning = o.Text(s.Found), o.Message(s.Hint), o.Warning(s.Warning, e.WarningName)
	for _, text := range []*string{&s.Error, &s.Stage, &s.Task, &s.Found, &s.Hint, &s.Warning} {
		*text = report.Excerpt(*text)
	}
	for _, text := range []*string{&s.Stdout, &s.Stderr} {
		var cut bool
		*text, cut = p.tail(*text, brief)
		if cut {
			s.Withheld, s.TooLarge = true, s.TooLarge || !brief
		}
	}
	return s
}

// withoutOutput drops the output of a command that has succeeded, unless it is to be kept.
func (p Policy) withoutOutput(e Entry) Entry {
	if !p.Printed {
		reporttext.WithoutOutput(&e.Event)
	}
	if !p.Values {
		reporttext.WithoutValues(&e.Event)
	}
	if e.Kind == Exec && !p.Output && !e.Failed() && len(e.Stdout)+len(e.Stderr) > 0 {
		e.Withheld, e.Stdout, e.Stderr = true, "", ""
	}
	return e
}

func (p Policy) step(s report.Step) report.Step {
	o := outlet.Policy(p)
	s.Was, s.Want = onlyHunks(o.Sides(s.Was, s.Want))
	s.Expect, s.Path = o.Text(s.Expect), o.Name(s.Path)
	for _, text := range []*string{&s.Field, &s.Summary.Planned, &s.Summary.Done} {
		*text = o.Message(*text)
	}
	return s
}

// tail returns the end of a command's output without secrets: at most maxText bytes, or a few
// lines if brief. It reports whether it has left anything out.
func (p Policy) tail(text string, brief bool) (kept string, cut bool) {
	if p.Secrets != nil {
		text = p.Secrets.Text(text) // all of it, since a secret may span the cut
	}
	from := max(0, len(text)-maxText)
	if brief {
		start := len(text)
		for n := 0; n <= tailLines && start >= 0; n++ {
			start = strings.LastIndexByte(text[:start], '\n')
		}
		from = max(from, start+1)
	}
	all := redact.Tail(text, from)
	kept = all[max(0, len(all)-maxText):]
	if brief {
		kept = report.Excerpt(kept)
	}
	return kept, kept != all || strings.Contains(text[:from], "\n")
}
