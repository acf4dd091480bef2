package report

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// longest is the maximum length of a line in a message, in characters.
const longest = 1000

// Excerpt truncates lines longer than 1,000 characters. A message may quote a program's
// output, which can be of any size.
func Excerpt(message string) string {
	if len(message) <= longest {
		return message
	}
	lines := strings.Split(message, "\n")
	for i, line := range lines {
		if more := utf8.RuneCountInString(line) - longest; more > 0 {
			lines[i] = string([]rune(line[:min(len(line), 4*longest)])[:longest-100]) + fmt.Sprintf("… (%d more characters)", more+100)
		}
	}
	return strings.Join(lines, "\n")
}
