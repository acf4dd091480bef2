package explain

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/redact/sourceline"
	"github.com/hrun-dev/hrun/internal/value"
)

// templateLevel is the level of a template that makes a file.
const templateLevel = "template"

func fromTemplate(at value.Place, doubts []vars.Doubt) *Definition {
	d := &Definition{Level: templateLevel, Place: at, Doubts: doubts, Counts: true}
	if _, text := sourceline.Of(at.Quoting(errors.New("quoted"))); text != "" {
		d.Value = &value.Node{Kind: value.Verbatim, Text: text}
	}
	return d
}

// output explains the file that a template makes, or the subject's line of it.
func (t *tracer) output(view *vars.View, s subject, template string, options map[string]any, doubts []vars.Doubt) *Variable {
	whole := t.file(view, s.text, template, options)
	whole.Definitions = []*Definition{fromTemplate(value.Place{File: template}, doubts)}
	if s.line == 0 || whole.Status != Known {
		return whole
	}
	lines := slices.Collect(strings.Lines(whole.Value.Text))
	if s.line > len(lines) {
		whole.Status = Undefined
		whole.Reason = fmt.Sprintf("the file ends at line %d", len(lines))
		whole.Uses = nil
		return whole
	}
	origins, _ := view.Origins(template, options, s.line) // it has just been rendered
	if len(origins) == 0 {
		return whole
	}

	v := &Variable{Name: s.text, secret: whole.secret, partOf: whole.Value.Text}
	v.set(strings.TrimRight(lines[s.line-1], "\r\n"), nil)
	for _, o := range origins {
		at := value.Place{File: o.File, Line: o.Line}
		if !slices.ContainsFunc(v.Definitions, func(d *Definition) bool { return d.Place == at }) {
			v.Definitions = append(v.Definitions, fromTemplate(at, doubts))
		}
	}
	named := referencesFor(origins, view.ParseFile(template, options))
	t.use(v, view, named, func() {}, view.TemplateNames())
	if slices.ContainsFunc(named, reference.isOpaque) {
		for _, used := range whole.Uses {
			if strings.HasPrefix(used.Name, vars.HostVars) {
				v.Uses = append(v.Uses, used)
			}
		}
	}
	return v
}

// referencesFor returns what some output of a template depends on.
func referencesFor(origins []jinja.Origin, main *syntax.Tree) (all []reference) {
	own := excerpt{output: map[syntax.Statement]bool{}}
	var included []*syntax.Tree
	for _, o := range origins {
		own.output[o.Statement] = true
		if o.Tree != main && !slices.Contains(included, o.Tree) {
			included = append(included, o.Tree)
		}
	}
	locals := jinja.UsesOf(main, nil).Locals
	for _, tree := range included {
		for _, r := range own.references(tree) {
			if slices.Contains(locals, r.name) {
				own.names = append(own.names, r.name)
			} else {
				all = append(all, r)
			}
		}
	}
	own.includes = len(included) > 0
	return append(all, own.references(main)...)
}

// excerpt selects the statements of a template that lead to some of its output: the output itself, the
// loops and branches around it, and the assignments to the names that these read.
type excerpt struct {
	output   map[syntax.Statement]bool
	names    []string
	includes bool // they count as output
}

func (x excerpt) references(tree *syntax.Tree) []reference {
	x.names = slices.Clone(x.names)
	for {
		part := &syntax.Tree{Body: x.of(tree.Body)}
		before := len(x.names)
		for _, use := range jinja.UsesOf(part, nil).Variables {
			if !slices.Contains(x.names, use.Name) {
				x.names = append(x.names, use.Name)
			}
		}
		if len(x.names) == before {
			return referencesIn(part, nil)
		}
	}
}

func (x excerpt) of(body []syntax.Statement) (kept []syntax.Statement) {
	for _, statement := range body {
		if part, counts := x.partOf(statement); counts {
			kept = append(kept, part)
		}
	}
	return kept
}

// partOf returns a statement without what does not count, and whether anything does.
func (x excerpt) partOf(statement syntax.Statement) (syntax.Statement, bool) {
	switch n := statement.(type) {
	case *syntax.If:
		part := *n
		part.Then = x.of(n.Then)
		part.Else = x.of(n.Else)
		return &part, len(part.Then)+len(part.Else) > 0
	case *syntax.For:
		part := *n
		part.Body = x.of(n.Body)
		part.Else = x.of(n.Else)
		return &part, len(part.Body)+len(part.Else) > 0
	case *syntax.With:
		part := *n
		part.Body = x.of(n.Body)
		return &part, len(part.Body) > 0
	case *syntax.Block:
		part := *n
		part.Body = x.of(n.Body)
		return &part, len(part.Body) > 0
	case *syntax.Set:
		return n, x.isRead(n.Target) || x.modifies(n.Value) || x.binds(n)
	case *syntax.Do:
		return n, x.modifies(n.Value)
	case *syntax.Macro, *syntax.Import:
		return n, x.binds(n)
	case *syntax.Include:
		return n, x.includes
	}
	return statement, x.output[statement]
}

func (x excerpt) isRead(expression syntax.Expr) bool {
	m, ok := jinja.MentionOf(expression)
	return ok && slices.Contains(x.names, m.Name)
}

// modifies reports whether an expression calls a method, such as append, of something that is read.
func (x excerpt) modifies(expression syntax.Expr) bool {
	call, ok := expression.(*syntax.Call)
	return ok && x.isRead(call.Function)
}

func (x excerpt) binds(statement syntax.Statement) bool {
	locals := jinja.UsesOf(&syntax.Tree{Body: []syntax.Statement{statement}}, nil).Locals
	return slices.ContainsFunc(locals, func(name string) bool { return slices.Contains(x.names, name) })
}
