package main

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const header = `# The exported API; docs/internals/contributing.md explains it. Update it with: go tool mage docs
`

// marks follow "#" on a line of the list.
type marks struct{ promised, deprecated, unsupported bool }

func parseMarks(text string) marks {
	has := func(word string) bool { return slices.Contains(strings.Fields(text), word) }
	return marks{has("promised"), has("deprecated"), has("unsupported")}
}

func (m marks) String() string {
	text := ""
	if m.promised {
		text += " promised"
	}
	if m.deprecated {
		text += " deprecated"
	}
	if m.unsupported {
		text += " unsupported"
	}
	if text == "" {
		return ""
	}
	return " #" + text
}

// comparison is the list, brought up to date with the code.
type comparison struct {
	lines   map[string]marks // by name and signature; includes the broken promises
	changes []string         // that rewriting the list settles
	broken  []string         // promised lines that the code no longer has

	stored storedNames // of the code
}

func compareList(root string) (*comparison, error) {
	text, err := os.ReadFile(filepath.Join(root, listFile))
	if err != nil {
		return nil, err
	}
	m, err := load(root, false)
	if err != nil {
		return nil, err
	}
	names := newTypeNames(m)
	c := compare(parseList(string(text), names), listExports(m, names))
	c.stored = findStoredNames(m)
	return c, nil
}

// parseList returns the lines of a list, with today's names for the types in signatures.
func parseList(text string, names *typeNames) map[string]marks {
	lines := map[string]marks{}
	for line := range strings.Lines(text) {
		line, rest, _ := strings.Cut(line, "#")
		if name, signature, ok := strings.Cut(strings.TrimSpace(line), " "); ok {
			lines[name+" "+names.respell(signature)] = parseMarks(rest)
		}
	}
	return lines
}

func compare(listed map[string]marks, exports []export) *comparison {
	c := &comparison{lines: map[string]marks{}}
	for _, e := range exports {
		line := e.name + " " + e.signature
		// Whatever works with a promoted field or a pointer method works with a plain one.
		for _, weaker := range []string{e.name + " promoted " + e.signature, e.name + " pointer " + e.signature} {
			if was := listed[weaker]; was.promised {
				listed[line], listed[weaker] = was, marks{}
			}
		}
		c.lines[line] = marks{listed[line].promised, e.deprecated, e.unsupported}
	}
	for _, line := range slices.Sorted(maps.Keys(c.lines)) {
		if was, ok := listed[line]; !ok {
			c.changes = append(c.changes, "added: "+line)
		} else if was != c.lines[line] {
			c.changes = append(c.changes, "marks changed: "+line+c.lines[line].String())
		}
	}
	for _, line := range slices.Sorted(maps.Keys(listed)) {
		switch _, exists := c.lines[line]; {
		case exists:
		case listed[line].promised:
			c.lines[line] = listed[line]
			c.broken = append(c.broken, "promised, but removed or changed: "+line)
		default:
			c.changes = append(c.changes, "removed: "+line)
		}
	}
	return c
}

// text returns the new content of the list.
func (c *comparison) text(promiseAll bool) string {
	var b strings.Builder
	b.WriteString(header)
	for _, line := range slices.Sorted(maps.Keys(c.lines)) {
		m := c.lines[line]
		m.promised = m.promised || promiseAll
		b.WriteString(line + m.String() + "\n")
	}
	return b.String()
}
