// Package edit changes texts as Ansible's editing modules do. Patterns are Python's.
package edit

import (
	"slices"
	"strings"
)

// An Editor is a pure function from a text to a text. String names what it manages.
type Editor interface {
	Edit(old string) (Result, error)
	String() string
}

// Result is an edited text.
type Result struct {
	Text    string
	Msg     string // what was done, in Ansible's words
	Count   int    // of the lines that were removed
	Creates bool   // a missing file is created although the text is empty
}

// Optional is an argument for which empty text differs from none.
type Optional struct {
	Text  string
	Given bool
}

// linesOf splits a text after each newline.
func linesOf(text string) []string {
	return slices.AppendSeq(make([]string, 0, strings.Count(text, "\n")+2), strings.Lines(text))
}

func join(lines []string) string { return strings.Join(lines, "") }

func terminated(line string) string { return strings.TrimSuffix(line, "\n") + "\n" }
