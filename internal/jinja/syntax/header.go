package syntax

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyliteral"
)

const byteOrderMark = "\ufeff"

// readHeader applies a first line such as "#jinja2: lstrip_blocks: True". It returns the
// rest of the source, and the line on which that starts.
func readHeader(source string, o *Options) (body string, line int) {
	text := strings.TrimPrefix(source, byteOrderMark)
	header, ok := strings.CutPrefix(text, "#jinja2:")
	if !ok || o.NoHeader {
		return source, 1
	}
	at := Pos{1, 1}
	if header, body, ok = strings.Cut(header, "\n"); !ok {
		panic(refused(at, "the #jinja2: header must end with a newline"))
	}
	texts := map[string]*string{
		"block_start_string": &o.BlockStart, "block_end_string": &o.BlockEnd,
		"variable_start_string": &o.VariableStart, "variable_end_string": &o.VariableEnd,
		"comment_start_string": &o.CommentStart, "comment_end_string": &o.CommentEnd,
		"newline_sequence": &o.Newline, "line_statement_prefix": &o.LineStatement, "line_comment_prefix": &o.LineComment,
	}
	trim := !o.KeepBlockNewlines
	flags := map[string]*bool{"trim_blocks": &trim, "lstrip_blocks": &o.LstripBlocks, "keep_trailing_newline": &o.KeepTrailingNewline}
	for setting := range strings.SplitSeq(header, ",") {
		key, written, _ := strings.Cut(setting, ":")
		key = strings.TrimSpace(key)
		switch value, _, err := pyliteral.Parse(strings.TrimSpace(written), true); {
		case strings.TrimSpace(setting) == "":
		case texts[key] == nil && flags[key] == nil:
			panic(lacking(at, "the #jinja2: header does not support the setting %q", key))
		case texts[key] != nil && (err != nil || value.Kind != pyliteral.String):
			panic(refused(at, "%s in the #jinja2: header must be text in quotes", key))
		case texts[key] != nil:
			*texts[key] = value.Text
		case err == nil && value.Kind == pyliteral.Bool:
			*flags[key] = value.Text == "true"
		case err == nil && value.Kind == pyliteral.String: // even "False" is true in Python
			*flags[key] = value.Text != ""
		default:
			panic(refused(at, "%s in the #jinja2: header must be True or False", key))
		}
	}
	o.KeepBlockNewlines = !trim
	return source[:len(source)-len(text)] + body, 2
}
