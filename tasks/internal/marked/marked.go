// Package marked lets a probe print an extra file first, by prefixing each line
// with a mark that ends in a space.
package marked

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Print returns a command that prints file, a shell word, with mark before each
// line.
func Print(mark string, file sh.Script) sh.Script {
	return `awk '{ print "` + sh.Script(mark) + `" $0 }' ` + file
}

// Cut returns the text that was printed with the mark, and the rest.
func Cut(got, mark string) (text, rest string) {
	var b strings.Builder
	for strings.HasPrefix(got, mark) {
		line, after, _ := strings.Cut(got, "\n")
		b.WriteString(strings.TrimPrefix(line, mark) + "\n")
		got = after
	}
	return b.String(), got
}
