// Package undo is the recipe that takes a run back, from the records of its hosts.
//
// It reduces the run to two states of each path and unit: the one from before its first change, and the one that
// it has left. So a path is restored once however often it was written, and an undo that was interrupted only has
// to be repeated. All paths of a host are read and judged before the first one is changed.
package undo

import (
	"fmt"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/restore"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Recipe undoes one run. A host whose record lacks the run is left alone.
type Recipe struct {
	Run   string // its whole ID
	Hosts []inventory.Host

	// AsRoot are the hosts on which root has a record of the run, besides another account. They come last.
	AsRoot []inventory.Host

	Partial bool // leave the paths that cannot be restored, and restore the others
	Force   bool // also restore the paths that have changed since

	// Serial replaces the default: one host at a time if the undo stops or restarts a unit, and otherwise all at once.
	Serial recipes.Batches
}

// Build implements [recipes.Recipe].
func (r Recipe) Build(p *recipes.Play) error {
	var notes notes
	asRoot := map[string]work{}
	interrupts := false
	stages := []*recipes.Stage{p.Stage("undo "+r.Run, r.Hosts, recipes.RoleFunc(func(h *recipes.Host) error {
		first, second, known := r.readBoth(h)
		if !known {
			return nil
		}
		notes.add(h.Name, slices.Concat(first.notReversed(r.Partial), second.notReversed(r.Partial)))
		if refused := slices.Concat(first.refused(), second.refused()); refused != nil && !r.Partial {
			h.Do(refusal{Run: r.Run, Paths: refused})
			return nil
		}
		interrupts = interrupts || slices.ContainsFunc(slices.Concat(first.units, second.units), unit.interrupts)
		asRoot[h.Name] = second
		first.addTo(h)
		return nil
	}))}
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
	record *hostrecord.Record
	log    *hostrecord.Log // nil if the account has not recorded the run
	paths  []*target       // in the order in which they are restored
	units  []unit

	hasSystemd    bool // only known if it matters
	reloadsForAll bool // the run has had systemd reload, so a generator may read any of its files
}

// read asks for the facts of a host, and returns false until it has them all.
func (r Recipe) read(h *recipes.Host, account string) (w work, known bool) {
	name := "record of " + account
	printed, known := h.Fact(name, hostrecord.Read)
	if !known {
		return w, false
	}
	var err error
	w.record, err = hostrecord.Parse(printed)
	if err != nil {
		h.RefuseFact(name, err)
		return w, false
	}
	w.log = w.record.Log(r.Run)
	if w.log == nil {
		return w, true
	}
	w.paths = targets(w.log)
	inheritSecrecy(w.paths, w.record.Logs)
	if trees := unfinishedTrees(w.log); trees != nil {
		printed, known := h.Fact("trees of "+account, listTrees(trees))
		if !known {
			return w, false
		}
		w.paths = append(w.paths, unlisted(w.log, printed)...)
	}
	if !w.survey(h, "paths of "+account, r.Force) {
		return w, false
	}
	w.paths = arrange(w.paths)
	w.units = units(w.log, w.paths)
	known = w.askSystemd(h, "systemd of "+account)
	return w, known
}

// survey reads and judges all paths. It returns false while the fact is not known.
func (w work) survey(h *recipes.Host, name string, force bool) bool {
	var queries []restore.Query
	for _, t := range w.paths {
		if t.copy != "" {
			t.copy = path.Join(w.record.Dir, t.copy)
		}
		queries = append(queries, restore.Query{Path: t.path, Copy: t.copy, Was: t.before})
	}
	printed, known := h.Fact(name, restore.Survey(path.Join(w.record.Dir, w.log.Dir, "log"), queries))
	if !known {
		return false
	}
	found, logged, err := restore.ParseSurvey(printed, queries)
	if err != nil {
		h.RefuseFact(name, err)
		return false
	}
	for _, t := range w.paths {
		t.now = found[t.path]
	}
	judge{work: w, logged: logged, force: force}.all()
	return true
}

// addTo gives the host its tasks. Each change marks the restarts as pending before it starts, so they
// survive an undo that is killed.
func (w work) addTo(h *recipes.Host) {
	var changes []recipes.Step
	for _, u := range w.units {
		if t := u.shutDown(); t != nil {
			h.Task(t)
		}
	}
	for _, t := range w.paths {
		if t.verdict == restorable {
			changes = append(changes, h.Task(t.task()).Notify(w.daemonReload(h, t.path)))
		}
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

// refused describes the paths that stop the undo.
func (w work) refused() (lines []string) {
	for _, t := range w.paths {
		if t.verdict == refused {
			lines = append(lines, fmt.Sprintf("%s %s", t.path, t.why))
		}
	}
	slices.Sort(lines)
	return lines
}
