// Package yamlerror turns YAML parser errors into readable messages with line numbers.
package yamlerror

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Explain returns the 1-based line of a YAML error, or 0 if it has none, and a message.
// The message quotes nothing from the file except an anchor's name; see [Anchor].
func Explain(err error, file []byte) (line int, message string) {
	var found *yaml.LoadError
	if !errors.As(err, &found) {
		return 0, err.Error()
	}
	lines := bytes.Split(bytes.TrimSuffix(file, []byte("\n")), []byte("\n"))
	line = min(max(1, found.Mark.Line), len(lines))
	if name, missing := Anchor(err); missing {
		return line, "undefined anchor &" + name
	}
	if bytes.HasPrefix(lines[line-1], []byte("```")) {
		return line, "remove the Markdown code fence"
	}
	for i := max(1, line-1); i <= line; i++ { // the library may give up a line later
		if bytes.Contains(lines[i-1], []byte(":\u00a0")) {
			return i, "a no-break space follows the colon; replace it with an ordinary space"
		}
	}
	if bytes.Contains(lines[line-1], []byte(": {{")) {
		return line, "a value that begins with {{ needs quotes"
	}
	line, message = mistakeOf(found, line)
	if bracket, opened := unclosedBracket(found, lines[:line-1]); bracket != "" {
		message += fmt.Sprintf("; or the %s in line %d is not closed", bracket, opened)
	}
	return line, message
}

func mistakeOf(found *yaml.LoadError, gaveUpAt int) (line int, message string) {
	for _, m := range mistakes {
		if strings.Contains(found.Message, m.found) && strings.Contains(found.ContextMsg, m.within) {
			if m.atStart {
				return max(1, found.ContextMark.Line), m.means
			}
			return gaveUpAt, m.means
		}
	}
	return gaveUpAt, found.Message
}

// unclosedBracket returns a { or [ that is still open after the lines before an error, or "". The library
// reads on past a missing bracket, and its error may then be about something else.
func unclosedBracket(found *yaml.LoadError, before [][]byte) (bracket string, line int) {
	brackets := map[string]string{"while parsing a flow mapping": "{", "while parsing a flow sequence": "["}
	if brackets[found.ContextMsg] == "" {
		err := yaml.Load(bytes.Join(before, []byte("\n")), new(yaml.Node))
		if !errors.As(err, &found) {
			return "", 0
		}
	}
	if found.ContextMark.Line > len(before) {
		return "", 0
	}
	return brackets[found.ContextMsg], found.ContextMark.Line
}

// Anchor reports whether err is about an undefined anchor, and returns its name.
func Anchor(err error) (name string, missing bool) {
	var found *yaml.LoadError
	if !errors.As(err, &found) {
		return "", false
	}
	name, missing = strings.CutPrefix(found.Message, "unknown anchor '")
	return strings.TrimSuffix(name, "' referenced"), missing
}

const indented = "(check the indentation of this line and those above it"

// mistakes maps the library's messages to ours.
var mistakes = []struct {
	found, within string // in the library's message
	atStart       bool   // the mistake is where the construct begins, not where the library gave up
	means         string
}{
	{"mapping values are not allowed", "", false, "a key is not allowed here " + indented + `; the previous key may be missing its colon; a value that contains ": " needs quotes)`},
	{"did not find expected key", "", false, "a key is missing here " + indented + "; nothing can follow a closing quote or bracket)"},
	{"expected '-' indicator", "", false, `expected a list item that starts with "- " ` + indented + ")"},
	{"could not find expected ':'", "", true, "missing colon after the key"},
	{"block sequence entries are not allowed", "", false, `a list must start on its own line, not after "key: "`},
	{"unexpected end of stream", "quoted scalar", true, "the quote that opens here is not closed"},
	{"document indicator", "quoted scalar", true, "the quote that opens here is not closed"},
	{"expected ',' or '}'", "", false, "a comma or } is missing here"},
	{"expected ',' or ']'", "", false, "a comma or ] is missing here"},
	{"tab character", "", false, "unexpected tab (indent YAML with spaces)"},
	{"cannot start any token", "", false, "invalid start of a value (indent YAML with spaces, not tabs; text that begins with @, ` or % needs quotes)"},
	{"alphabetic or numeric character", "alias", false, "text that begins with * needs quotes"},
	{"alphabetic or numeric character", "anchor", false, "text that begins with & needs quotes"},
	{"unknown escape character", "", false, `unknown escape sequence (write a backslash as \\ in double quotes, or use single quotes)`},
	{"into map", "", false, "a mapping of keys to values is expected here"},
	{"comment or line break", "block scalar", false, "text that begins with | or > needs quotes, or must start on the next line"},
}
