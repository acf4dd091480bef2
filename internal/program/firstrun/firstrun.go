// Package firstrun finds a task that fails on a new host, because only a later one creates what it needs.
//
// It follows a simulated run, and does not know what the real host has. So it reports an account or a path only if
// a later task creates it, no common system comes with it, and nothing that ran earlier may have made it.
// The same goes for PostgreSQL's roles.
// It also finds a checkout into a directory that an earlier task has put something into, and a unit whose own
// file keeps it from being enabled or started.
package firstrun

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/pip"
)

// Step is a task of a run.
type Step struct {
	Task    tasks.Task // nil if it is not known
	Title   string
	Host    string // on which it runs
	User    string // see [program.Step.User]
	Caller  program.Caller
	MayFail bool // the run goes on if it fails
}

// Machine is what a run has done to a new machine so far.
type Machine struct {
	first   map[effect.Resource]*Step // to use each account and path; nil if that may have existed
	filled  map[string]bool           // paths that may have anything below them
	links   map[string]bool           // those of them that may lead elsewhere
	unknown bool                      // anything may exist by now

	roles     roles
	occupants occupants
	units     units
}

// New returns a machine that has the accounts of a new system, and those given.
func New(logins ...string) *Machine {
	m := &Machine{
		first: map[effect.Resource]*Step{}, filled: map[string]bool{}, links: map[string]bool{},
		roles: roles{first: map[string]*Step{}}, units: units{files: map[string]unitFile{}},
	}
	for _, name := range logins {
		m.use(slices.Concat(effect.User.Of(name), effect.Group.Of(name), effect.Path.Of("/home/"+name)), nil)
	}
	return m
}

// AssumeAnything notes that from now on, any account, path, role and unit may exist.
func (m *Machine) AssumeAnything() {
	m.unknown, m.roles.unknown, m.occupants.unknown, m.units.unknown = true, true, true, true
}

// MayHaveAnything reports whether the machine has had a change whose result is not known.
func (m *Machine) MayHaveAnything() bool { return m.unknown }

// Assume notes that a task may have run before the first run. Nil stands for any task.
func (m *Machine) Assume(task tasks.Task) {
	d := declare(&Step{Task: task})
	m.roles.assume(d)
	m.occupants.assume(d)
	m.units.assume(d)
	for _, r := range d.uses() {
		delete(m.first, r)
	}
	if d.isOpaque() {
		clear(m.first)
	}
	m.use(d.uses(), nil)
	m.alter(d)
}

// Unchanged notes a step that was in sync, or has failed.
func (m *Machine) Unchanged(s *Step) {
	if m.unknown && m.roles.unknown && m.occupants.unknown && m.units.unknown {
		return
	}
	d := declare(s)
	m.roles.note(d, nil)
	m.occupants.note(d, false)
	m.units.note(d, false)
	if m.unknown {
		return
	}
	m.use(effect.User.Of(s.User), s) // its probe has run as that user
	if d.model == nil {              // one with a model creates nothing on a real host either
		m.use(d.uses(), nil)
		m.alter(d)
	}
}

// Changed notes a step that has made a change. It returns an error if that has created something too late,
// has cloned into an occupied directory, or has given a unit a state that it cannot have.
func (m *Machine) Changed(s *Step, created bool) error {
	d := declare(s)
	made := d.packageDirectories()
	if created {
		made = append(made, d.alters()...)
	}
	err := cmp.Or(m.findEarlyUse(d, made), m.roles.findEarlyUse(d, created), m.occupants.findObstacle(s, created), m.units.findImpossibleState(s))
	m.roles.note(d, s)
	m.units.note(d, created)
	_, isPip := s.Task.(pip.Packages) // its sample has the virtualenv already
	m.occupants.note(d, created || isPip)
	if !m.unknown {
		m.use(d.uses(), s)
		m.alter(d)
	}
	return err
}

// use notes the first step that has to do with some accounts and paths, and with the directories above those.
func (m *Machine) use(all []effect.Resource, s *Step) {
	for _, r := range all {
		if r.Kind != effect.Path {
			m.claim(r, s)
			continue
		}
		if isWithin(r.Name, m.filled) {
			continue
		}
		for ; r.Name != "/"; r.Name = path.Dir(r.Name) {
			m.claim(r, s)
		}
	}
}

func (m *Machine) claim(r effect.Resource, s *Step) {
	_, used := m.first[r]
	if !used {
		m.first[r] = s
	}
}

// alter notes what a task may have created besides the accounts and paths that it names.
func (m *Machine) alter(d declaration) {
	m.unknown = m.unknown || d.isOpaque()
	for _, name := range d.files {
		m.unknown = m.unknown || isWithin(path.Dir(name), m.links)
		switch {
		case d.altersAccounts():
			m.filled[name+"/bin"] = true // some systems have that in /etc/skel
		case slices.Contains(effect.AccountFiles(), name):
			m.unknown = true
		case !d.isDirectory():
			m.filled[name] = true
			m.links[name] = effect.Has(d.Effects, effect.NoDirectory)
		}
	}
}

// findEarlyUse returns an error if an earlier step has needed something that a later one has made.
func (m *Machine) findEarlyUse(later declaration, made []effect.Resource) error {
	for _, r := range made {
		earlier := m.first[r]
		if earlier == nil || earlier == later.step || earlier.MayFail || earlier.Host != later.step.Host {
			continue
		}
		if m.lacked(r, later) && declare(earlier).needs(r) {
			return tooEarly(earlier, describe(r), later.step)
		}
	}
	return nil
}

func tooEarly(earlier *Step, needed string, later *Step) error {
	return fmt.Errorf("host %s: %s needs %s, which only the later %s creates; a run on a new host fails unless that comes first. "+
		`If your hosts have it already, pass the later task's "after" sample to World.Prints`, earlier.Host, mention(earlier), needed, mention(later))
}

// lacked reports whether the new machine was without something that a task has created.
func (m *Machine) lacked(r effect.Resource, creator declaration) bool {
	if r.Kind != effect.Path {
		return !isStandardAccount(r.Name)
	}
	top := effect.Resource{Kind: effect.Path, Name: firstUnusual(r.Name)}
	switch {
	case top.Name == "":
		return false
	case path.Dir(r.Name) == "/etc": // systems have too many files there to list them
		isBelow := func(used effect.Resource) bool { return subpath.Below(used.Name, r.Name) }
		return creator.isDirectory() || slices.ContainsFunc(declare(m.first[r]).uses(), isBelow)
	case top == r, isForSites(path.Dir(top.Name)):
		return true
	}
	// If the recipe takes the top for granted, the host has software that may have brought the rest too.
	first := m.first[top]
	return first != nil && (!declare(first).needs(top) || !creator.needs(top))
}

// isWithin reports whether a clean, absolute path or a directory above it is in a set.
func isWithin(name string, set map[string]bool) bool {
	for !set[name] && name != "/" {
		name = path.Dir(name)
	}
	return set[name]
}

func mention(s *Step) string {
	if s.Caller == 0 {
		return s.Title
	}
	return s.Title + " (" + s.Caller.Short() + ")"
}

func describe(r effect.Resource) string {
	if r.Kind == effect.Path {
		return r.Name
	}
	return "the " + string(r.Kind) + " " + r.Name
}
