// Package newfile words the summary of a step that creates a file or a directory, so that
// recipes and playbooks show the same.
package newfile

import (
	"fmt"
	"strings"
)

// Summary returns the planned and the done form. Shown is the content as the diff has it;
// its lines are counted. Attributes are words such as "mode 644, owner root".
func Summary(shown, attributes string) (planned, done string) {
	switch n := strings.Count(strings.TrimSuffix(shown, "\n"), "\n") + 1; {
	case n > 1:
		attributes = fmt.Sprintf("%d lines, %s", n, attributes)
	case strings.HasSuffix(shown, "\n"):
		attributes = "1 line, " + attributes
	}
	return "would create (" + attributes + ")", "created (" + attributes + ")"
}

// Named adds the file's name to a text from [Summary], for a task that has many files. It
// returns "" for any other text.
func Named(summary, name string) string {
	verb, details, _ := strings.Cut(summary, " (")
	if details == "" || verb != "would create" && verb != "created" {
		return ""
	}
	return verb + " " + name + " (" + details
}
