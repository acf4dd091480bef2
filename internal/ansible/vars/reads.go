package vars

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// Reads is told what a task reads on the control node, for a saved plan.
type Reads interface {
	File(path string)     // it may also be a directory that is only searched
	LookedUp(path string) // the same, for a lookup
	Env(name, text string)
}

func (v *View) noteFile(path string) {
	switch reads := v.root.scope.Reads; {
	case reads == nil || v.login:
	case v.seeking:
		reads.LookedUp(path)
	default:
		reads.File(path)
	}
}

// Find is [View.Find], for a lookup.
func (s *surroundings) Find(kind, name string) (string, error) {
	s.seeking = true
	defer func() { s.seeking = false }()
	return s.View.Find(kind, name)
}

// noteLookup notes the answers that do not follow from the files that a lookup has found.
func (v *View) noteLookup(q request, found []any) {
	v.noteEnvironment(q, found)
	reads := v.root.scope.Reads
	if reads == nil || v.login {
		return
	}
	switch q.plugin[strings.LastIndexByte(q.plugin, '.')+1:] {
	case "env":
		for i, term := range q.terms {
			if len(found) == len(q.terms) {
				reads.Env(fmt.Sprint(term), fmt.Sprint(found[i]))
			}
		}
	case "fileglob":
		for _, path := range found {
			reads.File(fmt.Sprint(path))
		}
	}
}

// Trace tells [Scope.Reads] what some templates would read, although evaluating them stops at a value
// that is not known. It follows their variables and includes by their text, and runs only the lookups
// that read the control node. The view must be one that looks ahead. It returns the names and the paths
// that it has followed.
func (v *View) Trace(nodes []value.Node, templateFiles ...string) map[string]bool {
	t := tracer{View: v, seen: map[string]bool{}}
	t.nodes(nodes...)
	for _, path := range templateFiles {
		t.file(path)
	}
	return t.seen
}

// NamesRead is like [View.Trace], but also finds the names that are computed. If one has no value outside its
// template, as in a loop, it evaluates that template, up to a lookup with effects or a plugin in Python.
func (v *View) NamesRead(nodes []value.Node, templateFiles ...string) map[string]bool {
	t := tracer{View: v, seen: map[string]bool{}, computesNames: true}
	for _, n := range nodes {
		t.nodes(n)
		t.findMissed(func() { _, _ = v.Value(n) }) // the task reports these errors
	}
	for _, path := range templateFiles {
		t.file(path)
		t.findMissed(func() { _, _ = v.Render(path, nil) })
	}
	return t.seen
}

// findMissed follows the variables that an evaluation reads. That may be slow, so it is only made for a missed name.
func (t *tracer) findMissed(evaluate func()) {
	if !t.missedName {
		return
	}
	var read []string
	t.Observe(func(a Access) { read = append(read, a.Name) })
	evaluate()
	t.Observe(nil)
	for _, name := range read {
		t.name(name)
	}
	t.missedName = false
}

type tracer struct {
	*View
	seen          map[string]bool // variables and paths
	computesNames bool
	missedName    bool // it could not compute that of a variable or a template
}

var (
	tags       = lazyregexp.New(`(?s)\{\{.*?\}\}|\{%.*?%\}`)
	readers    = lazyregexp.New(`\b(?:lookup|query|q)\(\s*['"](?:\w+\.\w+\.)?(env|file|unvault|template|fileglob|first_found|ini|csvfile)['"]\s*,`)
	beforeName = lazyregexp.New(`\b(?:(?:lookup|query|q)\(\s*['"](?:\w+\.\w+\.)?vars['"]\s*,|(?:vars|hostvars\[[^]]*\])(?:\[|\.get\())`)
	includeTag = lazyregexp.New(`(?s)^\{%[-+]?\s*(?:include|import|from|extends)\s+(.*?)(?:\s+(?:as|import|ignore|with|without)\b.*?)?\s*[-+]?%\}$`)
)

func (t *tracer) first(key string) bool {
	seen := t.seen[key]
	t.seen[key] = true
	return !seen
}

func (t *tracer) nodes(nodes ...value.Node) {
	for _, n := range nodes {
		if n.Kind == value.Text {
			t.text(n.Text, "")
		}
		t.nodes(n.Items...)
		for _, e := range n.Pairs {
			t.nodes(e.Value)
		}
	}
}

// text follows a template. Dir is that of its file, or empty.
func (t *tracer) text(text, dir string) {
	for _, tag := range tags().FindAllString(text, -1) {
		for name := range wordscan.Names(tag) {
			t.name(name)
		}
		if t.computesNames {
			t.computedNames(tag)
		}
		for _, at := range readers().FindAllStringSubmatchIndex(tag, -1) {
			if terms := tag[at[1]:]; tag[at[2]:at[3]] == "template" {
				t.templates(terms[:endOf(terms, ",)")], "")
			} else {
				t.try(tag[at[0]:at[1]] + terms[:endOf(terms, ")")] + ")")
			}
		}
		if match := includeTag().FindStringSubmatch(tag); match != nil {
			t.templates(match[1], dir)
		}
	}
}

// name follows a variable.
func (t *tracer) name(name string) {
	if t.first(name) {
		for d := range t.declarations(name) {
			t.nodes(d.node)
		}
	}
}

// computedNames follows the variables that a tag reads as in vars[name].
func (t *tracer) computedNames(tag string) {
	for _, at := range beforeName().FindAllStringIndex(tag, -1) {
		rest := tag[at[1]:]
		got := t.try(rest[:endOf(rest, ",)]")])
		t.missedName = t.missedName || got == nil
		if name, ok := asText(got); ok {
			t.name(name)
		}
	}
}

// try returns the value of an expression, or nil if it has none yet.
func (t *tracer) try(expression string) any {
	got, _ := t.Expression(value.Node{Kind: value.Text, Text: expression})
	return got
}

// templates follows the template files that an expression names.
func (t *tracer) templates(expression, dir string) {
	got := t.try(expression)
	t.missedName = t.missedName || got == nil
	names, isList := jinja.List(got)
	if !isList {
		names = []any{got}
	}
	for _, name := range names {
		if name, ok := asText(name); ok {
			if _, path, err := t.loader(dir)(name); err == nil {
				t.file(path)
			}
		}
	}
}

func (t *tracer) file(path string) {
	if t.first(path) {
		content, _, _ := t.readTemplate(path) // what cannot be read includes nothing
		t.text(string(content), filepath.Dir(path))
	}
}

// endOf returns the position of the first of some characters that is outside quotes and brackets.
func endOf(text, characters string) int {
	depth, quote := 0, rune(0)
	for i, c := range text {
		switch {
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '\'' || c == '"':
			quote = c
		case depth == 0 && strings.ContainsRune(characters, c):
			return i
		case strings.ContainsRune("([{", c):
			depth++
		case strings.ContainsRune(")]}", c):
			depth--
		}
	}
	return len(text)
}
