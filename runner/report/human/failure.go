package human

import (
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// hostRow returns the event of a host that has dropped out, as its line shows it.
func hostRow(e report.Event) report.Event {
	return report.Event{Host: e.Host, Result: reporttext.HostResult(e)}
}

// unannounced is a problem whose cause has not been printed yet.
type unannounced struct {
	*reporttext.Problem
	since time.Time
}

// record keeps a failure for the end of the run.
func (r *Reporter) record(e report.Event) {
	if p := r.problems.Add(e); p != nil && p.Result != report.Skipped {
		r.unannounced = append(r.unannounced, unannounced{p, time.Now()})
	}
}

func (r *Reporter) output(margin string, x reporttext.Excerpt) string {
	var b strings.Builder
	if x.Hidden > 0 {
		b.WriteString(r.paragraph(margin, hanging, r.styles.quiet, "("+reporttext.Plural(x.Hidden, "line")+" hidden; -v shows more)"))
	}
	for _, line := range x.Lines {
		b.WriteString(r.quoted(margin, r.styles.plain, line))
	}
	return b.String()
}

// announce returns the causes of the problems that were known by then, each once. A long run
// would otherwise keep them until its end.
func (r *Reporter) announce(by time.Time) (text string) {
	for len(r.unannounced) > 0 && !r.unannounced[0].since.After(by) {
		p := r.unannounced[0]
		r.unannounced = r.unannounced[1:]
		if text == "" {
			text = r.flush()
		}
		hosts, _ := hostLabel(p.Hosts)
		why := strings.TrimSuffix(p.Cause+": "+p.Output.Reason, ": ")
		text += r.paragraph("  "+r.styles.bad.Render("error")+"    ", hanging, r.styles.plain, pad(hosts, r.width)+"  "+reporttext.Line(why))
	}
	return text
}

// explanations returns a block for each problem, and forgets them. Hosts that were only held
// up come first, so that the causes stay on the screen.
func (r *Reporter) explanations() string {
	all := r.problems.All
	r.problems, r.unannounced = reporttext.Problems{Verbose: r.options.Verbose, Diff: r.options.Diff}, nil
	slices.SortStableFunc(all, func(a, b *reporttext.Problem) int {
		return number(b.Result == report.Skipped) - number(a.Result == report.Skipped)
	})
	var blocks []string
	last := ""
	for _, p := range all {
		hint := p.Hint
		switch {
		case hint == "" && !r.options.Whole:
			hint = "fix the cause, then run the same command again"
		case hint == last && width(hint) > 60:
			hint = "as above"
		}
		blocks, last = append(blocks, r.explanation(p, hint)), p.Hint
	}
	return strings.Join(blocks, "\n")
}

func (r *Reporter) explanation(p *reporttext.Problem, hint string) string {
	var b strings.Builder
	field := func(name string, texts ...string) {
		style := r.styles.plain
		switch name {
		case "cause":
			style = r.styles.strong
		case "hint":
			style = r.styles.wait
		}
		head := pad("  "+name+":", len(hanging))
		for _, text := range texts {
			if text != "" {
				b.WriteString(r.paragraph(head, hanging, style, reporttext.Line(text)))
				head = hanging
			}
		}
	}
	head := r.styles.of(p.Result).Render(string(p.Result)) + pad("", len(hanging)-len(p.Result))
	b.WriteString(r.paragraph(head, hanging, r.styles.strong, reporttext.Hosts(p.Hosts)))
	field("cause", reporttext.Lines(p.Cause)...)
	b.WriteString(r.output(hanging, p.Output))
	field("found", p.Found)
	for _, s := range p.Sites {
		for _, f := range p.Fields(s, r.options.Verbose) {
			b.WriteString(r.field(pad("  "+f.Name+":", len(hanging)), r.styles.plain, f))
		}
		if details := r.details(s.Event); details != "" {
			b.WriteString("  diff:\n" + details)
		}
	}
	field("hint", reporttext.Lines(hint)...)
	return b.String()
}
