package file

import (
	"fmt"
	"io/fs"

	"github.com/hrun-dev/hrun/internal/localfile"
	"github.com/hrun-dev/hrun/tasks"
)

// readFrom has the local path that a value was read from.
type readFrom = localfile.Hook

// Equal compares the exported fields. Unlike ==, it ignores where the text was read from.
func (s Source) Equal(other Source) bool {
	s.readFrom = other.readFrom
	return s == other
}

// Equal compares the exported fields. Unlike ==, it ignores where the entry was read from.
func (e Entry) Equal(other Entry) bool {
	e.readFrom = other.readFrom
	return e == other
}

// Format implements [fmt.Formatter]. It prints a struct of the exported fields.
func (s Source) Format(f fmt.State, verb rune) {
	type Source struct { // %#v prints this name
		Text string
		File tasks.Upload
	}
	_, _ = fmt.Fprintf(f, fmt.FormatString(f, verb), Source{s.Text, s.File}) // f is a buffer
}

// Format implements [fmt.Formatter]. It prints a struct of the exported fields.
func (e Entry) Format(f fmt.State, verb rune) {
	type Entry struct { // %#v prints this name
		Name         string
		Mode         fs.FileMode
		Body, Target string
	}
	_, _ = fmt.Fprintf(f, fmt.FormatString(f, verb), Entry{e.Name, e.Mode, e.Body, e.Target}) // f is a buffer
}
