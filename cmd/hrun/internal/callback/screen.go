package callback

import (
	"cmp"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/runner/report/human"
)

// color is the parameters of a terminal's SGR sequence.
type color string

const (
	plain     color = ""
	red       color = "0;31"
	green     color = "0;32"
	yellow    color = "0;33"
	blue      color = "0;34"
	purple    color = "1;35"
	cyan      color = "0;36"
	gray      color = "1;30"
	brightRed color = "1;31"
)

// screen writes lines, and keeps the first error.
type screen struct {
	Options
	err error
}

// paint makes a text safe for a terminal, and colors each of its lines.
func (s *screen) paint(c color, text string) string {
	text = human.Clean(text)
	if !s.Color || c == plain {
		return text
	}
	on, off := "\x1b["+string(c)+"m", "\x1b[0m"
	return on + strings.ReplaceAll(text, "\n", off+"\n"+on) + off
}

func (s *screen) write(to io.Writer, line string) {
	_, err := io.WriteString(to, line+"\n")
	s.err = cmp.Or(s.err, err)
}

// pass writes a text as it is.
func (s *screen) pass(to io.Writer, text []byte) {
	_, err := to.Write(text)
	s.err = cmp.Or(s.err, err)
}

func (s *screen) print(c color, text string) { s.write(s.Stdout, s.paint(c, text)) }
func (s *screen) warn(text string)           { s.write(s.Stderr, s.paint(purple, "[WARNING]: "+text)) }

func (s *screen) banner(title string) {
	stars := max(max(s.Columns-1, 79)-utf8.RuneCountInString(title), 3)
	s.print(plain, "\n"+title+" "+strings.Repeat("*", stars))
}
