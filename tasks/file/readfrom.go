package file

import (
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
)

// Equal compares the exported fields. Unlike ==, it ignores where the text was read from.
func (s Source) Equal(other Source) bool {
	s.readFrom = other.readFrom
	return s == other
}

// Format implements [fmt.Formatter]. It prints a struct of the exported fields.
func (s Source) Format(f fmt.State, verb rune) {
	type Source struct { // %#v prints this name
		Text string
		File tasks.Upload
	}
	_, _ = fmt.Fprintf(f, fmt.FormatString(f, verb), Source{s.Text, s.File}) // f is a buffer
}
