package syntax

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/spelling"
)

const keywords = `if elif else endif for endfor set endset with endwith filter endfilter macro endmacro call endcall
	block endblock extends include import from do print break continue raw endraw autoescape endautoescape`

// body parses the statements inside the opening tag, up to the keyword that ends it or one
// of the others. Without an opening tag, it parses to the end.
func (p *parser) body(opening token, others ...string) (all []Statement) {
	p.enter()
	defer p.leave()
	for {
		switch t := p.next(); {
		case t.kind == endToken && opening.text != "":
			panic(malformed(opening.Pos, "{%% end%s %%} is missing", opening.text))
		case t.kind == endToken:
			return all
		case t.kind == dataToken:
			all = append(all, &Data{t.Pos, t.value})
		case t.kind == outputToken:
			all = append(all, &Output{t.Pos, p.tuple(p.expression)})
			p.close(p.tree.Options.VariableEnd)
		case opening.text != "" && (p.sees("end"+opening.text) || p.sees(others...)):
			return all
		default:
			all = append(all, p.statement(opening))
			p.close(p.tree.Options.BlockEnd)
		}
	}
}

// nested parses the end of an opening tag, and the statements after it.
func (p *parser) nested(opening token, others ...string) []Statement {
	p.take(":")
	p.close(p.tree.Options.BlockEnd)
	return p.body(opening, others...)
}

// enclosed is like nested, but also consumes the closing keyword.
func (p *parser) enclosed(opening token) []Statement {
	body := p.nested(opening)
	p.next()
	return body
}

// detached is like enclosed, for a body from which break and continue cannot jump.
func (p *parser) detached(opening token) []Statement {
	defer func(was bool) { p.inLoop = was }(p.inLoop)
	p.inLoop = false
	return p.enclosed(opening)
}

// statement parses up to the closing delimiter of the statement's last tag.
func (p *parser) statement(around token) Statement {
	t := *p.peek()
	switch p.name() {
	case "if":
		return p.branch(t)
	case "for":
		return p.loop(t)
	case "set":
		return p.set(t)
	case "with":
		return p.with(t)
	case "filter":
		capture := &Capture{Pos: t.Pos}
		value := p.filters(p.filter(capture))
		capture.Body = p.detached(t)
		return &Output{t.Pos, value}
	case "macro":
		m := &Macro{Pos: t.Pos, Name: p.name()}
		p.expect("(")
		p.parameters(m)
		return p.macro(m, t)
	case "call":
		return p.callBlock(t)
	case "block":
		return p.block(t)
	case "extends":
		p.tree.Loads = true
		return &Extends{t.Pos, p.expression()}
	case "include":
		p.tree.Loads = true
		return &Include{t.Pos, p.expression(), p.take("ignore", "missing"), p.context(true)}
	case "import", "from":
		p.tree.Loads = true
		return p.imports(t)
	case "do":
		return &Do{t.Pos, p.tuple(p.expression)}
	case "print":
		return &Output{t.Pos, p.expression()}
	case "break", "continue":
		if !p.inLoop {
			panic(malformed(t.Pos, "{%% %s %%} is outside a loop", t.text))
		}
		return &Jump{t.Pos, t.text == "break"}
	case "autoescape":
		if !p.take("false") && !p.take("False") {
			panic(lacking(t.Pos, "autoescape is not supported; use the filter escape"))
		}
		return &With{Pos: t.Pos, Body: p.enclosed(t)}
	}
	switch known := strings.Fields(keywords); {
	case !slices.Contains(known, t.text):
		panic(malformed(t.Pos, "unknown statement %q%s", t.text, spelling.Suggestion(spelling.Nearest(t.text, known))))
	case around.text != "":
		panic(malformed(t.Pos, "expected {%% end%s %%}, not {%% %s %%}", around.text, t.text))
	}
	panic(malformed(t.Pos, "{%% %s %%} has no opening tag", t.text))
}

func (p *parser) branch(t token) Statement {
	first := &If{Pos: t.Pos}
	for b := first; ; {
		b.Condition = p.tuple(p.expression)
		b.Then = p.nested(t, "elif", "else")
		switch next := p.next(); next.text {
		case "elif":
			inner := &If{Pos: next.Pos}
			b.Else, b = []Statement{inner}, inner
			continue
		case "else":
			b.Else = p.enclosed(t)
		}
		return first
	}
}

