package human

import (
	"slices"
	"strings"
)

// warn returns the lines of a warning, unless it was already printed: one reporter may
// see several runs.
func (r *Reporter) warn(warning string) string {
	if slices.Contains(r.warnings, warning) {
		return ""
	}
	r.warnings = append(r.warnings, warning)
	return r.warning(warning)
}

// warnAgain repeats all warnings below the recap, since they have scrolled away by then.
func (r *Reporter) warnAgain() string {
	var b strings.Builder
	for _, w := range r.warnings {
		b.WriteString(r.warning(w))
	}
	if b.Len() == 0 {
		return ""
	}
	return "\n" + b.String()
}

func (r *Reporter) warning(warning string) string {
	const label = "warning: "
	return r.paragraph(r.styles.change.Render(label), pad("", len(label)), r.styles.strong, cleanLine(warning))
}
