package human

import (
	"charm.land/lipgloss/v2"

	"github.com/hrun-dev/hrun/runner/report"
)

// styles use only the terminal's own 16 colors, so they suit light and dark themes.
type styles struct {
	good, change, wait, warn, bad, quiet, strong lipgloss.Style
	plain, added, removed, hunk                  lipgloss.Style
}

func newStyles(color bool) styles {
	plain := lipgloss.NewStyle().TabWidth(lipgloss.NoTabConversion)
	if !color {
		return styles{plain, plain, plain, plain, plain, plain, plain, plain, plain, plain, plain}
	}
	paint := func(color string) lipgloss.Style { return plain.Foreground(lipgloss.Color(color)) }
	return styles{
		good: paint("2"), change: paint("3"), wait: paint("6"), warn: paint("3").Bold(true), bad: paint("1").Bold(true),
		plain: plain, quiet: plain.Faint(true), strong: plain.Bold(true),
		added: paint("2"), removed: paint("1"), hunk: paint("6"),
	}
}

// of returns the style of a result.
func (s styles) of(r report.Result) lipgloss.Style {
	switch r {
	case report.OK:
		return s.good
	case report.Planned, report.Changed:
		return s.change
	case report.Waiting:
		return s.wait
	case report.Rescued:
		return s.warn
	case report.Skipped:
		return s.quiet
	default:
		return s.bad
	}
}
