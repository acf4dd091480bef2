package syntax

import (
	"math/big"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/pycompat/pyliteral"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

type tokenKind uint8

const (
	endToken  tokenKind = iota
	dataToken           // text outside the delimiters
	outputToken
	statementToken
	closeToken  // of an output or a statement
	nameToken   // including keywords
	valueToken  // a string or a number
	symbolToken // an operator or a bracket
)

type token struct {
	Pos
	kind   tokenKind
	offset int
	text   string
	value  any
}

var (
	floatSyntax   = lazyregexp.New(`^` + pyliteral.Digits + `(?:(?:\.` + pyliteral.Digits + `)?` + pyliteral.Exponent + `|\.` + pyliteral.Digits + `)`)
	integerSyntax = lazyregexp.New(`^(?:` + pyliteral.Integer + `)`)
	lineEnds      = strings.NewReplacer("\r\n", "\n", "\r", "\n")

	// escapedNonASCII matches an unpaired backslash before a character that Jinja2 replaces
	// with an escape of its own.
	escapedNonASCII = lazyregexp.New(`(?:^|[^\\])(?:\\\\)*\\[^\x00-\x7f]`)
)

type lexer struct {
	Options
	source string
	tokens []token

	at, line, lineStart int
}

func newLexer(source string, o Options, line int) *lexer {
	if strings.Contains(source, "\r") {
		source = lineEnds.Replace(source)
	}
	if !o.KeepTrailingNewline {
		source = strings.TrimSuffix(source, "\n")
	}
	return &lexer{Options: o, source: source, line: line}
}

func (l *lexer) rest() string { return l.source[l.at:] }
func (l *lexer) pos() Pos     { return Pos{l.line, l.at - l.lineStart + 1} }

func (l *lexer) skip(bytes int) {
	passed := l.rest()[:bytes]
	if i := strings.LastIndexByte(passed, '\n'); i >= 0 {
		l.line, l.lineStart = l.line+strings.Count(passed, "\n"), l.at+i+1
	}
	l.at += bytes
}

func trimLeft(s string) string { return strings.TrimLeftFunc(s, IsSpace) }

// skipTo consumes all but a suffix of the source.
func (l *lexer) skipTo(suffix string) { l.skip(len(l.rest()) - len(suffix)) }

// emit consumes a token.
func (l *lexer) emit(kind tokenKind, bytes int, value any) {
	if len(l.tokens) == maxTokens {
		panic(refused(l.pos(), "the template is too long"))
	}
	l.tokens = append(l.tokens, token{l.pos(), kind, l.at, l.rest()[:bytes], value})
	l.skip(bytes)
}

func (l *lexer) template() {
	for {
		at, delimiter := l.opening()
		if prefix, length := l.linePrefix(at); len(prefix) > len(delimiter) {
			l.data(at, "", false)
			l.lineTag(prefix, length)
			continue
		}
		if delimiter == "" {
			l.data(at, "", false)
			return
		}
		sign := signOf(l.rest()[at+len(delimiter):])
		l.data(at, sign, delimiter != l.VariableStart)
		switch length := len(delimiter) + len(sign); {
		case delimiter == l.CommentStart:
			l.comment(length)
		case delimiter == l.VariableStart:
			l.emit(outputToken, length, nil)
			l.tag(outputToken, l.VariableEnd)
		case !l.raw(length):
			l.emit(statementToken, length, nil)
			l.tag(statementToken, l.BlockEnd)
		}
	}
}

// opening finds the next opening delimiter, or else the end. It also stops for a line statement
// or a line comment.
func (l *lexer) opening() (at int, delimiter string) {
	rest := l.rest()
	for at := range len(rest) {
		prefix, _ := l.linePrefix(at)
		if c := rest[at]; prefix == "" && c != l.BlockStart[0] && c != l.VariableStart[0] && c != l.CommentStart[0] {
			continue
		}
		for _, d := range [...]string{l.BlockStart, l.VariableStart, l.CommentStart} {
			if len(d) > len(delimiter) && strings.HasPrefix(rest[at:], d) {
				delimiter = d
			}
		}
		if delimiter != "" || prefix != "" {
			return at, delimiter
		}
	}
	return len(rest), ""
}

// signOf returns the whitespace control that s starts with.
func signOf(s string) string {
	if s != "" && (s[0] == '-' || s[0] == '+') {
		return s[:1]
	}
	return ""
}

// data consumes the text before a tag that has that sign.
func (l *lexer) data(bytes int, sign string, block bool) {
	text := l.rest()[:bytes]
	if sign == "-" {
		text = strings.TrimRightFunc(text, IsSpace)
	} else if sign == "" && block && l.LstripBlocks {
		if last := strings.LastIndexByte(text, '\n') + 1; (last > 0 || l.at == l.lineStart) && trimLeft(text[last:]) == "" {
			text = text[:last]
		}
	}
	if text != "" {
		l.emit(dataToken, len(text), l.withNewlines(text))
	}
	l.skip(bytes - len(text))
}

func (l *lexer) withNewlines(text string) string { return strings.ReplaceAll(text, "\n", l.Newline) }

// closing returns what follows if s starts with a closing delimiter, without the
// whitespace that the delimiter removes.
func (l *lexer) closing(s, delimiter string, block bool) (rest string, ok bool) {
	if sign := signOf(s); sign == "-" || sign == "+" && block {
		if rest, ok = strings.CutPrefix(s[1:], delimiter); ok && sign == "-" {
			return trimLeft(rest), true
		} else if ok {
			return rest, true
		}
	}
	if rest, ok = strings.CutPrefix(s, delimiter); ok && block && !l.KeepBlockNewlines {
		rest = strings.TrimPrefix(rest, "\n")
	}
	return rest, ok
}

func (l *lexer) comment(opening int) {
	text := l.rest()[opening:]
	end := strings.Index(text, l.CommentEnd)
	if end < 0 {
		panic(malformed(l.pos(), "%s is missing", l.CommentEnd))
	}
	if end > 0 && signOf(text[end-1:]) != "" {
		end--
	}
	rest, _ := l.closing(text[end:], l.CommentEnd, true)
	l.skipTo(rest)
}

// raw consumes a raw block, and reports whether one is next.
func (l *lexer) raw(opening int) bool {
	start := l.pos()
	rest, ok := strings.CutPrefix(trimLeft(l.rest()[opening:]), "raw")
	if ok {
		rest, ok = l.closing(trimLeft(rest), l.BlockEnd, false)
	}
	if !ok {
		return false
	}
	l.skipTo(rest)
	for at := 0; ; at++ {
		next := strings.Index(rest[at:], l.BlockStart)
		if next < 0 {
			panic(malformed(start, "{%% endraw %%} is missing"))
		}
		at += next
		tag := rest[at+len(l.BlockStart):]
		sign := signOf(tag)
		if tag, ok = strings.CutPrefix(trimLeft(tag[len(sign):]), "endraw"); !ok {
			continue
		}
		if tag, ok = l.closing(trimLeft(tag), l.BlockEnd, true); ok {
			l.data(at, sign, true)
			l.skipTo(tag)
			return true
		}
	}
}

// tag consumes the inside of a tag and its closing delimiter. Without one, it reads to the end.
func (l *lexer) tag(kind tokenKind, delimiter string) {
	start := l.pos()
	var open []byte // the closing brackets that are due
	for {
		if delimiter == endOfLine && len(open) == 0 && l.endLine() {
			return
		}
		l.skipTo(trimLeft(l.rest()))
		rest := l.rest()
		if after, ok := l.closing(rest, delimiter, kind == statementToken); ok && delimiter != "" && delimiter != endOfLine && (len(open) == 0 || open[len(open)-1] != rest[0]) {
			l.emit(closeToken, len(delimiter), nil)
			l.tokens[len(l.tokens)-1].text = delimiter
			l.skipTo(after)
			return
		}
		switch c, _ := utf8.DecodeRuneInString(rest); {
		case rest == "" && delimiter == "":
			return
		case rest == "":
			panic(malformed(start, "%s is missing", delimiter))
		case c == '_' || unicode.IsLetter(c):
			l.emit(nameToken, len(rest)-len(strings.TrimLeftFunc(rest, continuesName)), nil)
		case c >= '0' && c <= '9':
			l.number()
		case c == '\'' || c == '"':
			l.text(kind == outputToken && l.LiteralBackslashes)
		case len(rest) > 1 && (rest[:2] == "//" || rest[:2] == "**" || rest[1] == '=' && strings.ContainsRune("=!<>", c)):
			l.emit(symbolToken, 2, nil)
		case strings.ContainsRune("([{", c):
			open = append(open, ")]}"[strings.IndexRune("([{", c)])
			l.emit(symbolToken, 1, nil)
		case strings.ContainsRune(")]}", c):
			open = open[:max(len(open)-1, 0)]
			l.emit(symbolToken, 1, nil)
		case strings.ContainsRune("-+*/%~<>=.:|,", c):
			l.emit(symbolToken, 1, nil)
		default:
			panic(malformed(l.pos(), "unexpected %.1q", rest))
		}
	}
}

func continuesName(c rune) bool {
	return c == '_' || unicode.IsLetter(c) || unicode.IsDigit(c) || unicode.IsMark(c)
}

func (l *lexer) number() {
	var value any
	var err error
	text := floatSyntax().FindString(l.rest())
	if text != "" && !strings.HasSuffix(l.source[:l.at], ".") { // a.0.1 has two indexes
		value, err = strconv.ParseFloat(strings.ReplaceAll(text, "_", ""), 64)
	} else {
		text = integerSyntax().FindString(l.rest())
		value, err = integer(strings.ReplaceAll(text, "_", ""))
	}
	if err != nil {
		panic(&Error{Pos: l.pos(), Err: ErrRange})
	}
	l.emit(valueToken, len(text), value)
}

// maxDigits is Python's limit for the text of an integer.
const maxDigits = 4300

// integer returns an int64, or a *big.Int if that is too small.
func integer(digits string) (any, error) {
	i, err := strconv.ParseInt(digits, 0, 64)
	if err != nil && len(digits) <= maxDigits {
		if wide, ok := new(big.Int).SetString(digits, 0); ok {
			return wide, nil
		}
	}
	return i, err
}

func (l *lexer) text(literal bool) {
	rest, end := l.rest(), 1
	for ; end < len(rest) && rest[end] != rest[0]; end++ {
		if rest[end] == '\\' {
			end++
		}
	}
	if end >= len(rest) {
		panic(malformed(l.pos(), "the closing %c is missing", rest[0]))
	}
	text := l.withNewlines(rest[1:end])
	if !literal && strings.Contains(text, `\`) {
		unescaped, err := pyliteral.Unescape(text)
		if err != nil || escapedNonASCII().MatchString(text) {
			panic(lacking(l.pos(), "a string has an escape that is not supported"))
		}
		text = unescaped
	}
	l.emit(valueToken, end+1, text)
}
