package human

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// recap returns the totals of a run.
func (r *Reporter) recap(s *report.Summary) string {
	if s == nil || len(s.Hosts) == 0 {
		return ""
	}
	totals := r.totals(s)
	column := 0
	for _, t := range totals {
		column = max(column, min(width(t.hosts), widestHosts))
	}
	var b strings.Builder
	for _, t := range totals {
		line := strings.TrimSuffix(r.paragraph("", "", r.worst(t.counts), t.hosts), "\n") + pad("", column-width(t.hosts))
		for _, cell := range r.cells(t.counts, s.Check) {
			if 2+ansi.StringWidth(cell) > room(r.columns(), line) {
				b.WriteString(line + "\n")
				line = "  "
			}
			line += "  " + cell
		}
		b.WriteString(line + "\n")
	}
	return b.String()
}

// total is a line of the recap: a host, or a range of hosts that each have the counts.
type total struct {
	hosts  string
	counts report.Counts
}

// totals puts hosts with a failure last, where they stay on the screen.
func (r *Reporter) totals(s *report.Summary) (all []total) {
	same := map[report.Counts][]string{}
	for host, c := range s.Hosts {
		if r.options.Verbose {
			all = append(all, total{reporttext.Line(host), c})
			continue
		}
		c.Trips = 0
		c.Provisional, c.Accepted = 0, 0 // only the verdict counts those
		same[c] = append(same[c], host)
	}
	for c, hosts := range same {
		for _, name := range reporttext.Ranges(hosts) {
			all = append(all, total{name, c})
		}
	}
	slices.SortFunc(all, func(a, b total) int {
		return cmp.Or(number(failed(a.counts))-number(failed(b.counts)), cmp.Compare(a.hosts, b.hosts))
	})
	return all
}

// cells returns the counts that are not zero. A host with nothing to do says so with
// changed=0, or planned=0 in check mode.
func (r *Reporter) cells(c report.Counts, check bool) (cells []string) {
	add := func(result report.Result, n int, always bool) {
		if n > 0 {
			cells = append(cells, r.styles.of(result).Render(fmt.Sprintf("%s=%d", result, n)))
		} else if always {
			cells = append(cells, r.styles.quiet.Render(string(result)+"=0"))
		}
	}
	inSync := c == report.Counts{OK: c.OK, Trips: c.Trips, Unchecked: c.Unchecked, Harmless: c.Harmless, Inapplicable: c.Inapplicable, Provisional: c.Provisional, Accepted: c.Accepted}
	add(report.OK, c.OK, false)
	add(report.Changed, c.Changed, inSync && !check)
	add(report.Planned, c.Planned, inSync && check)
	add(report.Waiting, c.Waiting, false)
	add(report.Unreachable, number(c.Unreachable && !c.Locked && !c.BecomeFailed), false)
	add(reporttext.Locked, number(c.Locked), false)
	add(report.Rescued, c.Rescued, false)
	add(report.Failed, max(c.Failed, number(c.BecomeFailed)), false)
	add(report.Skipped, c.Skipped+c.Inapplicable, false)
	if r.options.Verbose {
		cells = append(cells, r.styles.quiet.Render(fmt.Sprintf("trips=%d", c.Trips)))
	}
	return cells
}

// worst returns the style of a host's worst result.
func (r *Reporter) worst(c report.Counts) lipgloss.Style {
	switch {
	case failed(c):
		return r.styles.bad
	case c.Changed+c.Planned+c.Waiting+c.Rescued > 0:
		return r.styles.change
	case c.Skipped > 0:
		return r.styles.plain
	default:
		return r.styles.good
	}
}

func failed(c report.Counts) bool { return c.Failed > 0 || c.Unreachable }

func number(b bool) int {
	if b {
		return 1
	}
	return 0
}
