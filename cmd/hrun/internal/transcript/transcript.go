// Package transcript gets the words of the terminal for other kinds of report, so that they cannot
// disagree. It replays events through package human, and takes its output apart. Its tests fail
// if that layout changes.
package transcript

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// replay returns what is printed while the events arrive, and what after them.
func replay(diff bool, events ...report.Event) (during, after string) {
	var b strings.Builder
	r := human.New(&b, human.Options{Whole: true, Diff: diff})
	for _, e := range events {
		r.Report(e)
	}
	n := b.Len()
	r.Close()
	return strings.Trim(b.String()[:n], "\n"), strings.Trim(b.String()[n:], "\n")
}

// Verdict returns the last line of a run in two parts, such as "No changes" and
// "6 hosts, 190 tasks, 0.4 s". Both are empty for a run without hosts.
func Verdict(s report.Summary) (verdict, size string) {
	text, _ := replay(false, report.Event{Kind: report.Done, Summary: &s})
	verdict, size, _ = strings.Cut(text[strings.LastIndexByte(text, '\n')+1:], ". ")
	return verdict, size
}

// Remarks returns the sentences that precede the verdict of a check, such as which commands it
// has run.
func Remarks(events []report.Event, s report.Summary) []string {
	done := report.Event{Kind: report.Done, Summary: &s}
	events = slices.DeleteFunc(slices.Clone(events), func(e report.Event) bool {
		return e.Kind != report.Task || e.Result == report.Failed || e.Result == report.Skipped
	})
	bare, _ := replay(false, done)
	text, _ := replay(false, append(events, done)...)
	recap, verdict, ok := strings.Cut(bare, "\n\n")
	start := strings.LastIndex(text, recap)
	if !ok || start < 0 {
		return nil
	}
	between := strings.TrimSuffix(text[start+len(recap):], verdict)
	return strings.FieldsFunc(between, func(r rune) bool { return r == '\n' })
}

// Hosts abbreviates names without losing any, such as "db, web[01-03,07]".
func Hosts(names []string) string {
	if len(names) == 1 {
		return human.Clean(names[0])
	}
	s := report.Summary{Hosts: map[string]report.Counts{}}
	for _, name := range names {
		s.Hosts[name] = report.Counts{OK: 1}
	}
	text, _ := replay(false, report.Event{Kind: report.Done, Summary: &s})
	recap, _, _ := strings.Cut(text, "\n\n")
	var ranges []string
	for line := range strings.Lines(recap) {
		hosts, _, _ := strings.Cut(line, "  ")
		ranges = append(ranges, hosts)
	}
	return strings.Join(ranges, ", ")
}

// Step puts a step of a task into words, such as "content +2 -1", and reports whether its diff
// would add nothing. A task that has failed has no words, as on the terminal: it neither would
// make the change nor has made it.
func Step(e report.Event, s report.Step) (words string, complete bool) {
	bare := report.Event{Kind: report.Task, Host: "host", Task: e.Task, Type: e.Type, Result: report.Planned}
	if e.Result == report.Changed || e.Result == report.OK {
		bare.Result = report.Changed
	}
	s.Expect = ""
	start, _ := replay(false, bare)
	bare.Steps = []report.Step{s}
	line, _ := replay(false, bare)
	if e.Result != report.Failed && e.Result != report.Rescued {
		words = strings.TrimSpace(strings.TrimPrefix(line, start))
	}
	if strings.Contains(s.Was, "\n") || strings.Contains(s.Want, "\n") {
		return words, false
	}
	full, _ := replay(true, bare)
	return words, full == line
}

// Problem is one distinct error of a run, and all that it has hit.
type Problem struct {
	Result string // such as failed or unreachable; skipped for hosts that were only held up
	Hosts  string // as [Hosts] abbreviates them
	Fields []Field
}

// Field is a part of a [Problem], such as its cause. One without a name is a script's output.
type Field struct {
	Name  string
	Lines []string
}

// Problems folds the failures among the events, with the diffs of their tasks.
func Problems(events []report.Event) (all []Problem) {
	events = slices.DeleteFunc(slices.Clone(events), func(e report.Event) bool {
		return e.Kind != report.Host && e.Result != report.Failed && e.Result != report.Skipped
	})
	_, text := replay(true, events...)
	for block := range strings.SplitSeq(text, "\n\n") {
		head, rest, _ := strings.Cut(block, "\n")
		if result, hosts, ok := strings.Cut(head, " "); ok {
			all = append(all, Problem{result, strings.TrimSpace(hosts), fields(rest)})
		}
	}
	restoreHints(all)
	return all
}

// restoreHints spells out the hints that refer to the previous one, so that problems can be
// reordered and filtered.
func restoreHints(all []Problem) {
	var last []string
	for _, p := range all {
		for i, f := range p.Fields {
			switch {
			case f.Name != "hint":
			case slices.Equal(f.Lines, []string{"as above"}):
				p.Fields[i].Lines = last
			default:
				last = f.Lines
			}
		}
	}
}

// fields reads lines of the form "  NAME: TEXT". Lines that are indented further continue a field,
// and a bar starts a line of output or of a diff.
func fields(text string) (all []Field) {
	for line := range strings.SplitSeq(text, "\n") {
		line, labeled := strings.CutPrefix(line, "  ")
		name := ""
		if len(all) > 0 {
			name = all[len(all)-1].Name
		}
		quoted, isQuote := strings.CutPrefix(strings.TrimLeft(line, " "), "|")
		switch label, rest, ok := strings.Cut(line, ":"); {
		case isQuote:
			if line = strings.TrimPrefix(quoted, " "); name != "diff" {
				name = ""
			}
		case labeled && ok && !strings.HasPrefix(line, " "):
			all, name, line = append(all, Field{Name: label}), label, strings.TrimSpace(rest)
		case strings.Contains(line, "hidden; -v"): // a page has no -v
			name, line = "", "…"
		default:
			line = strings.TrimSpace(line)
		}
		if len(all) == 0 || all[len(all)-1].Name != name {
			all = append(all, Field{Name: name})
		}
		if last := &all[len(all)-1]; line != "" || isQuote {
			last.Lines = append(last.Lines, line)
		}
	}
	return slices.DeleteFunc(all, func(f Field) bool { return f.Lines == nil })
}
