// Package syntax parses Jinja2 templates into trees.
package syntax

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
)

const (
	maxNesting = 200
	maxTokens  = 1_000_000
)

// ErrRange is the error for a number that is too large for its use.
var ErrRange = errors.New("a number is too large")

// Options say how a template is written. The zero value has the defaults of Ansible's
// template module.
type Options struct {
	// LiteralBackslashes turns off the escapes in strings inside {{ }}.
	LiteralBackslashes bool

	// NoHeader takes a #jinja2: line as text, as Ansible does in included templates.
	NoHeader bool

	KeepBlockNewlines   bool   // the opposite of trim_blocks
	LstripBlocks        bool   // lstrip_blocks
	KeepTrailingNewline bool   // keep_trailing_newline
	Newline             string // newline_sequence

	BlockStart, BlockEnd, VariableStart, VariableEnd, CommentStart, CommentEnd string

	LineStatement, LineComment string // the prefixes; empty for none
}

func (o Options) withDefaults() Options {
	o.Newline = cmp.Or(o.Newline, "\n")
	o.BlockStart, o.BlockEnd = cmp.Or(o.BlockStart, "{%"), cmp.Or(o.BlockEnd, "%}")
	o.VariableStart, o.VariableEnd = cmp.Or(o.VariableStart, "{{"), cmp.Or(o.VariableEnd, "}}")
	o.CommentStart, o.CommentEnd = cmp.Or(o.CommentStart, "{#"), cmp.Or(o.CommentEnd, "#}")
	return o
}

// Error is a fault in the source.
type Error struct {
	Pos
	Err error

	// Malformed is true if the source breaks the grammar, and so may not be meant as a
	// template at all.
	Malformed bool
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

func malformed(at Pos, format string, args ...any) *Error {
	return &Error{at, fmt.Errorf(format, args...), true}
}

func refused(at Pos, format string, args ...any) *Error {
	return &Error{at, fmt.Errorf(format, args...), false}
}

// lacking is like refused for what Jinja accepts.
func lacking(at Pos, format string, args ...any) *Error {
	return &Error{at, unmet.Errorf(format, args...), false}
}

// catch ends the panic with which the lexer and the parser give up.
func catch(err *error) {
	switch r := recover().(type) {
	case nil:
	case *Error:
		*err = r
	default:
		panic(r)
	}
}

// Parse parses a template, which may start with a #jinja2: header. The error is an [*Error].
func Parse(source string, o Options) (_ *Tree, err error) {
	defer catch(&err)
	source, line := readHeader(source, &o)
	o = o.withDefaults()
	switch {
	case strings.HasPrefix(source, "\xff\xfe"), strings.HasPrefix(source, "\xfe\xff"): // no delimiter would match
		return nil, refused(Pos{1, 1}, "the template is in UTF-16; save it as UTF-8")
	case o.Newline != "\n" && o.Newline != "\r\n" && o.Newline != "\r":
		return nil, refused(Pos{1, 1}, `newline_sequence must be \n, \r or \r\n`)
	case o.BlockStart == o.VariableStart, o.BlockStart == o.CommentStart, o.VariableStart == o.CommentStart:
		return nil, refused(Pos{1, 1}, "statements, expressions and comments need different opening delimiters")
	}
	l := newLexer(source, o, line)
	l.template()
	p := newParser(l)
	p.tree.TrailingNewlines = len(source) - len(strings.TrimRight(source, "\n"))
	p.tree.Body = p.body(token{})
	return p.tree, nil
}

// ParseExpression parses an expression without delimiters. The body of its tree is one
// [Output]. The error is an [*Error].
func ParseExpression(source string) (_ *Tree, err error) {
	defer catch(&err)
	l := newLexer(source, Options{}.withDefaults(), 1)
	l.tag(endToken, "")
	p := newParser(l)
	p.tree.Body = []Statement{&Output{Pos: p.peek().Pos, Value: p.tuple(p.expression)}}
	if p.peek().kind != endToken {
		panic(p.unexpected("the end"))
	}
	return p.tree, nil
}

// IsSpace is Python's str.isspace.
func IsSpace(c rune) bool { return unicode.IsSpace(c) || c >= 0x1c && c <= 0x1f }
