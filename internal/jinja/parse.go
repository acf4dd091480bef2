package jinja

import (
	"slices"
	"strings"
)

// parser compiles tokens to functions.
type parser struct {
	tokens []token
	at     int
	depth  int
}

func parse(template string) block {
	p := parser{tokens: lex(template)}
	return p.block()
}

func (p *parser) peek(ahead int) token {
	if p.at+ahead >= len(p.tokens) {
		return token{}
	}
	return p.tokens[p.at+ahead]
}

func (p *parser) next() token {
	p.at++
	return p.peek(-1)
}

// sees reports whether the next token is one of these keywords or symbols.
func (p *parser) sees(texts ...string) bool {
	return p.peek(0).kind != dataToken && slices.Contains(texts, p.peek(0).text)
}

// take consumes a keyword or a symbol, and reports whether it is next.
func (p *parser) take(text string) bool {
	ok := p.sees(text)
	if ok {
		p.at++
	}
	return ok
}

func (p *parser) expect(texts ...string) {
	for _, text := range texts {
		if !p.take(text) {
			panic(syntaxf("expected %q, not %q", text, p.peek(0).text))
		}
	}
}

func (p *parser) name() string {
	if p.peek(0).kind != nameToken {
		panic(syntaxf("expected a name, not %q", p.peek(0).text))
	}
	return p.next().text
}

// plugin parses the name of a filter or a test.
func (p *parser) plugin() string {
	name := p.name()
	for p.take(".") {
		name += "." + p.name()
	}
	return shortName(name)
}

func shortName(plugin string) string { return strings.TrimPrefix(plugin, "ansible.builtin.") }

// each parses comma-separated items up to end.
func (p *parser) each(end string, item func()) {
	for !p.take(end) {
		if item(); !p.take(",") {
			p.expect(end)
			return
		}
	}
}

// nest enters a level of recursion, and returns the function that leaves it.
func (p *parser) nest() func() {
	if p.depth++; p.depth > maxNesting {
		panic(failf("the template is nested too deeply"))
	}
	return func() { p.depth-- }
}
