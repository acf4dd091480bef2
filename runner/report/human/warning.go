package human

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/describe"
	"github.com/hrun-dev/hrun/internal/warning"
	"github.com/hrun-dev/hrun/runner/report"
)

// warn returns the lines of a warning, unless it was already printed: one reporter may
// see several runs.
func (r *Reporter) warn(e report.Event) string {
	if slices.Contains(r.warnings, e.Warning) {
		return ""
	}
	r.warnings = append(r.warnings, e.Warning)
	text := e.Warning
	if e.WarningName != "" {
		text, r.acceptable = warning.Name(e.WarningName).Label(text), true
	}
	const label = "warning: "
	return r.paragraph(r.styles.change.Render(label), pad("", len(label)), r.styles.plain, describe.Line(text))
}

// howToAccept explains the names after the warnings, if there were any.
func (r *Reporter) howToAccept() string {
	if !r.acceptable {
		return ""
	}
	r.acceptable = false
	return r.paragraph("", "", r.styles.quiet, "To accept a warning, add its [name] to "+warning.Variable+" in all.vars.")
}
