package htmlreport

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// page is what the template shows.
type page struct {
	*record.Run
	Verdict, Size string
	Tone          tone
	Notes         []string
	Shares        []share
	Problems      []problem
	Warnings      reporttext.Warnings
	Rankings      []reporttext.Ranking
	Sections      []section
	Timeline      timeline
	LastSections  []section
}

// tone is the color of a result, and what the filter selects it by.
type tone string

const (
	failed      tone = "failed"
	locked      tone = "locked" // this and the next are only for hosts
	unreachable tone = "unreachable"
	unknown     tone = "unknown"
	changed     tone = "changed"
	planned     tone = "planned"
	skipped     tone = "skipped"
	unchanged   tone = "ok"
)

// tones returns all tones, the worst first.
func tones() []tone {
	return []tone{failed, locked, unreachable, unknown, changed, planned, skipped, unchanged}
}

func toneOf(e record.Entry) tone {
	switch {
	case e.Result == report.Unreachable:
		return tone(reporttext.HostResult(e.Event))
	case e.Failed():
		return failed
	case e.Kind == report.Progress:
		return unknown
	case e.Result == report.Changed, e.Result == report.Rescued:
		return changed
	case e.Result == report.Planned, e.Result == report.Waiting:
		return planned
	case e.Result == report.Skipped:
		return skipped
	}
	return unchanged
}

// share is the part of the hosts that have one tone.
type share struct {
	Tone  tone
	Hosts int
	bar
}

type problem struct {
	*reporttext.Problem
	Tone tone
}

// Names abbreviates the hosts.
func (p problem) Names() string { return reporttext.Hosts(p.Hosts) }

// Fields returns the parts that are not empty, in the terminal's order.
func (p problem) Fields() (all []reporttext.Field) {
	add := func(name string, lines ...string) {
		if strings.Join(lines, "") != "" {
			all = append(all, reporttext.Field{Name: name, Lines: lines, Quoted: name == ""})
		}
	}
	add("cause", reporttext.Lines(p.Cause)...)
	if p.Output.Hidden > 0 {
		add("", append([]string{"…"}, p.Output.Lines...)...)
	} else {
		add("", p.Output.Lines...)
	}
	add("found", reporttext.Line(p.Found))
	for _, site := range p.Sites {
		all = append(all, p.Problem.Fields(site, true)...)
		for _, path := range reporttext.Paths(site.Event) {
			add("path", reporttext.Line(path))
		}
		for _, s := range site.Event.Steps {
			add("diff", reporttext.Diff(site.Event, s)...)
			add("note", reporttext.Lines(s.Expect)...)
		}
	}
	add("hint", reporttext.Lines(p.Hint)...)
	return all
}

func newPage(run *record.Run) page {
	p := page{Run: run, Notes: run.Caveats(), Timeline: newTimeline(run), Rankings: reporttext.Rankings(run.Slowest)}
	p.Sections, p.LastSections = sections(run)
	p.Verdict, p.Size = run.Verdict()
	switch run.Result() {
	case "ok":
		p.Tone = unchanged
	case "changed":
		p.Tone = changed
	case "pending":
		p.Tone = planned
	case string(record.Running), string(record.Incomplete), string(record.Detached):
		p.Tone = unknown
	default:
		p.Tone = failed
	}
	var notes reporttext.Notes
	problems := reporttext.Problems{Diff: true}
	for _, e := range run.Entries {
		notes.Add(e.Event)
		switch {
		case e.Kind == report.Warning:
			p.Warnings.Add(e.Warning)
		case e.Kind != record.Exec && (e.Failed() || e.Result == report.Skipped):
			e.Steps = slices.DeleteFunc(slices.Clone(e.Steps), func(s report.Step) bool { return s.Op == tasks.Run }) // a script has no diff
			problems.Add(e.Event)
		}
	}
	p.Notes = append(p.Notes, reporttext.Rollbacks(run.Summary)...)
	if run.Summary != nil && run.Check {
		p.Notes = append(p.Notes, notes.Remarks(run.Summary)...)
	}
	p.Notes = append(p.Notes, record.WithheldNotes(run.Entries)...)
	p.Notes = append(p.Notes, run.SkipNotes()...)
	var heldUp []problem
	for _, found := range problems.All {
		if found.Result == report.Skipped {
			heldUp = append(heldUp, problem{found, skipped})
		} else if found.Result == report.Unreachable || found.Result == reporttext.Locked {
			p.Problems = append(p.Problems, problem{found, tone(found.Result)})
		} else {
			p.Problems = append(p.Problems, problem{found, failed})
		}
	}
	p.Problems, p.Shares = append(p.Problems, heldUp...), shares(p.Timeline.tones)
	return p
}

func shares(hosts map[string]tone) (all []share) {
	count := map[tone]int{}
	for _, t := range hosts {
		count[t]++
	}
	before := 0
	for _, t := range tones() {
		if n := count[t]; n > 0 {
			all = append(all, share{t, n, newBar(t, float64(before), float64(before+n), float64(len(hosts)))})
			before += n
		}
	}
	return all
}

// diffLine is a line of a diff, with the class that colors it.
type diffLine struct{ Class, Text string }

// Diff returns the lines of a field that holds diffs.
func (problem) Diff(lines []string) []diffLine { return diffLines(lines) }

func diffLines(lines []string) (all []diffLine) {
	const most = 2000
	header := true
	for _, line := range lines[:min(len(lines), most)] {
		class := ""
		switch {
		case header && strings.HasPrefix(line, "--- "):
			continue
		case header && strings.HasPrefix(line, "+++ "):
			class, line = "hunk", strings.TrimSuffix(strings.TrimPrefix(line, "+++ "), " (want)")
		case strings.HasPrefix(line, "@@"), strings.HasPrefix(line, `\`):
			class, header = "hunk", false
		case strings.HasPrefix(line, "+"):
			class = "add"
		case strings.HasPrefix(line, "-"):
			class = "del"
		}
		all = append(all, diffLine{class, line})
	}
	if more := len(lines) - most; more > 0 {
		all = append(all, diffLine{"hunk", "and " + reporttext.Plural(more, "more line")})
	}
	return all
}
