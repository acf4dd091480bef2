// Package jmespath implements JMESPath, the language of the filter json_query. Unlike the
// Go libraries, it keeps the order of keys, so that a query gives the same list on every
// run, and it reads only the parts of a value that a query needs.
//
// A value is nil, a bool, an int64, a float64, a string, a []any or an [Object]. A [json.Number]
// is an integer beyond 64 bits, which is compared as a float.
package jmespath

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Search returns what a query selects from a value. Errors quote neither.
func Search(query string, v any) (result any, err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case fault:
			err = r
		default:
			panic(r)
		}
	}()
	p := parser{query: query, tokens: token().FindAllStringIndex(query, -1)}
	if len(p.tokens) > maxTokens {
		panic(fault("the query is too long"))
	}
	e := p.expression(0)
	p.expect("")
	return e(v), nil
}

type fault string

func (f fault) Error() string { return string(f) }

const maxTokens = 10_000

var token = lazyregexp.New(`(?s)[A-Za-z_]\w*|-?\d+|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|` + "`(?:\\\\.|[^`\\\\])*`" + `|\[[?\]]|&&|\|\||[<>=!]=|\S`)

// How tightly tokens bind to what precedes them.
const (
	comparison = 5
	flattening = 9
	projection = 20
	filtering  = 21
	member     = 40
	negation   = 45
)

var binding = map[string]int{
	"|": 1, "||": 2, "&&": 3, "==": comparison, "!=": comparison, "<": comparison, "<=": comparison, ">": comparison, ">=": comparison,
	"[]": flattening, "[?": filtering, ".": member, "[": 55,
}

// expression computes a value from the current one.
type expression func(any) any

func current(v any) any { return v }

type parser struct {
	query  string
	tokens [][]int
	at     int
}

// peek returns a token, or "" at the end.
func (p *parser) peek(ahead int) string {
	if p.at+ahead >= len(p.tokens) {
		return ""
	}
	return p.query[p.tokens[p.at+ahead][0]:p.tokens[p.at+ahead][1]]
}

func (p *parser) take(text string) bool {
	found := p.peek(0) == text
	if found {
		p.at++
	}
	return found
}

func (p *parser) expect(text string) {
	if !p.take(text) {
		panic(p.invalid())
	}
}

func (p *parser) invalid() fault {
	if p.at >= len(p.tokens) {
		return "the query is incomplete"
	}
	return fault(fmt.Sprintf("the query is invalid at its character %d", p.tokens[p.at][0]+1))
}

func (p *parser) expression(tighterThan int) expression {
	e := p.prefix()
	for binding[p.peek(0)] > tighterThan {
		e = p.infix(e)
	}
	return e
}

func (p *parser) prefix() expression {
	switch t := p.peek(0); {
	case t == "[]" || t == "[?" || t == "[" && (isInteger(p.peek(1)) || p.peek(1) == ":" || p.peek(1) == "*" && p.peek(2) == "]"):
		return p.infix(current)
	case p.take("["):
		return listOf(p.list("]"))
	case p.take("{"):
		return p.object()
	case p.take("@"):
		return current
	case p.take("*"):
		return project(values, p.projected(projection))
	case p.take("!"):
		operand := p.expression(negation)
		return func(v any) any { return !truth(operand(v)) }
	case p.take("&"):
		operand := p.expression(0)
		return func(any) any { return operand }
	case p.take("("):
		e := p.expression(0)
		p.expect(")")
		return e
	case len(t) > 1 && (t[0] == '\'' || t[0] == '`') && p.take(t):
		constant := literal(t)
		return func(any) any { return constant }
	}
	name := p.name()
	if p.take("(") {
		return call(name, p.list(")"))
	}
	return func(v any) any {
		if o, ok := v.(Object); ok {
			return o.Field(name)
		}
		return nil
	}
}

func (p *parser) name() (name string) {
	t := p.peek(0)
	if t != "" && (t[0] == '_' || t[0]|0x20 >= 'a' && t[0]|0x20 <= 'z') {
		name = t
	} else if !strings.HasPrefix(t, `"`) || json.Unmarshal([]byte(t), &name) != nil {
		panic(p.invalid())
	}
	p.at++
	return name
}

func isInteger(t string) bool {
	_, err := strconv.Atoi(t)
	return err == nil
}

// literal takes what is not JSON between backticks as text, as Python's library does.
func literal(t string) any {
	text := strings.ReplaceAll(t[1:len(t)-1], `\`+t[:1], t[:1])
	if t[0] == '\'' {
		return text
	}
	if !json.Valid([]byte(text)) {
		return strings.TrimLeft(text, " ")
	}
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	return decode(d)
}

func (p *parser) list(end string) (all []expression) {
	for !p.take(end) {
		if len(all) > 0 {
			p.expect(",")
		}
		all = append(all, p.expression(0))
	}
	return all
}

func (p *parser) object() expression {
	var names []string
	var fields []expression
	for more := true; more; more = p.take(",") {
		names = append(names, p.name())
		p.expect(":")
		fields = append(fields, p.expression(0))
	}
	p.expect("}")
	return func(v any) any {
		if v == nil {
			return nil
		}
		o := &record{}
		for i, name := range names {
			o.set(name, fields[i](v))
		}
		return o
	}
}

func (p *parser) infix(left expression) expression {
	operator := p.peek(0)
	p.at++
	switch operator {
	case ".":
		if p.take("*") {
			return project(then(left, values), p.projected(member))
		}
		return then(left, p.afterDot(member))
	case "[]":
		return project(then(left, flatten), p.projected(flattening))
	case "[?":
		condition := p.expression(0)
		p.expect("]")
		return project(then(left, filter(condition)), p.projected(filtering))
	case "[":
		return p.bracket(left)
	}
	right := p.expression(binding[operator])
	switch operator {
	case "|":
		return then(left, right)
	case "||", "&&":
		return func(v any) any {
			if first := left(v); truth(first) == (operator == "||") {
				return first
			}
			return right(v)
		}
	}
	return func(v any) any { return holds(operator, left(v), right(v)) }
}

func (p *parser) afterDot(tighterThan int) expression {
	switch t := p.peek(0); {
	case p.take("["):
		return listOf(p.list("]"))
	case p.take("{"):
		return p.object()
	case t != "*":
		p.name()
		p.at--
	}
	return p.expression(tighterThan)
}

// projected parses what is applied to each item of a projection.
func (p *parser) projected(tighterThan int) expression {
	switch {
	case binding[p.peek(0)] <= flattening:
		return current
	case p.take("."):
		return p.afterDot(tighterThan)
	}
	return p.expression(tighterThan)
}

func (p *parser) bracket(left expression) expression {
	if p.take("*") {
		p.expect("]")
		return project(left, p.projected(projection))
	}
	var bounds [3]*int
	colons := 0
	for {
		if n, err := strconv.Atoi(p.peek(0)); err == nil {
			bounds[colons], p.at = &n, p.at+1
		}
		if colons == 2 || !p.take(":") {
			break
		}
		colons++
	}
	if colons == 0 && bounds[0] == nil {
		panic(p.invalid())
	}
	p.expect("]")
	if colons == 0 {
		return then(left, index(*bounds[0]))
	}
	return project(then(left, slice(bounds)), p.projected(projection))
}
