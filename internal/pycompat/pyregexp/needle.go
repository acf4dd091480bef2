package pyregexp

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// leading matches the usual start of a pattern for a setting, such as ^#?\s*, and the plain text after it.
var leading = lazyregexp.New(`^\^?(?:\\s[*+?]|[#; ][*?])*([\w =:,/@#;-]*)(.?)`)

// needle returns a text that every match contains; it may be empty. Looking for it is far cheaper
// than a search, which matters to a module that tries a pattern on each line of a file.
func needle(pattern string, flags Flags) string {
	if flags&(IgnoreCase|Verbose) != 0 || strings.Contains(pattern, "|") {
		return ""
	}
	m := leading().FindStringSubmatch(pattern)
	text, next := m[1], m[2]
	if text != "" && strings.ContainsAny(next, "*?{(") { // a group may be a comment, after which a repetition follows
		text = text[:len(text)-1]
	}
	return text
}
