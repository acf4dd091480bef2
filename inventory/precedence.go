package inventory

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// precedence finds variables that Ansible and playbooks resolve differently from Go recipes: they
// let group_vars override inline variables, even those of a closer group.
type precedence struct {
	draft    *draft
	disputed []string // group variables that are set both inline and in group_vars
	told     map[conflict]bool
}

// conflict is two values of a variable, the first of a group.
type conflict struct {
	ours, theirs value.Place
	group        string
}

func (d *draft) newPrecedence() *precedence {
	p := &precedence{draft: d, told: map[conflict]bool{}}
	inFiles := map[string]bool{}
	for _, g := range d.groups {
		for _, e := range g.files {
			inFiles[e.Key] = true
		}
	}
	for _, g := range d.groups {
		for _, e := range g.inline {
			if name := e.Key; inFiles[name] && !slices.Contains(p.disputed, name) {
				p.disputed = append(p.disputed, name)
			}
		}
	}
	slices.Sort(p.disputed)
	return p
}

// matters reports whether the order can change a variable of a host with these groups.
func (p *precedence) matters(groups []string) bool {
	return slices.ContainsFunc(p.disputed, func(name string) bool {
		inFile := false
		for _, group := range groups {
			g := p.draft.groups[group]
			if _, inline := g.inline.Get(name); inline && inFile {
				return true
			}
			if _, set := g.files.Get(name); set {
				inFile = true
			}
		}
		return false
	})
}

// warn reports conflicts among a host's groups, given in order of increasing precedence.
// Each pair of lines is reported once.
func (p *precedence) warn(h *draftHost, groups []string) {
	for _, name := range p.disputed {
		_, inline := h.inline.Get(name)
		_, file := h.files.Get(name)
		if inline || file || slices.ContainsFunc(groups, func(g string) bool { _, set := p.draft.groups[g].play.Get(name); return set }) {
			continue
		}
		var ours, theirs value.Node
		var of string
		for _, group := range groups {
			g := p.draft.groups[group]
			if n, ok := g.inline.Get(name); ok {
				ours, of = n, group
			}
			if n, ok := g.files.Get(name); ok {
				ours, theirs = n, n
			}
		}
		between := conflict{ours.Place, theirs.Place, of}
		if theirs.Place.File == "" || ours.Same(theirs) || p.told[between] {
			continue
		}
		p.told[between] = true
		p.draft.warn(warning.AnsibleDifference, ours.Place, "for Go recipes, %s of group %s overrides %s, because that group is closer "+
			"to the host; playbooks use the value from group_vars, as Ansible does", name, of, theirs.Place)
	}
}
