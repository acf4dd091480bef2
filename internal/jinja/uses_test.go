package jinja

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

func TestMentions(t *testing.T) {
	parse := func(text string) *syntax.Tree {
		tree, err := syntax.Parse(text, syntax.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return tree
	}
	for source, want := range map[string]string{
		`{{ a.b[0]['c'] }}{{ d[e.f].g }}`:                                   "[{a [b 0 c]} {d []} {e [f]}]",
		`{{ a if b else c }}`:                                               "[{a []} {b []} {c []}]",
		`{{ a.b.split(c) }}{{ range(d) }}{{ f() }}{{ omit }}`:               "[{a [b]} {c []} {d []}]",
		`{{ a }}{% set a = a.b %}{{ a.c }}`:                                 "[{a []} {a [b]}]",
		`{% for a in b if a %}{{ loop }}{% else %}{{ a.e }}{% endfor %}`:    "[{b []} {a [e]}]",
		`{% macro m(a=b) %}{{ a }}{% endmacro %}{{ m }}{{ a }}`:             "[{b []} {a []}]",
		`{% with a = 1, b = a %}{{ b }}{% endwith %}{{ b }}`:                "[{a []} {b []}]",
		`{% set a = 1 %}{% include 'x' %}{{ c }}{% import 'x' as d %}{{d}}`: "[{b []} {c []}]",
	} {
		uses := UsesOf(parse(source), func(string) *syntax.Tree { return parse(`{{ a }}{{ b }}{% set c = 1 %}`) })
		if got := fmt.Sprint(uses.Mentions); got != want {
			t.Errorf("%s: got %s, want %s", source, got, want)
		}
	}
}
