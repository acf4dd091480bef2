package human

import (
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// screen prints a permanent log above a live area that is redrawn.
type screen struct {
	w       io.Writer
	columns int      // of the terminal; 0 if unknown
	drawn   []string // the live area as last drawn
	err     error    // the first write error
}

// print appends text to the log and replaces the live area with frame, in a single
// write to avoid flicker. A write error is only recorded, because it must not stop the run.
func (s *screen) print(text string, frame []string) {
	if text == "" && slices.Equal(frame, s.drawn) {
		return
	}
	var b strings.Builder
	if n := s.rows(); n > 0 { // line by line, because tmux copies a screen erased from the top into its history
		b.WriteString("\r" + strings.Repeat("\x1b[1A\x1b[2K", n))
	}
	b.WriteString(text)
	for _, line := range frame {
		b.WriteString(line)
		b.WriteByte('\n')
	}
	s.drawn = frame
	if _, err := io.WriteString(s.w, b.String()); s.err == nil {
		s.err = err
	}
}

// rows returns the height of the live area. Most terminals rewrap its lines when the
// window gets narrower.
func (s *screen) rows() (n int) {
	for _, line := range s.drawn {
		n++
		if s.columns > 0 {
			n += max(0, ansi.StringWidth(line)-1) / s.columns
		}
	}
	return n
}
