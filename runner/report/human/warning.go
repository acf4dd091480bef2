package human

import (
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// warn returns the lines of a warning, unless it was already printed: one reporter may
// see several runs. Unless the output is verbose, only the first place that causes it is shown.
func (r *Reporter) warn(e report.Event) string {
	switch isNew, first := r.warnings.Add(e.Warning); {
	case !isNew:
		return ""
	case !first && !r.options.Verbose:
		r.repeats++
		return ""
	}
	text := e.Warning
	if e.WarningName != "" {
		text, r.acceptable = warning.Name(e.WarningName).Label(text), true
	}
	const label = "warning: "
	return r.paragraph(r.styles.change.Render(label), pad("", len(label)), r.styles.plain, reporttext.Line(text))
}

// repeatedWarnings says how many places were left out.
func (r *Reporter) repeatedWarnings() string {
	if r.repeats == 0 {
		return ""
	}
	text := "The warnings also apply to " + reporttext.Plural(r.repeats, "more place") + "; -v shows all."
	r.repeats = 0
	return r.paragraph("", "", r.styles.quiet, text)
}

// howToAccept explains the names after the warnings, if there were any.
func (r *Reporter) howToAccept() string {
	if !r.acceptable {
		return ""
	}
	r.acceptable = false
	return r.paragraph("", "", r.styles.quiet, "To accept a warning, add its [name] to "+warning.Variable+" in all.vars.")
}
