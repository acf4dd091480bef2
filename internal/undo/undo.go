// Package undo is the recipe that takes a run back, from the records of its hosts.
//
// Each host decides what it restores before its first change; see package restore. This package turns that into
// tasks, warnings and refusals. A path is restored once however often it was written, so an undo that was
// interrupted only has to be repeated.
//
// Both packages may import recipes and tasks, but not the runner.
package undo

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/undo/restore"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Recipe undoes one run. A host whose record lacks the run is left alone.
type Recipe struct {
	Run   string // its whole ID
	Hosts []inventory.Host

	// AsRoot are the hosts on which root has a record of the run, besides another account. They come last.
	AsRoot []inventory.Host

	Partial bool // leave the tasks that cannot be reversed, and reverse the others
	Force   bool // also restore the paths that have changed since

	// Serial replaces the default: one host at a time if the undo stops or restarts a unit, and otherwise all at once.
	Serial recipes.Batches
}

// Build implements [recipes.Recipe].
func (r Recipe) Build(p *recipes.Play) error {
	var notes notes
	asRoot := map[string]work{}
	interrupts := false
	stages := []*recipes.Stage{p.Stage("undo "+r.Run, r.Hosts)}
	decided, final := r.decideAll(stages[0].Hosts)
	for _, h := range stages[0].Hosts {
		both, known := decided[h.Name]
		if !known {
			continue
		}
		first, second := both[0], both[1]
		if refusal, refused := r.refusal(final, first, second); refused {
			h.Do(refusal)
			continue
		}
		notes.add(h.Name, slices.Concat(first.notReversed(), second.notReversed()))
		interrupts = interrupts || slices.ContainsFunc(slices.Concat(first.units, second.units), unit.interrupts)
		asRoot[h.Name] = second
		first.addTo(h)
	}
	if r.AsRoot != nil {
		stages = append(stages, p.Stage("undo "+r.Run+" as root", r.AsRoot, recipes.RoleFunc(func(h *recipes.Host) error {
			if w, known := asRoot[h.Name]; known {
				w.addTo(h)
			}
			return nil
		})))
	}
	for _, s := range stages {
		s.Serial = r.Serial
		if r.Serial == nil && interrupts && len(s.Hosts) > 1 {
			s.Serial = recipes.Batches{recipes.Hosts(1)}
		}
	}
	notes.warn(p)
	return nil
}

// decideAll returns the work of the hosts whose facts are known, by name, and whether any has a recipe that is not
// to be undone.
func (r Recipe) decideAll(hosts []*recipes.Host) (decided map[string][2]work, final bool) {
	decided = map[string][2]work{}
	for _, h := range hosts {
		first, second, known := r.readBoth(h)
		if known {
			decided[h.Name] = [2]work{first, second}
			final = final || first.Final || second.Final
		}
	}
	return decided, final
}

// readBoth returns the work in the host's account, and then that as root. The engine gathers the facts of one
// round in one account, so root's have to wait.
func (r Recipe) readBoth(h *recipes.Host) (first, second work, known bool) {
	first, known = r.read(h, "the first account")
	i := slices.IndexFunc(r.AsRoot, func(root inventory.Host) bool { return root.Name == h.Name })
	if !known || i < 0 {
		return first, second, known
	}
	own := h.Connection
	h.Connection = r.AsRoot[i].Connection
	second, known = r.read(h, "root")
	h.Connection = own
	return first, second, known
}

// work is the undo of one run in one account.
type work struct {
	restore.Decision
	record *hostrecord.Record
	log    *hostrecord.Log // nil if the account has not recorded the run
	paths  []restore.Path  // in the order in which they are restored
	units  []unit

	hasSystemd bool // only known if it matters
}

// read asks for the facts of a host, and returns false until it has them all.
func (r Recipe) read(h *recipes.Host, account string) (w work, known bool) {
	name := "record of " + account
	printed, known := h.Fact(name, hostrecord.ReadPresent)
	if !known {
		return w, false
	}
	var err error
	w.record, err = hostrecord.Parse(printed)
	if err != nil {
		h.RefuseFact(name, err)
		return w, false
	}
	h.Conceal(secret.Convert(w.record.Secrets, sh.NewSecret)...)
	w.log = w.record.Log(r.Run)
	if w.log == nil {
		return w, true
	}
	name = "paths of " + account
	printed, known = h.Fact(name, restore.Decide(r.Run, r.Force))
	if !known {
		return w, false
	}
	w.Decision, err = restore.ParseDecision(printed, w.record.Dir)
	if err != nil {
		h.RefuseFact(name, err)
		return w, false
	}
	w.paths = w.pathTasks()
	for _, u := range w.Units {
		w.units = append(w.units, unit{Unit: u})
	}
	w.completeEarlierLog()
	if !slices.ContainsFunc(w.Pending, isHandler) { // a rolling update would have no work
		w.Pending = nil
	}
	known = w.askSystemd(h, "systemd of "+account)
	return w, known
}

func isHandler(m hostrecord.Marker) bool {
	marker, _ := program.MarkerOf(m.File)
	return !marker.IsUpdate()
}

// addTo gives the host its tasks. Each change marks the restarts as pending before it starts, so they
// survive an undo that is killed. Later runs recognize those markers by the name of this file; see handlerid.OfUndo.
func (w work) addTo(h *recipes.Host) {
	for _, m := range w.Pending {
		h.Task(restore.Pending{Marker: m})
	}
	if len(w.Marks) > 0 {
		h.Task(restore.Marks{Paths: w.Marks})
	}
	var changes []recipes.Step
	for _, u := range w.units {
		if t := u.shutDown(); t != nil {
			h.Task(t)
		}
	}
	for _, t := range w.paths {
		changes = append(changes, h.Task(t).Notify(w.daemonReload(h)))
	}
	if slices.ContainsFunc(w.units, func(u unit) bool { return u.bringUp() != nil }) {
		h.Flush()
	}
	for _, u := range w.units {
		if t := u.bringUp(); t != nil {
			h.Task(t)
		}
	}
	for _, u := range w.units {
		repeat := u.handler(h)
		for _, step := range changes {
			step.Notify(repeat)
		}
	}
	if len(h.Work) == 0 {
		h.Do(recipes.Message{Name: "record", Text: "nothing to restore"})
	}
}
