package converge

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
)

// A flow's handlers are not known before its stage, so their namesakes are dealt with one record at a time.
// A claim does no I/O: the host is brought in line when the flow rewrites or removes the record.
//
// Invariant: by then, the work that a namesake has left in the record is set aside. A copy is removed only after
// all that it stands for is done, or has a record again.

// takenCopy is a copy that its own handler has claimed.
type takenCopy struct {
	name   string
	beside []program.Record // the other markers that it stands for
}

// introduce notes who completes the records of a name. The uses of a role may share one.
func (p *pendingHandlers) introduce(c program.Claimant) {
	known := p.claimants[c.Name]
	c.ID = program.HandlerID(handlerid.ID(known.ID).With(handlerid.ID(c.ID)))
	if c.InPlay == nil {
		c.InPlay = func(string) bool { return false }
	}
	set(&p.claimants, c.Name, c)
}

// ownerOf returns the ID of this run's handler for a record, and a test for the other markers of its play.
func (p *pendingHandlers) ownerOf(name string) (id handlerid.ID, inPlay func(string) bool) {
	c, hasClaimed := ofRecord(p.claimants, name)
	id = handlerid.ID(c.ID)
	if declared, inRecipe := ofRecord(p.declared, name); inRecipe && id.IsZero() {
		id = declared()
	}
	return id, func(marker string) bool { return hasClaimed && c.InPlay(marker) }
}

// claimAll returns the records of earlier runs that belong to a handler, each only once.
func (p *pendingHandlers) claimAll(belongs func(program.Record) bool) (claimed []program.Record) {
	if len(p.unclaimed) == 0 {
		return nil
	}
	for _, file := range slices.Sorted(maps.Keys(p.unclaimed)) {
		stored := p.unclaimed[file]
		r := stored
		r.Notes = handlerid.Values(stored)
		name, isCopy := handlerid.Original(stored)
		id, inPlay := p.ownerOf(cmp.Or(name, r.Name))
		restored := id.Restore(stored, inPlay)
		if restored != nil {
			r.Name = name
		}
		isOfOther := isCopy && restored == nil && !id.IsZero()
		if isOfOther || !belongs(r) {
			continue
		}
		r.Drop = p.howToDrop(stored)
		r.Foreign = id.Foreign(stored)
		claimed = append(claimed, r)
		p.claim(file)
		if restored != nil {
			p.take(name, takenCopy{name: stored.Name, beside: restored[1:]})
		}
	}
	return claimed
}

// take lets the other handlers of a copy claim their work.
func (p *pendingHandlers) take(original string, taken takenCopy) {
	set(&p.taken, original, append(p.taken[original], taken))
	for _, r := range taken.beside {
		p.addUnclaimed(r)
	}
}

// copiesFor returns what has to be set aside before a record is rewritten or removed.
func (p *pendingHandlers) copiesFor(name string) []program.Record {
	r, found := p.found[name]
	if !found {
		return nil
	}
	id, inPlay := p.ownerOf(name)
	return id.SetAside(r, byName(p.found), inPlay)
}

// involvesCopy reports whether only [driver.Mark] can remove a record.
func (p *pendingHandlers) involvesCopy(r program.Record) bool {
	return len(p.taken[r.Name]) > 0 || len(p.copiesFor(r.Name)) > 0
}

// setAside precedes a change of a record.
func (d *driver) setAside(name string) error {
	p := &d.host.handlers
	copies := p.copiesFor(name)
	p.keepFollowers(copies)
	err := d.mark(true, copies)
	if err != nil {
		return err
	}
	for _, r := range copies {
		p.addUnclaimed(r) // a later play may be its own
	}
	delete(p.found, name)
	return nil
}

// releaseCopies follows a change of a record, which then has all that is left of their work.
func (d *driver) releaseCopies(name string) error {
	p := &d.host.handlers
	var write, remove []program.Record
	for _, taken := range p.taken[name] {
		remove = append(remove, program.Record{Name: taken.name})
		delete(p.found, taken.name)
		for _, r := range taken.beside {
			_, isPending := p.found[r.Name]
			if isPending && len(p.accounts[r.Marker().File()]) == 0 {
				id, _ := p.ownerOf(r.Name)
				r.Owner = id.Note()
				write = append(write, r)
			}
		}
	}
	delete(p.taken, name)
	err := d.mark(true, write)
	if err != nil {
		return err
	}
	return d.mark(false, remove)
}
