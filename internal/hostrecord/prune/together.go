package prune

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/printable"
)

// group is a role or, for tasks outside roles, a play or the recipes of a run. What one has made may only work together.
type group struct {
	kind string // "role", "play" or "recipe"
	key  Key
}

// origin is the task that has made a leftover.
type origin struct {
	group
	task Key
}

// RoleKey returns [Maker.Role] for the name of a role's directory.
func RoleKey(name string) Key { return KeyOf("role", name) }

var placeInRole = lazyregexp.New(`(?:^|/)roles/(?:[^/]+/)*?([^/]+)/(?:tasks|handlers)/`)

func originOf(r *hostrecord.Record, c claim) origin {
	role := c.Role
	if m := placeInRole().FindStringSubmatch(latestOf(r, c).Place); m != nil { // the claims of earlier builds lack the role
		role = cmp.Or(role, RoleKey(m[1]))
	}
	switch {
	case role != 0:
		return origin{group{"role", role}, c.Task}
	case c.isInterpreted():
		return origin{group{"play", c.play()}, c.Task}
	}
	return origin{group{kind: "recipe"}, c.Task}
}

// remainder is a leftover that stays, and so keeps the others of its group.
type remainder struct {
	name    string // in words
	task    Key
	isUnit  bool
	hasTask bool // see [lapse]
}

// remainders has those of each group.
type remainders map[group][]remainder

func (all remainders) addPath(c *candidate) {
	// An earlier release or backup says nothing about the tasks that are gone.
	isOneOfSeries := c.hasTask && (c.reason != "" || c.isDated)
	if c.routine || isOneOfSeries {
		return
	}
	for _, by := range c.makers {
		hasData := by.kind == "role" && c.Created && c.now.occupied
		if c.now.Type != hostrecord.Directory || hasData {
			all[by.group] = append(all[by.group], remainder{printable.Text(c.Path), by.task, c.unit != "", c.hasTask})
		}
	}
}

// reasonFor returns why a path stays with its group, or "". The tasks of a play often have nothing in common. So
// outside a role, an item that has left a loop is kept neither by other items nor by the files of removed tasks.
func (all remainders) reasonFor(c *candidate) string {
	for _, by := range c.makers {
		for _, r := range all[by.group] {
			isUnrelated := r.task == by.task || c.hasTask && !r.hasTask
			if r.isUnit || by.kind == "role" || !isUnrelated {
				return r.name + " of the same " + by.kind + " stays"
			}
		}
	}
	return ""
}

// keepTogether keeps those of the safe paths that something which stays may need.
func (s *search) keepTogether(paths, safe []*candidate, others []other) {
	staying := remainders{}
	for _, o := range others {
		for _, by := range o.makers {
			if o.Kind == effect.Unit && !o.routine {
				staying[by.group] = append(staying[by.group], remainder{"the unit " + printable.Text(o.Name), by.task, true, o.hasTask})
			}
		}
	}
	byPath := map[string]*candidate{}
	for _, c := range paths {
		byPath[c.Path] = c
		if c.kept.reason != "" {
			staying.addPath(c)
		}
	}
	for _, c := range paths {
		end, _ := s.links.resolve(c.Path)
		if target := byPath[end]; target != nil && target != c {
			target.namedBy = append(target.namedBy, c.Path)
		}
	}
	stays := func(name string) bool { return byPath[name] == nil || byPath[name].kept.reason != "" }
	for before := -1; before != len(safe); { // what is kept may keep more
		before = len(safe)
		for _, c := range safe {
			reason := staying.reasonFor(c)
			if i := slices.IndexFunc(c.namedBy, stays); i >= 0 {
				reason = printable.Text(c.namedBy[i]) + " refers to it"
			}
			if reason != "" {
				c.kept = objection{reason, byDirectory}
				staying.addPath(c)
			}
		}
		safe = slices.DeleteFunc(safe, func(c *candidate) bool { return c.kept.reason != "" })
	}
}
