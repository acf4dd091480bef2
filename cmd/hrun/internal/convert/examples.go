package convert

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// The limits of examples, which could otherwise multiply or refer to themselves.
const (
	maxExamples     = 64
	maxExampleDepth = 8
)

var (
	firstExpression = lazyregexp.New(`(?s)^(.*?)\{\{\s*(.*?)\s*\}\}(.*)$`)
	plainReference  = lazyregexp.New(`^(\w+)(?:\.(\w+))?$`)
)

// examples implements [typed.Call.Examples].
func (s *source) examples(name string) []string {
	n, _ := s.args.Get(name)
	if slices.Contains([]string{"dest", "path", "src"}, name) {
		s.notePathStart(n.Text, 0)
	}
	return s.expansions(n.Text, "/x", 0)
}

// notePathStart notes the variables that the template of a path starts with.
func (s *source) notePathStart(text string, depth int) {
	m := firstExpression().FindStringSubmatch(text)
	if m == nil || m[1] != "" || depth > maxExampleDepth {
		return
	}
	if s.pathStarts == nil {
		s.pathStarts = map[string]bool{}
	}
	s.pathStarts[m[2]] = true
	for _, n := range s.referents(m[2]) {
		s.notePathStart(n.Text, depth+1)
	}
}

// expansions fills in a template. An unknown value at its start becomes first.
func (s *source) expansions(text, first string, depth int) (all []string) {
	m := firstExpression().FindStringSubmatch(text)
	switch {
	case depth > maxExampleDepth || strings.Contains(text, "{%"):
		return []string{first}
	case m == nil:
		return []string{text}
	case m[1] != "":
		first = "x"
	}
	var middles []string
	for _, n := range s.referents(m[2]) {
		if n.Kind == value.Text && n.Text != "" {
			middles = append(middles, s.expansions(n.Text, first, depth+1)...)
		}
	}
	if middles == nil {
		middles = []string{first}
	}
	for _, end := range s.expansions(m[3], "x", depth) {
		for _, middle := range middles {
			all = append(all, m[1]+middle+end)
		}
	}
	slices.Sort(all)
	all = slices.Compact(all)
	return all[:min(len(all), maxExamples)]
}

// referents returns the values that the role writes for an expression such as dir or item.path.
func (s *source) referents(expression string) (found []value.Node) {
	m := plainReference().FindStringSubmatch(expression)
	if m == nil {
		return nil
	}
	if loop := s.c.task.Loop; loop != nil && loopVariable(loop) == m[1] {
		found = loop.Items.Items
		if list := firstExpression().FindStringSubmatch(loop.Items.Text); list != nil {
			for _, n := range s.writtenValues(list[2]) {
				found = slices.Concat(found, n.Items)
			}
		}
	} else {
		found = s.writtenValues(m[1])
	}
	if m[2] == "" {
		return found
	}
	var keys []value.Node
	for _, n := range found {
		if key, ok := n.Get(m[2]); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

func (s *source) writtenValues(name string) []value.Node {
	if l, ok := s.c.local(name); ok && l.node != nil {
		return []value.Node{*l.node}
	} else if v := s.find(name); v != nil && !ok {
		return v.values
	}
	return nil
}
