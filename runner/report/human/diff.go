package human

import (
	"strings"

	"github.com/charmbracelet/lipgloss"

	"github.com/hrun-dev/hrun/runner/report"
)

// diff returns a difference in full, unless the task's line already has all of it: a
// unified diff for multi-line values, and "field: was -> want" for others.
func (r *Reporter) diff(e report.Event, s report.Step) string {
	if planned, _ := marker(e, s); planned != "" {
		return ""
	}
	field := cleanLine(s.Field) + ": "
	if s.Was == s.Want { // the task has masked a secret
		return r.quoted(indent, r.styles.plain, field+"only a secret differs")
	}
	diff := s.Diff()
	if diff == "" {
		if _, complete := describe(e, s); complete && !isFailure(e) {
			return ""
		}
		return r.quoted(indent, r.styles.plain, field+value(s.Was)+" -> "+value(s.Want))
	}
	if host := r.shownFor(e, diff); host != "" {
		return r.remark(field + "same diff as for " + host)
	}
	var b strings.Builder
	for i, line := range lines(diff) {
		b.WriteString(r.quoted(indent, r.diffStyle(i, line), line))
	}
	return b.String()
}

// diffHeader is the number of lines that name the two sides of a diff.
const diffHeader = 2

func (r *Reporter) diffStyle(i int, line string) lipgloss.Style {
	switch {
	case i < diffHeader:
		return r.styles.strong
	case strings.HasPrefix(line, "+"):
		return r.styles.added
	case strings.HasPrefix(line, "-"):
		return r.styles.removed
	case strings.HasPrefix(line, "@@"):
		return r.styles.hunk
	case strings.HasPrefix(line, `\`):
		return r.styles.quiet
	}
	return r.styles.plain
}

// count returns how many lines a unified diff adds and removes.
func count(diff string) (added, removed int) {
	for i, line := range strings.Split(diff, "\n") {
		switch {
		case i < diffHeader:
		case strings.HasPrefix(line, "+"):
			added++
		case strings.HasPrefix(line, "-"):
			removed++
		}
	}
	return added, removed
}