func (p *parser) loop(t token) Statement {
	f := &For{Pos: t.Pos, Target: p.tuple(p.target)}
	p.expect("in")
	f.Items = p.tuple(p.or)
	if p.take("if") {
		f.Condition = p.expression()
	}
	f.Recursive = p.take("recursive")
	was := p.inLoop
	p.inLoop = true
	f.Body = p.nested(t, "else")
	p.inLoop = was
	if p.next().text == "else" {
		f.Else = p.enclosed(t)
	}
	return f
}

// target parses a name that is assigned to, or several in parentheses.
func (p *parser) target() Expr {
	if p.take("(") {
		p.enter()
		defer p.leave()
		inner := p.tuple(p.target)
		p.expect(")")
		return inner
	}
	if p.sees("true", "True", "false", "False", "none", "None") {
		panic(p.unexpected("a name"))
	}
	return &Name{p.peek().Pos, p.name()}
}

func (p *parser) set(t token) Statement {
	s := &Set{Pos: t.Pos, Target: p.tuple(func() Expr {
		start, target := p.peek(), p.target()
		if start.kind != nameToken || !p.take(".") {
			return target
		}
		name := p.name()
		return &Attribute{start.Pos, target, name, p.since(start)}
	})}
	switch {
	case p.take("="):
		s.Value = p.tuple(p.expression)
	case p.peek().kind != closeToken && !p.sees("|", ":"):
		panic(p.unexpected(`"="`))
	default:
		capture := &Capture{Pos: t.Pos}
		s.Value = p.filters(capture)
		capture.Body = p.detached(t)
	}
	return s
}

func (p *parser) filters(e Expr) Expr {
	for p.take("|") {
		e = p.filter(e)
	}
	return e
}

func (p *parser) with(t token) Statement {
	w := &With{Pos: t.Pos}
	for p.peek().kind != closeToken {
		if w.Sets != nil {
			p.expect(",")
		}
		s := &Set{Pos: p.peek().Pos, Target: p.tuple(p.target)}
		p.expect("=")
		s.Value, w.Sets = p.expression(), append(w.Sets, s)
	}
	w.Body = p.enclosed(t)
	return w
}

func (p *parser) parameters(m *Macro) {
	p.each(")", func() {
		var fallback Expr
		name := p.name()
		if p.take("=") {
			fallback = p.expression()
		}
		m.Parameters, m.Defaults = append(m.Parameters, name), append(m.Defaults, fallback)
	})
}

func (p *parser) macro(m *Macro, t token) *Macro {
	p.macros = append(p.macros, m)
	m.Body = p.detached(t)
	p.macros = p.macros[:len(p.macros)-1]
	m.Varargs = m.Varargs && !slices.Contains(m.Parameters, "varargs")
	m.Kwargs = m.Kwargs && !slices.Contains(m.Parameters, "kwargs")
	m.Caller = m.Caller && !slices.Contains(m.Parameters, "caller")
	return m
}

// callBlock parses a call whose body becomes the argument "caller".
func (p *parser) callBlock(t token) Statement {
	m := &Macro{Pos: t.Pos, Name: "caller"}
	if p.take("(") {
		p.parameters(m)
	}
	c, ok := p.expression().(*Call)
	if !ok {
		panic(malformed(t.Pos, "{%% call %%} needs the call of a macro"))
	}
	c.Names, c.Named = append(c.Names, "caller"), append(c.Named, p.macro(m, t))
	return &Output{t.Pos, c}
}

func (p *parser) block(t token) Statement {
	b := &Block{Pos: t.Pos, Name: p.name(), Scoped: p.take("scoped"), Required: p.take("required")}
	if slices.ContainsFunc(p.tree.Blocks, func(other *Block) bool { return other.Name == b.Name }) {
		panic(malformed(t.Pos, "the block %s is defined twice", b.Name))
	}
	p.tree.Blocks = append(p.tree.Blocks, b)
	b.Body = p.detached(t)
	p.take(b.Name)
	return b
}

// context parses "with context" or "without context", if one is next.
func (p *parser) context(fallback bool) bool {
	return p.take("with", "context") || !p.take("without", "context") && fallback
}

func (p *parser) imports(t token) Statement {
	i := &Import{Pos: t.Pos, Template: p.expression()}
	if t.text == "import" {
		p.expect("as")
		i.Module = p.name()
	} else {
		p.expect("import")
		for i.Names == nil || p.take(",") && !p.sees("with", "without") {
			name := p.name()
			i.Names = append(i.Names, name)
			if p.take("as") {
				name = p.name()
			}
			i.Aliases = append(i.Aliases, name)
		}
	}
	i.Context = p.context(false)
	return i
}
