package human

import (
	"strings"

	"charm.land/lipgloss/v2"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// diff returns a difference in full, unless the task's line already has all of it.
func (r *Reporter) diff(e report.Event, s report.Step) string {
	lines := reporttext.Diff(e, s)
	if len(lines) == 0 {
		return ""
	} else if len(lines) == 1 {
		return r.quoted(indent, r.styles.plain, lines[0])
	}
	if host := r.shownFor(e, lines...); host != "" {
		return r.remark(reporttext.Line(s.Field) + ": same diff as for " + host)
	}
	var b strings.Builder
	for i, line := range lines {
		b.WriteString(r.quoted(indent, r.diffStyle(i, line), line))
	}
	return b.String()
}

func (r *Reporter) diffStyle(i int, line string) lipgloss.Style {
	switch {
	case i < reporttext.DiffHeader:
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
