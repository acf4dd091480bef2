package jinja

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/pyliteral"
)

type tokenKind int

const (
	endToken    tokenKind = iota
	dataToken             // text outside the delimiters
	nameToken             // including keywords
	valueToken            // a string or a number
	symbolToken           // an operator or a delimiter
)

type token struct {
	kind  tokenKind
	text  string
	value any
}

const (
	digits   = pyliteral.Digits
	exponent = pyliteral.Exponent
	integers = pyliteral.Integer
)

var (
	opening       = regexp.MustCompile(`\{[{%#][-+]?`)
	rawStart      = regexp.MustCompile(`^\s*raw\s*(?:-%\}\s*|%\})`)
	rawEnd        = regexp.MustCompile(`(?:\s*\{%-|\{%\+?)\s*endraw\s*(?:\+%\}|-%\}\s*|%\}\n?)`)
	commentEnd    = regexp.MustCompile(`\+#\}|-#\}\s*|#\}\n?`)
	statementEnd  = regexp.MustCompile(`^(?:\+%\}|-%\}\s*|%\}\n?)`)
	expressionEnd = regexp.MustCompile(`^(?:-\}\}\s*|\}\})`)
	floatSyntax   = regexp.MustCompile(`^` + digits + `(?:(?:\.` + digits + `)?` + exponent + `|\.` + digits + `)`)
	integerSyntax = regexp.MustCompile(`^(?:` + integers + `)`)
	nameSyntax    = regexp.MustCompile(`^[\pL_][\pL\w]*`)
	stringSyntax  = regexp.MustCompile(`(?s)^(?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")`)
	symbolSyntax  = regexp.MustCompile(`^(?://|\*\*|[=!<>]=|[-+*/%~\[\](){}<>=.:|,])`)
	lineEnds      = strings.NewReplacer("\r\n", "\n", "\r", "\n")
)

// scanner consumes text from the left.
type scanner struct{ rest, match string }

// scan consumes a match of an anchored pattern, and reports whether there is one.
func (s *scanner) scan(pattern *regexp.Regexp) bool {
	s.match = pattern.FindString(s.rest)
	s.rest = s.rest[len(s.match):]
	return s.match != ""
}

type lexer struct {
	scanner
	tokens []token
}

// lex splits a template into tokens. Like Ansible, it drops the newline after a statement.
func lex(template string) []token {
	if strings.HasPrefix(template, "#jinja2:") {
		panic(failf("the header #jinja2: is not supported"))
	}
	l := lexer{scanner: scanner{rest: strings.TrimSuffix(lineEnds.Replace(template), "\n")}}
	for at := opening.FindStringIndex(l.rest); at != nil; at = opening.FindStringIndex(l.rest) {
		data, delimiter := l.rest[:at[0]], l.rest[at[0]:at[1]]
		if strings.HasSuffix(delimiter, "-") {
			data = strings.TrimRightFunc(data, isSpace)
		}
		l.emit(dataToken, data, nil)
		l.rest = l.rest[at[1]:]
		switch {
		case delimiter[1] == '#':
			l.until(commentEnd, "#}")
		case delimiter[1] == '{':
			l.tag("{{", "}}", expressionEnd)
		case l.scan(rawStart):
			l.emit(dataToken, l.until(rawEnd, "{% endraw %}"), nil)
		default:
			l.tag("{%", "%}", statementEnd)
		}
	}
	l.emit(dataToken, l.rest, nil)
	return l.tokens
}

func (l *lexer) emit(kind tokenKind, text string, value any) {
	if len(l.tokens) == maxTokens {
		panic(failf("the template is too long"))
	}
	if text != "" {
		l.tokens = append(l.tokens, token{kind, text, value})
	}
}

// until consumes a closing delimiter, and returns the text before it.
func (l *lexer) until(end *regexp.Regexp, name string) (text string) {
	at := end.FindStringIndex(l.rest)
	if at == nil {
		panic(syntaxf("%s is missing", name))
	}
	text, l.rest = l.rest[:at[0]], l.rest[at[1]:]
	return text
}

// tag reads an expression or a statement.
func (l *lexer) tag(left, right string, end *regexp.Regexp) {
	l.emit(symbolToken, left, nil)
	for braces := 0; ; {
		l.rest = strings.TrimLeftFunc(l.rest, isSpace)
		switch {
		case braces <= 0 && l.scan(end):
			l.emit(symbolToken, right, nil)
			return
		case l.scan(nameSyntax):
			l.emit(nameToken, l.match, nil)
		case l.scan(symbolSyntax):
			braces += strings.Count(l.match, "{") - strings.Count(l.match, "}")
			l.emit(symbolToken, l.match, nil)
		case l.tokens[len(l.tokens)-1].text != "." && l.scan(floatSyntax): // a.0.1 has two indexes
			l.emit(valueToken, l.match, parseFloat(l.match))
		case l.scan(integerSyntax):
			l.emit(valueToken, l.match, parseInt(l.match, 0))
		case l.scan(stringSyntax):
			text := l.match[1 : len(l.match)-1]
			if left == "{%" {
				text = unescape(text)
			} else if strings.Contains(text, l.match[:1]) { // Ansible takes backslashes literally here
				panic(syntaxf("a quote cannot be escaped inside {{ }}"))
			}
			l.emit(valueToken, l.match, text)
		case l.rest == "":
			panic(syntaxf("%s is missing", right))
		default:
			panic(syntaxf("unexpected %.1q", l.rest))
		}
	}
}

func syntaxf(format string, args ...any) failure {
	return failf("invalid template: "+format+"; to keep the text as it is, tag it !unsafe", args...)
}

// isSpace is Python's str.isspace.
func isSpace(c rune) bool { return unicode.IsSpace(c) || c >= 0x1c && c <= 0x1f }
