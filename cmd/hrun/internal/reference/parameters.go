package reference

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// family returns a table of a recipe and its sub-recipes.
func (g *generator) family(name string) string {
	table := header("Recipe", "Purpose")
	for _, r := range g.recipes {
		if r.Name == name || strings.HasPrefix(r.Name, name+"/") {
			table += row(code(r.Name), r.Doc)
		}
	}
	return table
}

// shared is the parameter that has a page of its own, because several recipes take it.
const shared = "proxy"

// entry is one row of a table of parameters, in Markdown except for the name.
type entry struct{ name, kind, value, text string }

// parameters returns the tables of a recipe's own parameters. It leaves out sections that the
// page of a similar recipe has.
func (g *generator) parameters(recipe string, similar ...string) (string, error) {
	all, err := g.entries(recipe)
	if err != nil {
		return "", err
	}
	for _, other := range similar {
		theirs, err := g.entries(other)
		if err != nil {
			return "", err
		}
		all = onlyDifferences(all, theirs, other+".md")
	}
	for i, e := range all {
		if e.name == shared {
			all[i].kind = fmt.Sprintf("[%s](%s.md)", e.kind, shared)
		}
	}
	return tables(slices.DeleteFunc(all, entry.isShared), ""), nil
}

// sharedParameters returns the tables of what two recipes have in common. Where their
// defaults differ, it gives both.
func (g *generator) sharedParameters(first, second string) (string, error) {
	var lists [2][]entry
	for i, recipe := range []string{first, second} {
		all, err := g.entries(recipe)
		if err != nil {
			return "", err
		}
		lists[i] = slices.DeleteFunc(all, func(e entry) bool { return !e.isShared() })
	}
	if !slices.EqualFunc(lists[0], lists[1], func(a, b entry) bool { return a.name == b.name }) {
		return "", fmt.Errorf("%s and %s have different parameters under %s", first, second, shared)
	}
	for i, e := range lists[0] {
		if other := lists[1][i].value; other != e.value {
			lists[0][i].value = fmt.Sprintf("%s: %s; %s: %s", first, e.value, second, other)
		}
	}
	return tables(lists[0], shared+"."), nil
}

func (e entry) isShared() bool { return strings.HasPrefix(e.name, shared+".") }

// keyOf returns the entry's name relative to a mapping, or to a list of mappings, that it is part of.
func (e entry) keyOf(parent string) (string, bool) {
	if key, ok := strings.CutPrefix(e.name, parent+"[]."); ok {
		return key, true
	}
	return strings.CutPrefix(e.name, parent+".")
}

// keysOf returns the entries below a parameter, with names that are relative to it.
func keysOf(all []entry, parent string) (keys []entry) {
	for _, e := range all {
		if key, ok := e.keyOf(parent); ok {
			e.name = key
			keys = append(keys, e)
		}
	}
	return keys
}

// onlyDifferences links each section that has the same keys on another page, and keeps only
// those of its rows that differ.
func onlyDifferences(all, theirs []entry, page string) (kept []entry) {
	sameName := func(a, b entry) bool { return a.name == b.name }
	linked := ""
	for _, e := range all {
		if _, below := e.keyOf(linked); below && slices.Contains(theirs, e) {
			continue
		}
		keys := keysOf(all, e.name)
		if keys != nil && e.name != shared && !strings.Contains(e.name, ".") && slices.EqualFunc(keys, keysOf(theirs, e.name), sameName) {
			e.kind, linked = fmt.Sprintf("[%s](%s#%s)", e.kind, page, e.name), e.name
		}
		kept = append(kept, e)
	}
	return kept
}

// withoutRepeats describes each set of keys once, under the first parameter that has it.
func withoutRepeats(all []entry) (kept []entry) {
	repeat := ""
	for _, e := range all {
		if _, below := e.keyOf(repeat); below {
			continue
		}
		keys := keysOf(all, e.name)
		first := slices.IndexFunc(kept, func(earlier entry) bool { return slices.Equal(keys, keysOf(all, earlier.name)) })
		if keys != nil && first >= 0 {
			e.kind, repeat = e.kind+", like "+code(kept[first].name), e.name
		}
		kept = append(kept, e)
	}
	return kept
}

// tables returns a table of the parameters right below prefix, and a section for each one
// that has nested parameters.
func tables(all []entry, prefix string) string {
	heading := func(title string) string {
		return "## " + title + "\n\n" + header("Parameter", "Type", "Default", "Description")
	}
	top, nested, section := heading("Parameters"), "", ""
	for _, e := range withoutRepeats(all) {
		line, name := row(code(e.name), e.kind, e.value, e.text), strings.TrimPrefix(e.name, prefix)
		end := strings.IndexAny(name, ".[")
		if end < 0 {
			top += line
			continue
		}
		if section != name[:end] {
			section = name[:end]
			nested += "\n" + heading(section)
		}
		nested += line
	}
	return top + nested
}

var onlyDefault = lazyregexp.New(`(?i)^(defaults?\b[^;]*)?$`)

// entries describes a recipe's parameters in inventory terms.
func (g *generator) entries(recipe string) ([]entry, error) {
	i := slices.IndexFunc(g.recipes, func(r cli.Recipe) bool { return r.Name == recipe })
	if i < 0 {
		return nil, fmt.Errorf("unknown recipe %q", recipe)
	}
	var all []entry
	for _, p := range parameter.List(g.recipes[i].Defaults) {
		comment, err := g.source.Comment(p)
		if err != nil {
			return nil, err
		}
		if _, seen := g.comments[p.Key()]; !seen && onlyDefault().MatchString(comment) {
			g.undescribed = append(g.undescribed, fmt.Sprintf("%s.%s (%s)", recipe, p.Name, p.Key()))
		}
		g.comments[p.Key()] = comment
		d := p.Describe(comment)
		value := cmp.Or(escape(g.recipes[i].DefaultTexts[p.Name]), code(cmp.Or(p.Default, d.Default)), escape(d.DefaultText))
		all = append(all, entry{p.Name, p.Type, value, escape(d.Text)})
	}
	return all, nil
}
