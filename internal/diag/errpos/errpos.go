// Package errpos attaches a position to an error, for package sourceline. The error's text stays the same.
package errpos

import "errors"

// marked is an error with its position. Without a file, the line is that within a value.
type marked struct {
	error
	file string
	line int
}

func (m marked) Unwrap() error { return m.error }

// At marks an error as being about a line of a file.
func At(file string, line int, err error) error { return marked{err, file, line} }

// Within marks an error as being about a line of a YAML value, which a caller marks with [At]. Line 0
// stands for the value as a whole.
func Within(line int, err error) error { return marked{err, "", line} }

// Position returns the innermost mark of [At], and the line within the value that starts there. The
// file is empty if there is no mark.
func Position(err error) (file string, line, within int) {
	for m, ok := errors.AsType[marked](err); ok; m, ok = errors.AsType[marked](m.error) {
		if m.file != "" {
			file, line, within = m.file, m.line, 1
		} else {
			within = m.line
		}
	}
	return file, line, within
}
