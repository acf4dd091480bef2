package syntax

import "strings"

// endOfLine stands for the closing delimiter of a line statement.
const endOfLine = "the end of the line"

// linePrefix returns the prefix of the line statement or the line comment that starts at an
// offset of the rest, or "", and its length together with the blanks before it.
func (l *lexer) linePrefix(at int) (prefix string, length int) {
	if l.LineStatement == "" && l.LineComment == "" {
		return "", 0
	}
	before, rest := byte('\n'), l.rest()[at:]
	if l.at+at > 0 {
		before = l.source[l.at+at-1]
	}
	if before == ' ' || before == '\t' {
		return "", 0
	}
	text := strings.TrimLeft(rest, " \t")
	if before == '\n' && strings.HasPrefix(text, l.LineStatement) {
		prefix = l.LineStatement
	}
	if len(l.LineComment) > len(prefix) && strings.HasPrefix(text, l.LineComment) {
		prefix = l.LineComment
	}
	return prefix, len(rest) - len(text) + len(prefix)
}

// lineTag consumes a line statement, or a line comment without its line break.
func (l *lexer) lineTag(prefix string, length int) {
	if prefix == l.LineComment {
		comment, _, _ := strings.Cut(l.rest(), "\n")
		l.skip(len(comment))
		return
	}
	l.emit(statementToken, length, nil)
	l.tag(statementToken, endOfLine)
}

// endLine closes a line statement if the rest of its line is blank. As in Jinja2, the blank
// lines after it go too.
func (l *lexer) endLine() bool {
	rest := l.rest()
	blanks := len(rest) - len(trimLeft(rest))
	if blanks < len(rest) {
		blanks = strings.LastIndexByte(rest[:blanks], '\n') + 1
		if blanks == 0 {
			return false
		}
	}
	l.emit(closeToken, blanks, nil)
	return true
}
