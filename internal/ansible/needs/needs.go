// Package needs collects what a project needs besides hrun, and prints that as the table of --syntax-check.
// Package lint finds the needs.
package needs

import (
	"cmp"
	"context"
	"slices"
	"strings"
)

// Table is what some playbooks need. Its JSON form is promised. Adding something again changes nothing, since
// a play may be built more than once.
type Table struct {
	Core        Core           `json:"ansible_core"`
	Python      bool           `json:"python_on_hosts"`
	Collections []*Collection  `json:"collections"`   // sorted
	Roles       []string       `json:"missing_roles"` // that are in no collection
	Unreachable []*Unreachable `json:"unreachable"`
	Gaps        []Gap          `json:"not_followed"`
	Install     []string       `json:"install"` // commands

	Surveyed bool `json:"-"` // a playbook has been read far enough to tell its needs
}

// Core describes ansible-core.
type Core struct {
	Needed    bool `json:"needed"`
	Installed bool `json:"installed"`
}

// These stand in for the name of a collection.
const (
	Own     = "ansible.legacy" // the project's own plugins
	Unknown = "unknown"
)

// Collection is a row of the table.
type Collection struct {
	Name      string   `json:"name"`
	Installed bool     `json:"installed"`
	Python    bool     `json:"python_on_hosts"`
	Plugins   []Plugin `json:"plugins"` // sorted
}

// Plugin is a module, a plugin or a role that a project uses.
type Plugin struct {
	Kind   string `json:"kind"`             // such as "module" or "filter"
	Name   string `json:"name"`             // without its collection
	Reason string `json:"reason,omitempty"` // why hrun's own module of that name does not do
	Place  string `json:"place,omitempty"`  // of its first use
	Absent bool   `json:"absent,omitempty"` // what should have it is installed, and does not
}

// Use is a plugin with what it takes to run it.
type Use struct {
	Plugin
	Collection string
	Installed  bool   // the collection is
	Install    string // the command that installs it; may be empty
	Core       bool   // it needs ansible-core
	Python     bool   // it needs Python on a host
}

// Unreachable are the hosts that hrun cannot work on for the same reason.
type Unreachable struct {
	Hosts  []string `json:"hosts"`
	Reason string   `json:"reason"`
}

// Gap is a part of a project whose needs are not known.
type Gap struct {
	Place string `json:"place"`
	What  string `json:"what"`
}

// New returns an empty table, whose lists are not null in JSON.
func New() *Table {
	return &Table{Collections: []*Collection{}, Roles: []string{}, Unreachable: []*Unreachable{}, Gaps: []Gap{}, Install: []string{}}
}

type tableKey struct{}

// In returns a context in which building a play fills the table.
func (t *Table) In(ctx context.Context) context.Context { return context.WithValue(ctx, tableKey{}, t) }

// Of returns the table of a context, or nil.
func Of(ctx context.Context) *Table {
	t, _ := ctx.Value(tableKey{}).(*Table)
	return t
}

// Add records a use. Core.Installed must be set before.
func (t *Table) Add(u Use) {
	if u.Core && !t.Core.Needed && !t.Core.Installed {
		t.Install = slices.Insert(t.Install, 0, "pipx install ansible-core")
	}
	t.Core.Needed = t.Core.Needed || u.Core
	t.Python = t.Python || u.Python

	i, listed := slices.BinarySearchFunc(t.Collections, u.Collection, func(c *Collection, name string) int { return cmp.Compare(c.Name, name) })
	if !listed {
		t.Collections = slices.Insert(t.Collections, i, &Collection{Name: u.Collection, Installed: u.Installed})
		t.addCommand(u.Install)
	}
	c := t.Collections[i]
	c.Python = c.Python || u.Python
	i, listed = slices.BinarySearchFunc(c.Plugins, u.Plugin, func(a, b Plugin) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind)) })
	if !listed {
		c.Plugins = slices.Insert(c.Plugins, i, u.Plugin)
	}
}

// AddRole records a role that is not installed.
func (t *Table) AddRole(name, command string) {
	t.Roles = appendNew(t.Roles, name)
	t.addCommand(command)
}

// AddUnreachable records a host that hrun cannot work on.
func (t *Table) AddUnreachable(host, reason string) {
	i := slices.IndexFunc(t.Unreachable, func(u *Unreachable) bool { return u.Reason == reason })
	if i < 0 {
		t.Unreachable = append(t.Unreachable, &Unreachable{Hosts: []string{host}, Reason: reason})
		return
	}
	t.Unreachable[i].Hosts = appendNew(t.Unreachable[i].Hosts, host)
}

// AddGap records a part whose needs are not known, once for each place.
func (t *Table) AddGap(place, what string) {
	if !slices.ContainsFunc(t.Gaps, func(g Gap) bool { return g.Place == place }) {
		t.Gaps = append(t.Gaps, Gap{place, what})
	}
}

// addCommand joins the commands that install collections by their names.
func (t *Table) addCommand(command string) {
	const galaxy = "ansible-galaxy collection install "
	byName := func(c string) bool { return strings.HasPrefix(c, galaxy) && !strings.HasPrefix(c, galaxy+"-r ") }
	switch i := slices.IndexFunc(t.Install, byName); {
	case i >= 0 && byName(command):
		t.Install[i] += " " + strings.TrimPrefix(command, galaxy)
	case command != "":
		t.Install = appendNew(t.Install, command)
	}
}

func appendNew(list []string, item string) []string {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
