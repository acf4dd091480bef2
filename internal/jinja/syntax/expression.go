package syntax

import (
	"slices"
	"strings"
)

// The methods in this file are in order of increasing precedence.

// tuple parses one item, or several with commas.
func (p *parser) tuple(item func() Expr) Expr {
	at, first := p.peek().Pos, item()
	if !p.sees(",") {
		return first
	}
	t := &Tuple{at, []Expr{first}}
	for p.take(",") && !p.sees(")", "]", "in", "=") && p.peek().kind != closeToken && p.peek().kind != endToken {
		t.Items = append(t.Items, item())
	}
	return t
}

func (p *parser) expression() Expr {
	p.enter()
	defer p.leave()
	e := p.or()
	for p.sees("if") {
		c := &Conditional{Pos: p.next().Pos, Then: e}
		c.Condition = p.or()
		if p.take("else") {
			c.Else = p.expression()
		}
		e = c
	}
	return e
}

func (p *parser) or() Expr  { return p.binary(p.and, "or") }
func (p *parser) and() Expr { return p.binary(p.negation, "and") }

func (p *parser) binary(operand func() Expr, operators ...string) Expr {
	e := operand()
	for p.sees(operators...) {
		t := p.next()
		e = &Binary{t.Pos, t.text, e, operand()}
	}
	return e
}

func (p *parser) unary(operand func() Expr) Expr {
	p.enter()
	defer p.leave()
	t := p.next()
	return &Unary{t.Pos, t.text, operand()}
}

func (p *parser) negation() Expr {
	if p.sees("not") {
		return p.unary(p.negation)
	}
	return p.comparison()
}

func (p *parser) comparison() Expr {
	first := p.sum()
	var c *Comparison
	for {
		t, operator := p.peek(), "not in"
		if p.sees("==", "!=", "<", "<=", ">", ">=", "in") {
			operator = p.next().text
		} else if !p.take("not", "in") {
			break
		}
		if c == nil {
			c = &Comparison{Pos: t.Pos, Operands: []Expr{first}}
		}
		c.Operators, c.Operands = append(c.Operators, operator), append(c.Operands, p.sum())
	}
	if c == nil {
		return first
	}
	return c
}

func (p *parser) sum() Expr     { return p.binary(p.concat, "+", "-") }
func (p *parser) concat() Expr  { return p.binary(p.product, "~") }
func (p *parser) product() Expr { return p.binary(p.power, "*", "/", "//", "%") }
func (p *parser) power() Expr   { return p.binary(p.pipeline, "**") }

// pipeline parses a value with its filters and tests.
func (p *parser) pipeline() Expr {
	e := p.signed()
	for {
		switch {
		case p.take("|"):
			e = p.filter(e)
		case p.take("is"):
			e = p.test(e)
		case p.sees("("):
			e = p.call(e)
		default:
			return e
		}
	}
}

func (p *parser) plugin(subject Expr) *Filter {
	f := &Filter{Pos: p.peek().Pos, Subject: subject}
	name := p.name()
	for p.take(".") {
		name += "." + p.name()
	}
	f.Name, f.Written = strings.TrimPrefix(name, "ansible.builtin."), name
	p.tree.Filters = append(p.tree.Filters, f)
	return f
}

func (p *parser) filter(subject Expr) *Filter {
	f := p.plugin(subject)
	f.Arguments, _ = p.arguments()
	return f
}

func (p *parser) test(subject Expr) Expr {
	negated := p.take("not")
	f := p.plugin(subject)
	f.Test = true
	if next := p.peek().kind; next == valueToken || next == nameToken && !p.sees("if", "else", "or", "and") || p.sees("[", "{") {
		f.Positional = []Expr{p.path()}
	} else {
		f.Arguments, _ = p.arguments()
	}
	if negated {
		return &Unary{f.Pos, "not", f}
	}
	return f
}

func (p *parser) signed() Expr {
	if p.sees("-", "+") {
		return p.unary(p.signed)
	}
	return p.path()
}

