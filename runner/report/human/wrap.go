package human

import (
	"math"
	"strings"
	"unicode/utf8"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/hrun-dev/hrun/internal/reporttext"
)

// The details of a task start at indent. Text that continues a line may come from a
// host, so it starts at hanging, where hrun never starts a line of its own.
const (
	indent  = "           "
	hanging = indent + "  "
)

// Wrap cleans a message like [Clean] and breaks its lines to fit that many columns;
// 0 means no limit. Every line but the first is indented, so that text quoted from a
// host cannot pass for a new message.
func Wrap(message string, columns int) string {
	var all []string
	for i, line := range reporttext.Lines(message) {
		text := strings.TrimLeft(line, " \t")
		margin := line[:len(line)-len(text)]
		if i > 0 && margin == "" {
			margin = "    "
		}
		if columns > 0 {
			text, margin = expandTabs(text), pad("", min(len(expandTabs(margin)), columns/2))
		}
		pieces := wrap(text, room(columns, margin), room(columns, margin+"    "))
		all = append(all, margin+strings.Join(pieces, "\n"+margin+"    "))
	}
	return strings.Join(all, "\n")
}

// columns returns the width of the terminal, or 0 if there is none.
func (r *Reporter) columns() (n int) {
	if r.options.Size != nil {
		n, _ = r.options.Size()
	}
	return n
}

// room returns how many columns are left after head, which may be styled.
func room(columns int, head string) int {
	if columns <= 0 {
		return math.MaxInt
	}
	return max(columns-width(ansi.Strip(head)), 2)
}

// paragraph returns head and text in lines that fit. Later lines start with margin.
func (r *Reporter) paragraph(head, margin string, style lipgloss.Style, text string) string {
	var b strings.Builder
	columns := r.columns()
	for _, line := range wrap(text, room(columns, head), room(columns, margin)) {
		b.WriteString(head + style.Render(line) + "\n")
		head = margin
	}
	return b.String()
}

// labeled returns a detail of a task, such as a hint.
func (r *Reporter) labeled(label string, style lipgloss.Style, text string) string {
	return r.paragraph(indent+style.Render(label), indent+pad("", len(label)), style, reporttext.Line(text))
}

// field returns the lines of a field one below the other, the first after head.
func (r *Reporter) field(head string, style lipgloss.Style, f reporttext.Field) string {
	var b strings.Builder
	margin := pad("", len(head))
	for _, line := range f.Lines {
		if f.Quoted {
			b.WriteString(head + strings.TrimPrefix(r.quoted(margin, style, line), margin))
		} else {
			b.WriteString(r.paragraph(head, margin, style, reporttext.Line(line)))
		}
		head = margin
	}
	return b.String()
}

// remark returns a detail that says what was left out.
func (r *Reporter) remark(text string) string {
	return r.paragraph(indent, hanging, r.styles.quiet, "("+reporttext.Line(text)+")")
}

// quoted returns a line from a host behind a bar, with its spacing intact. If the
// terminal broke a long line, the rest would have no bar; so it continues behind a colon.
func (r *Reporter) quoted(margin string, style lipgloss.Style, line string) string {
	columns := r.columns()
	if columns > 0 {
		line = expandTabs(line)
	}
	var b strings.Builder
	for bar := "|"; bar == "|" || line != ""; bar = ":" {
		n := fitting(line, room(columns, margin+"| "))
		b.WriteString(margin + r.styles.quiet.Render(bar) + " " + style.Render(line[:n]) + "\n")
		line = line[n:]
	}
	return b.String()
}

// wrap breaks text into a line of at most first columns, and further lines of at most
// rest. It breaks at a space if it can, or else after a slash or comma.
func wrap(text string, first, rest int) (all []string) {
	for columns := first; ; columns = rest {
		n := fitting(text, columns)
		if n == len(text) {
			return append(all, text)
		}
		if i := strings.LastIndexByte(text[:n+1], ' '); i > 0 {
			n = i
		} else if i := strings.LastIndexAny(text[:n], "/,"); i > 0 {
			n = i + 1
		}
		all = append(all, strings.TrimRight(text[:n], " "))
		text = strings.TrimLeft(text[n:], " ")
		if text == "" {
			return all
		}
	}
}

// fitting returns how many bytes of s fit into the columns: at least one character.
func fitting(s string, columns int) int {
	for i, c := range s {
		columns -= runeWidth(c)
		if columns < 0 && i > 0 {
			return i
		}
	}
	return len(s)
}

// width returns the most columns that unstyled text can take. Terminals disagree on
// which emoji they join, so it assumes that they join none.
func width(s string) (n int) {
	for _, c := range s {
		n += runeWidth(c)
	}
	return n
}

func runeWidth(c rune) int {
	if c < utf8.RuneSelf {
		return 1
	}
	return max(1, ansi.StringWidth(string(c)))
}

func expandTabs(s string) string {
	cells := strings.Split(s, "\t")
	for i, cell := range cells[:len(cells)-1] {
		cells[i] = pad(cell, width(cell)/8*8+8)
	}
	return strings.Join(cells, "")
}

func pad(s string, columns int) string {
	return s + strings.Repeat(" ", max(0, columns-width(s)))
}
