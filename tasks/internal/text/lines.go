// Package text holds what the tasks that edit text files share, so that all of
// them read a file as people save it: with a byte-order mark, CRLF line
// endings, no final newline, tabs between fields, or trailing comments.
package text

import "strings"

// BOM is the byte-order mark of UTF-8.
const BOM = "\ufeff"

// KeepBOM applies rewrite to the text after the byte-order mark, if there is
// one, and leaves the mark at the start.
func KeepBOM(old string, rewrite func(string) (string, error)) (string, error) {
	rest, marked := strings.CutPrefix(old, BOM)
	edited, err := rewrite(rest)
	if marked {
		edited = BOM + edited
	}
	return edited, err
}

// DropBOM is like [KeepBOM], for files whose readers take the mark for part of
// the first line, and so ignore that line. It drops the mark if the edit
// concerns that line. Otherwise the mark stays, because dropping it would put
// somebody else's line into effect.
func DropBOM(old string, rewrite func(string) string) string {
	rest, marked := strings.CutPrefix(old, BOM)
	edited := rewrite(rest)
	if marked && rewrite(old) == BOM+edited {
		return BOM + edited
	}
	return edited
}

// ending returns the line ending of the last complete line, or "\n".
func ending(text string) string {
	if i := strings.LastIndexByte(text, '\n'); i > 0 && text[i-1] == '\r' {
		return "\r\n"
	}
	return "\n"
}

// Like returns line, which has no ending, with the ending of the line that it
// replaces.
func Like(old, line string) string { return line + ending(old) }

// Append adds line, which has no ending, to a text that may lack its last one.
func Append(text, line string) string {
	end := ending(text)
	if text != "" && !strings.HasSuffix(text, "\n") {
		text = strings.TrimSuffix(text, "\r") + end
	}
	return text + line + end
}

// Finish ends the last line of a text, unless the text is unchanged: a missing
// newline alone is not a reason to replace a file.
func Finish(old, edited string) string {
	if edited == old || edited == "" || strings.HasSuffix(edited, "\n") {
		return edited
	}
	return strings.TrimSuffix(edited, "\r") + ending(edited)
}
