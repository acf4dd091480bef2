package human

import (
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// task takes a result, and returns the lines that are now due.
func (r *Reporter) task(e report.Event) string { return r.tasks(e, nil) }

// tasks is like task for a result that stands for the named tasks.
func (r *Reporter) tasks(e report.Event, names []string) string {
	if routine(e) && !r.options.Verbose {
		if reporttext.IsProvisional(e) {
			r.unlisted.add(e.Title())
		}
		if reporttext.EndsUpdate(e) && len(e.Steps) > 0 { // see rolled
			return r.rows(r.folder.takeHost(e.Host))
		}
		return ""
	}
	summary := r.summary(e)
	visible := append([]string{e.Stage, e.Title(), string(e.Result), summary, e.YAML}, names...)
	if listsChanges(e) {
		names = r.listed(e)
		visible = append(visible, reporttext.Changes(e)...) // hosts may differ in those that are left out
	}
	if e.Result == report.Rescued {
		visible = append(visible, e.Stdout, e.Stderr)
	}
	for _, s := range e.Steps {
		visible = append(visible, s.Expect)
		if r.options.Diff {
			visible = append(visible, s.Path, s.Field, s.Was, s.Want)
		}
	}
	shared := r.folder.add(row{key: reporttext.DigestOf(visible...), event: e, summary: summary, names: names}, time.Now())
	// Folding a rolling update would suggest that its hosts were drained together.
	rolled := reporttext.EndsUpdate(e) && (e.Result == report.Changed || e.Result == report.OK && len(e.Steps) > 0)
	if rolled || len(shared.hosts) >= len(r.options.Hosts) || r.options.Verbose || r.options.Whole || r.urgent || r.ended {
		return r.rows(r.folder.takeHost(e.Host))
	}
	return ""
}

// routine reports whether a result is only counted, unless the output is verbose.
func routine(e report.Event) bool {
	return e.Result == report.Skipped && !e.Unchecked || e.Result == report.OK && e.Found == "" && !e.Bridged && e.Leftover == nil
}

func (r *Reporter) rows(rows []*row) string {
	var b strings.Builder
	for _, row := range rows {
		e := row.event
		hosts, list := hostLabel(row.hosts)
		b.WriteString(r.heading(e.Stage))
		if line := r.oneLine(row, hosts); width(ansi.Strip(line)) <= room(r.columns(), "") {
			b.WriteString(line + "\n")
		} else {
			b.WriteString(r.paragraph(r.label(e.Result), hanging, r.styles.plain, r.subject(e, hosts)))
			if row.summary != "" {
				b.WriteString(r.paragraph(hanging, hanging, r.styles.quiet, row.summary))
			}
		}
		if list != "" {
			b.WriteString(r.labeled("hosts: ", r.styles.plain, list))
		}
		for _, name := range row.names {
			b.WriteString(r.labeled("- ", r.styles.plain, name))
		}
		b.WriteString(r.explained(e))
		if e.Result != report.Failed {
			b.WriteString(r.details(e))
		}
	}
	return b.String()
}

// explained returns what a task has printed, and in verbose output why it has its result.
func (r *Reporter) explained(e report.Event) string {
	var b strings.Builder
	var fields []reporttext.Field
	switch {
	case e.Kind == report.Skip:
		_, values := reporttext.WhySkipped(e)
		for _, line := range values {
			b.WriteString(r.paragraph(indent, hanging, r.styles.quiet, line))
		}
	case e.Result == report.Rescued:
		b.WriteString(r.output(indent, reporttext.ExcerptOf(e, r.options.Verbose)))
		if r.options.Verbose {
			fields = reporttext.Evidence(e.Failure(), true)
		}
	case r.options.Printed:
		fields = reporttext.Printed(e)
	}
	for _, line := range reporttext.Lines(e.YAML) {
		b.WriteString(r.quoted(indent, r.styles.plain, line))
	}
	for _, f := range fields {
		b.WriteString(r.field(indent+pad(f.Name+":", len("command:"))+" ", r.styles.plain, f))
	}
	return b.String()
}

// preview returns at most n lines with the newest results that are held back, so
// that a terminal shows them at once.
func (r *Reporter) preview(n int) (all []string) {
	rows := r.folder.ordered(everyRow)
	if len(rows) == 0 || n < 2 {
		return nil
	}
	if stage := rows[0].event.Stage; stage != r.stage {
		all = append(all, r.styles.strong.Render(reporttext.Line(stage)))
	}
	for _, row := range rows[max(0, len(rows)-n+len(all)):] {
		hosts, _ := hostLabel(row.hosts)
		all = append(all, r.oneLine(row, hosts))
	}
	return all
}

// previewsAll reports whether the live area has room for every held result. They can
// then wait for slower hosts until the stage ends.
func (r *Reporter) previewsAll() bool {
	if r.columns() == 0 || r.options.Diff {
		return false
	}
	_, lines := r.options.Size()
	return len(r.folder.rows) <= lines/2-4 // the rest is for busy hosts, the heading and the bar
}

func (r *Reporter) oneLine(row *row, hosts string) string {
	line := r.label(row.event.Result) + r.subject(row.event, hosts)
	if row.summary != "" {
		line += "  " + r.styles.quiet.Render(row.summary)
	}
	return line
}

func (r *Reporter) label(result report.Result) string {
	return "  " + r.styles.of(result).Render(pad(string(result), 7)) + "  "
}

func (r *Reporter) subject(e report.Event, hosts string) string {
	if e.Task == "" {
		return hosts
	}
	return pad(hosts, r.width) + "  " + reporttext.Line(e.Title())
}

// details returns the diffs and expected side effects of a task.
func (r *Reporter) details(e report.Event) string {
	var b strings.Builder
	if r.options.Diff {
		for _, path := range reporttext.Paths(e) {
			b.WriteString(r.labeled("path: ", r.styles.plain, path))
		}
	}
	for _, s := range e.Steps {
		if r.options.Diff {
			b.WriteString(r.diff(e, s))
		}
		for _, line := range reporttext.Lines(s.Expect) {
			b.WriteString(r.labeled("note: ", r.styles.wait, line))
		}
	}
	return b.String()
}

// shownFor returns the host for which the same text was already printed under this
// task. If there is none, it records the event's host and returns "".
func (r *Reporter) shownFor(e report.Event, texts ...string) string {
	key := reporttext.DigestOf(append(texts, e.Stage, e.Task)...)
	if host, ok := r.blocks[key]; ok && host != e.Host {
		return host
	}
	r.blocks[key] = e.Host
	return ""
}
