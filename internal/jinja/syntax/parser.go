package syntax

import (
	"slices"
	"strconv"
)

type parser struct {
	tree   *Tree
	source string
	tokens []token // ends with an endToken
	at     int

	depth  int
	inLoop bool
	macros []*Macro    // that are being parsed
	braces []*Constant // strings that hold {{
}

func newParser(l *lexer) *parser {
	return &parser{tree: &Tree{Options: l.Options}, source: l.source, tokens: append(l.tokens, token{Pos: l.pos(), offset: l.at})}
}

func (p *parser) peek() *token { return &p.tokens[p.at] }

func (p *parser) next() *token {
	t := p.peek()
	if t.kind != endToken {
		p.at++
	}
	return t
}

func (t *token) is(texts ...string) bool {
	return (t.kind == nameToken || t.kind == symbolToken) && slices.Contains(texts, t.text)
}

// sees reports whether the next token is one of these keywords or symbols.
func (p *parser) sees(texts ...string) bool { return p.peek().is(texts...) }

// take consumes a series of keywords or symbols, and reports whether it is next.
func (p *parser) take(series ...string) bool {
	for i, text := range series {
		if !p.tokens[p.at+i].is(text) {
			return false
		}
	}
	p.at += len(series)
	return true
}

func (p *parser) unexpected(want string) *Error {
	switch t := p.peek(); t.kind {
	case endToken:
		return malformed(t.Pos, "expected %s at the end", want)
	case valueToken: // it may be a password
		return malformed(t.Pos, "expected %s, not a string or a number", want)
	default:
		return malformed(t.Pos, "expected %s, not %q", want, t.text)
	}
}

func (p *parser) expect(text string) {
	if !p.take(text) {
		panic(p.unexpected(strconv.Quote(text)))
	}
}

func (p *parser) close(delimiter string) {
	if p.peek().kind != closeToken {
		panic(p.unexpected(strconv.Quote(delimiter)))
	}
	p.next()
}

func (p *parser) name() string {
	if p.peek().kind != nameToken {
		panic(p.unexpected("a name"))
	}
	return p.next().text
}

// each parses comma-separated items up to end.
func (p *parser) each(end string, item func()) {
	for !p.take(end) {
		item()
		if !p.take(",") {
			p.expect(end)
			return
		}
	}
}

// since returns the source from a token up to the last one consumed.
func (p *parser) since(start *token) string {
	last := p.tokens[p.at-1]
	return p.source[start.offset : last.offset+len(last.text)]
}

func (p *parser) enter() {
	p.depth++
	if p.depth > maxNesting {
		panic(refused(p.peek().Pos, "the template is nested too deeply"))
	}
}

func (p *parser) leave() { p.depth-- }
