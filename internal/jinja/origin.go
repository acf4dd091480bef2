package jinja

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// Origin is a statement that has output some text. For the text of a macro, that is its call.
type Origin struct {
	File      string
	Line      int // of the text itself, within a statement of several lines
	Tree      *syntax.Tree
	Statement syntax.Statement
}

// noteOrigin records the statement that has made the last part of the output.
func (e *evaluation) noteOrigin(s syntax.Statement) {
	if e.origins != nil {
		e.origins[len(e.out)-1] = Origin{e.template.file, s.Position().Line, e.template.tree, s}
	}
}

// Origins returns what makes a line of the text that [Environment.Render] returns. The first line is 1.
func (env Environment) Origins(t *Template, line int) (all []Origin, err error) {
	env.Native = false
	e := &evaluation{env: env, template: t, main: t, mutable: t.mutates, isFile: t.isFile, origins: map[int]Origin{}}
	e.env.Budget = cmp.Or(env.Budget, &e.budget)
	err = try(func() {
		e.render(t, nil, false)
		first := 1 // the line in which a part starts
		for i, part := range e.out {
			text := e.text([]any{part})
			last := first + strings.Count(strings.TrimSuffix(text, "\n"), "\n")
			if first <= line && line <= last {
				origin := e.origins[i]
				if is[*syntax.Data](origin.Statement) {
					origin.Line += line - first
				}
				all = append(all, origin)
			}
			first += strings.Count(text, "\n")
		}
	})
	return all, err
}
