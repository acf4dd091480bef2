package needs

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
)

// listWidth is where the list of a collection's plugins wraps.
const listWidth = 60

// Text returns the table for a terminal. Abbreviate joins the names of hosts.
func (t *Table) Text(abbreviate func(hosts []string) string) string {
	var unreachable []string
	for _, u := range t.Unreachable {
		unreachable = append(unreachable, abbreviate(u.Hosts)+": "+u.Reason)
	}
	parts := []string{
		t.rows(),
		section("Hosts that hrun cannot reach:", unreachable),
		section("Not followed, so these may need more:", t.gaps()),
		t.conclusion(),
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "\n")
}

// gaps returns one line for those that differ only in their places.
func (t *Table) gaps() (lines []string) {
	counts := map[string]int{}
	for _, g := range t.Gaps {
		counts[g.What]++
	}
	for _, g := range t.Gaps {
		switch n := counts[g.What]; {
		case n == 1:
			lines = append(lines, g.Place+": "+g.What)
		case n > 1:
			lines = append(lines, fmt.Sprintf("%s: %s (and %d more)", g.Place, g.What, n-1))
		}
		delete(counts, g.What)
	}
	return lines
}

func section(title string, lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return title + "\n  " + strings.Join(lines, "\n  ") + "\n"
}

func (t *Table) rows() string {
	if len(t.Collections)+len(t.Roles) == 0 {
		return ""
	}
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	row := func(name, installed, python string, uses ...string) {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", name, installed, python, strings.Join(wrap(uses), ",\n\t\t\t"))
	}
	row("needs", "installed", "Python on hosts", "for")
	if t.Core.Needed {
		row("ansible-core", yesOrNo(t.Core.Installed), "", "the modules and plugins below")
	}
	for _, c := range t.Collections {
		name := c.Name
		if name == Own {
			name = "this project"
		}
		var uses []string
		for _, p := range c.Plugins {
			uses = append(uses, p.label())
		}
		row(name, yesOrNo(c.Installed), yesOrNo(c.Python), uses...)
	}
	if len(t.Roles) > 0 {
		row("roles", "no", "", t.Roles...)
	}
	_ = w.Flush() // a builder does not fail
	return b.String()
}

func (p Plugin) label() string {
	switch {
	case p.Absent:
		return p.Name + " (no such " + p.Kind + ")"
	case p.Reason != "":
		return p.Name + " (" + p.Reason + ")"
	case p.Kind != "module":
		return p.Name + " (" + p.Kind + ")"
	}
	return p.Name
}

func yesOrNo(yes bool) string {
	if yes {
		return "yes"
	}
	return "no"
}

// wrap joins items with commas, into lines of about [listWidth].
func wrap(items []string) (lines []string) {
	for _, item := range items {
		last := len(lines) - 1
		if last < 0 || len(lines[last])+len(item) > listWidth {
			lines = append(lines, item)
		} else {
			lines[last] += ", " + item
		}
	}
	return lines
}

// conclusion says what to do.
func (t *Table) conclusion() string {
	text := section("To install what is missing:", t.Install)
	if !t.Core.Installed && slices.ContainsFunc(t.Collections, func(c *Collection) bool { return c.Name == Unknown }) {
		text += "Then check again: only ansible-core knows the collection of a short name.\n"
	} else if t.has(func(c *Collection, p Plugin) bool { return p.Kind == "role" && !c.Installed }) || len(t.Roles) > 0 {
		text += "Then check again, for what the roles need.\n"
	}
	if t.has(func(_ *Collection, p Plugin) bool { return p.Absent }) {
		text += "Correct the names marked \"no such\", or install a release that has them.\n"
	}
	switch {
	case text != "":
		return text
	case len(t.Gaps)+len(t.Unreachable) > 0:
		return "For the rest, nothing has to be installed on the control node.\n"
	case len(t.Collections) > 0:
		return "The control node has all that is needed.\n"
	}
	return "Nothing is needed besides hrun: no ansible-core, and no Python on hosts.\n"
}

func (t *Table) has(wanted func(*Collection, Plugin) bool) bool {
	return slices.ContainsFunc(t.Collections, func(c *Collection) bool {
		return slices.ContainsFunc(c.Plugins, func(p Plugin) bool { return wanted(c, p) })
	})
}