// path parses a value with its attributes, subscripts and calls.
func (p *parser) path() Expr {
	start := p.peek()
	e := p.primary()
	for {
		switch at := p.peek().Pos; {
		case p.take("["):
			e = p.subscript(e, at, start)
		case p.sees("("):
			e = p.call(e)
		case !p.take("."):
			return e
		case p.peek().kind == valueToken && p.peek().text[0] >= '0' && p.peek().text[0] <= '9':
			index := &Constant{Pos: at, Value: p.next().value}
			e = &Item{at, e, index, p.since(start)}
		default:
			name := p.name()
			a := &Attribute{at, e, name, p.since(start)}
			e, p.tree.Attributes = a, append(p.tree.Attributes, a)
		}
	}
}

func (p *parser) subscript(of Expr, at Pos, start *token) Expr {
	s := &Slice{Pos: at, Of: of}
	if !p.sees(":") {
		s.Bounds[0] = p.tuple(p.expression)
		if p.take("]") {
			return &Item{at, of, s.Bounds[0], p.since(start)}
		}
	}
	for i := 1; i < len(s.Bounds) && p.take(":"); i++ {
		if !p.sees(":", "]") {
			s.Bounds[i] = p.expression()
		}
	}
	p.expect("]")
	return s
}

func (p *parser) call(function Expr) *Call {
	c, before := &Call{Pos: p.peek().Pos, Function: function}, len(p.braces)
	p.tree.Calls = append(p.tree.Calls, c)
	var terms int
	c.Arguments, terms = p.arguments()
	if c.Lookup() {
		for _, term := range p.braces[before:terms] {
			term.Embedded = true
		}
		p.braces = p.braces[:before]
	}
	return c
}

// arguments parses an argument list, if there is one. It also returns the length of
// p.braces after the positional ones.
func (p *parser) arguments() (a Arguments, braces int) {
	braces = len(p.braces)
	if !p.take("(") {
		return a, braces
	}
	p.each(")", func() {
		switch t := p.peek(); {
		case a.Star == nil && p.take("*"):
			a.Star = p.expression()
		case a.StarStar == nil && p.take("**"):
			a.StarStar = p.expression()
		case t.kind == nameToken && p.take(t.text, "="):
			if slices.Contains(a.Names, t.text) {
				panic(malformed(t.Pos, "the argument %s is given twice", t.text))
			}
			a.Names, a.Named = append(a.Names, t.text), append(a.Named, p.expression())
		case a.Names != nil || a.Star != nil || a.StarStar != nil:
			panic(malformed(t.Pos, "a positional argument must come before the others"))
		default:
			a.Positional = append(a.Positional, p.expression())
			braces = len(p.braces)
		}
	})
	return a, braces
}

func (p *parser) primary() Expr {
	t := p.peek()
	switch {
	case t.kind == valueToken:
		return p.constant()
	case t.kind == nameToken:
		return p.word()
	case p.take("(", ")"):
		return &Tuple{Pos: t.Pos}
	case p.take("("):
		e := p.tuple(p.expression)
		p.expect(")")
		return e
	case p.take("["):
		l := &List{Pos: t.Pos}
		p.each("]", func() { l.Items = append(l.Items, p.expression()) })
		return l
	case p.take("{"):
		d := &Dict{Pos: t.Pos}
		p.each("}", func() {
			key := p.expression()
			p.expect(":")
			d.Pairs = append(d.Pairs, key, p.expression())
		})
		return d
	}
	panic(p.unexpected("a value"))
}

// constant parses a number, or strings that follow each other.
func (p *parser) constant() Expr {
	c := &Constant{Pos: p.peek().Pos, Value: p.peek().value}
	var parts []string
	for text, ok := c.Value.(string); ok; text, ok = p.peek().value.(string) {
		parts = append(parts, text)
		p.next()
	}
	if parts == nil {
		p.next()
		return c
	}
	text := strings.Join(parts, "")
	c.Value = text
	if strings.Contains(text, "{{") {
		p.braces = append(p.braces, c)
	}
	return c
}

func (p *parser) word() Expr {
	t := p.next()
	switch t.text {
	case "true", "True":
		return &Constant{Pos: t.Pos, Value: true}
	case "false", "False":
		return &Constant{Pos: t.Pos, Value: false}
	case "none", "None":
		return &Constant{Pos: t.Pos}
	}
	for _, m := range p.macros {
		m.Varargs = m.Varargs || t.text == "varargs"
		m.Kwargs = m.Kwargs || t.text == "kwargs"
		m.Caller = m.Caller || t.text == "caller"
	}
	return &Name{t.Pos, t.text}
}
