// Package pyliteral parses Python literals, as ast.literal_eval does. Ansible applies that
// function to the values in INI inventories and to the output of templates.
package pyliteral

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Kind is the Python type of a literal.
type Kind uint8

// The kinds of literal.
const (
	None Kind = iota
	Bool
	Int
	Float
	String
	Bytes
	List
	Tuple
	Set
	Dict
)

// Literal is a parsed literal. The zero value is None.
type Literal struct {
	Kind  Kind
	Text  string    // a number as it is written, "true" or "false", or a string's content
	Items []Literal // in a Dict, keys and values alternate
}

// MaxDepth is how deep brackets may be nested.
const MaxDepth = 200

// The errors of [Parse] and [Unescape].
var (
	ErrSyntax      = errors.New("not a Python literal")
	ErrDepth       = errors.New("a Python literal is nested too deeply")
	ErrUnsupported = errors.New("a Python literal that is not supported") // complex numbers, ..., set() and \N{NAME}
)

// Parse parses all of text as one literal, and returns the offset at which it ends. Only
// spaces and comments can follow. With json, it also accepts true, false and null.
func Parse(text string, json bool) (l Literal, end int, err error) {
	p := parser{rest: text, json: json}
	p.skip()
	l = p.tuple("")
	if l.Kind == Tuple && p.err == nil && p.tokens == 0 {
		p.fail(ErrSyntax)
	}
	if p.err != nil {
		return Literal{}, 0, p.err
	}
	return l, len(text) - p.trailing, nil
}

// parser keeps its first error, and then consumes nothing more.
type parser struct {
	rest     string // begins with a token, or is empty
	json     bool
	depth    int // open brackets
	tokens   int // consumed so far
	trailing int // length of the text after the last token
	err      error
}

func (p *parser) fail(err error) {
	if p.err == nil {
		p.err = err
	}
	p.rest = ""
}

// skip consumes spaces and comments, and reports whether they end a line.
func (p *parser) skip() (newline bool) {
	for p.rest != "" {
		length := 1
		switch c := p.rest[0]; {
		case c == '\n':
			newline = true
		case c == ' ', c == '\t', c == '\r', c == '\f':
		case c == '#':
			comment, _, _ := strings.Cut(p.rest, "\n")
			length = len(comment)
		case strings.HasPrefix(p.rest, "\\\n"):
			length = 2
		default:
			return newline
		}
		p.rest = p.rest[length:]
	}
	return newline
}

// consume removes a token and the space after it.
func (p *parser) consume(length int) (token string) {
	token, p.rest = p.rest[:length], p.rest[length:]
	p.tokens, p.trailing = p.tokens+1, len(p.rest)
	if p.skip() && p.depth == 0 && p.rest != "" {
		p.fail(ErrSyntax) // only brackets continue a line
	}
	return token
}

// take consumes a symbol, and reports whether it is next.
func (p *parser) take(symbol string) bool {
	next := strings.HasPrefix(p.rest, symbol)
	if next {
		p.consume(len(symbol))
	}
	return next
}

// ends consumes a closing bracket, and reports whether it is next. "" is the end of the text.
func (p *parser) ends(bracket string) bool {
	if bracket == "" || p.err != nil {
		return p.rest == ""
	}
	if !strings.HasPrefix(p.rest, bracket) {
		return false
	}
	p.depth--
	return p.take(bracket)
}

// each reads comma-separated items up to a bracket, and reports whether there was a comma.
func (p *parser) each(bracket string, item func()) (comma bool) {
	for !p.ends(bracket) {
		item()
		if p.ends(bracket) {
			break
		}
		comma = p.take(",")
		if !comma {
			p.fail(ErrSyntax)
		}
	}
	return comma
}

func (p *parser) tuple(bracket string) Literal {
	l := Literal{Kind: Tuple}
	comma := p.each(bracket, func() { l.Items = append(l.Items, p.value()) })
	if !comma && len(l.Items) == 1 {
		return l.Items[0] // (x) is x, (x,) is a tuple
	}
	return l
}

func (p *parser) value() Literal {
	if p.rest == "" {
		p.fail(ErrSyntax)
		return Literal{}
	}
	switch c := p.rest[0]; {
	case c == '(', c == '[', c == '{':
		return p.collection()
	case c == '-', c == '+':
		return p.number(p.consume(1))
	case strings.HasPrefix(p.rest, "..."), strings.HasPrefix(p.rest, "set()"):
		p.fail(ErrUnsupported)
		return Literal{}
	case c == '.', c >= '0' && c <= '9':
		return p.number("")
	case p.atString():
		return p.strings()
	case p.take("True"), p.json && p.take("true"):
		return Literal{Kind: Bool, Text: "true"}
	case p.take("False"), p.json && p.take("false"):
		return Literal{Kind: Bool, Text: "false"}
	case p.take("None"), p.json && p.take("null"):
		return Literal{}
	}
	p.fail(ErrSyntax)
	return Literal{}
}

func (p *parser) collection() Literal {
	p.depth++
	if p.depth > MaxDepth {
		p.fail(ErrDepth)
		return Literal{}
	}
	switch p.consume(1) {
	case "(":
		return p.tuple(")")
	case "[":
		l := Literal{Kind: List}
		p.each("]", func() { l.Items = append(l.Items, p.value()) })
		return l
	}
	l := Literal{Kind: Dict}
	p.each("}", func() {
		l.Items = append(l.Items, p.value())
		colon := p.take(":")
		if len(l.Items) == 1 && !colon {
			l.Kind = Set
		}
		if colon != (l.Kind == Dict) {
			p.fail(ErrSyntax)
		} else if colon {
			l.Items = append(l.Items, p.value())
		}
	})
	return l
}

// Regular expressions for the parts of a number, which Jinja2 shares with Python. Unlike
// Go, neither takes 0644 for a number.
const (
	Digits   = `\d+(?:_\d+)*`
	Exponent = `[eE][-+]?` + Digits
	Integer  = `0[bB](?:_?[01])+|0[oO](?:_?[0-7])+|0[xX](?:_?[\da-fA-F])+|[1-9](?:_?\d)*|0(?:_?0)*`
)

var (
	floatSyntax     = lazyregexp.New(`^(?:(?:` + Digits + `\.(?:` + Digits + `)?|\.` + Digits + `)(?:` + Exponent + `)?|` + Digits + Exponent + `)`)
	integerSyntax   = lazyregexp.New(`^(?:` + Integer + `)`)
	imaginarySyntax = lazyregexp.New(`^[\d.]+[jJ]\b`)
)

func (p *parser) number(sign string) Literal {
	kind, digits := Float, floatSyntax().FindString(p.rest)
	if digits == "" {
		kind, digits = Int, integerSyntax().FindString(p.rest)
	}
	switch {
	case imaginarySyntax().MatchString(p.rest):
		p.fail(ErrUnsupported)
	case digits == "":
		p.fail(ErrSyntax)
	default:
		return Literal{Kind: kind, Text: sign + p.consume(len(digits))}
	}
	return Literal{}
}
