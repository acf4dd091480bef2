package converge

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// pendingHandlers is what the run knows about the markers on a host, so that it need not ask before
// each handler. It does no I/O.
//
// A marker is a file in the state directory of an account, and a flow may work in several accounts.
// The maps are keyed by [program.Marker.File], except for those of namesakes.
type pendingHandlers struct {
	host   string
	events *event.Emitter

	leftover      leftover         // the unclaimed markers of the account that was listed last
	listed        []inventory.Host // the accounts whose markers have been listed; only for a host with flows
	stageAccounts []inventory.Host // that earlier stages have run in
	asStandby     *leftover        // see [Host.earlierMarkers]; may be nil

	accounts  map[string][]inventory.Host // the accounts that have each marker
	unclaimed map[string]program.Record   // markers of earlier runs that no handler has claimed yet
	notified  map[string]bool             // markers that a recipe has notified in this run
	renewed   map[string]bool             // those of them that only [item.renewHandlers] has added
	due       map[string]bool             // those of them whose handler has not run since
	uncertain map[string]bool             // markers that a failed change may or may not have left
	failedBy  map[string]string           // markers that a failed script has left, with its title
	cleared   map[string]bool             // markers whose handler a recipe has run
	removed   map[string]bool             // markers that [pendingHandlers.removalAfter] has removed

	origins   map[string]program.Origin   // of the markers of earlier runs, by name, even once they are rewritten or removed
	foundIn   map[string][]inventory.Host // the accounts in which each of them was found, until a stage there removes it
	followers map[string]followers        // by the name of a marker
	completed map[string]bool             // the names of those whose work a flow has done or planned
	firstBoot string                      // the boot ID at the first listing

	copied   untimedCopies
	repeated []hostrecord.Repeat // see [plan.trackRepeats]

	// For namesakes, by name:
	declared  declarations                // in the stages that have begun
	unmatched []string                    // those of the current stage, until [Host.matchNamesakes] has seen them
	claimants map[string]program.Claimant // the handlers of flows
	found     map[string]program.Record   // the markers of earlier runs, claimed or not, until they are completed
	taken     map[string][]takenCopy      // by the name of the original
}

// has reports whether an account is known to have a marker.
func (p *pendingHandlers) has(in inventory.Host, m program.Marker) bool {
	return hasAccount(p.accounts[m.File()], in)
}

// otherAccounts returns the accounts besides in that have a marker.
func (p *pendingHandlers) otherAccounts(in inventory.Host, m program.Marker) []inventory.Host {
	return slices.DeleteFunc(slices.Clone(p.accounts[m.File()]), func(other inventory.Host) bool { return sameAccount(other, in) })
}

// add notes that an account has markers, and returns those that it did not have.
func (p *pendingHandlers) add(in inventory.Host, markers ...program.Marker) (added []program.Marker) {
	for _, m := range markers {
		if !p.has(in, m) {
			set(&p.accounts, m.File(), append(p.accounts[m.File()], in))
			added = append(added, m)
		}
	}
	return added
}

// remove notes that an account does not have a marker.
func (p *pendingHandlers) remove(in inventory.Host, m program.Marker) {
	if p.has(in, m) {
		p.accounts[m.File()] = p.otherAccounts(in, m)
	}
}

// removalAfter returns the command that removes a handler's records in the round trip of its work, or nil.
// If that does not succeed, [markerStore.removeRecords] removes them as usual.
func (p *pendingHandlers) removalAfter(work plan) *session.FollowUp {
	it := work.item
	records := it.step.Ordering().RemovesRecords
	inOtherShell := it.step.On != nil || hasOwnShell(it.step) // which has other records
	if len(records) == 0 || !work.change.Always || len(it.notify) > 0 || inOtherShell || slices.ContainsFunc(records, p.involvesCopy) {
		return nil
	}
	var commands []string
	for _, r := range records {
		commands = append(commands, string(r.Marker().Remove()))
	}
	return &session.FollowUp{Command: sh.Script(strings.Join(commands, " && ")), Succeeded: func() {
		for _, r := range records {
			p.remove(it.host.inventory, r.Marker())
			set(&p.removed, r.Marker().File(), true)
		}
	}}
}

// removeEverywhere notes that no account has a marker.
func (p *pendingHandlers) removeEverywhere(m program.Marker) { delete(p.accounts, m.File()) }

// setNotified says whether a handler is pending because of this run.
func (p *pendingHandlers) setNotified(m program.Marker, notified bool) {
	set(&p.notified, m.File(), notified)
	set(&p.due, m.File(), notified)
	delete(p.renewed, m.File())
}

// noteRenewed makes a handler due in this run, although an earlier one has made its change.
func (p *pendingHandlers) noteRenewed(m program.Marker) {
	set(&p.due, m.File(), true)
	if !p.notified[m.File()] {
		p.setNotified(m, true)
		set(&p.renewed, m.File(), true)
	}
}

// addLeftover takes in the markers that an account has when the run first enters it. Those of other
// accounts that no handler has claimed yet can still be claimed.
func (p *pendingHandlers) addLeftover(in inventory.Host, l leftover) {
	for _, file := range l.files {
		m, ok := program.MarkerOf(file)
		if !ok || p.has(in, m) {
			continue
		}
		p.add(in, m)
		set(&p.foundIn, m.Name, append(p.foundIn[m.Name], in))
		known := p.unclaimed[file]
		set(&p.unclaimed, file, program.Record{
			Name:   m.Name,
			Notes:  slices.Concat(known.Notes, l.notes[file]),
			Origin: cmp.Or(known.Origin, l.origins[file]),
			Path:   l.path + "/" + file,
		})
		p.noteFound(p.unclaimed[file])
	}
	l.files = slices.DeleteFunc(l.files, func(file string) bool {
		_, unclaimed := p.unclaimed[file]
		return !unclaimed
	})
	p.leftover = l
}

// addRecord takes in a marker that this run has written for an earlier one.
func (p *pendingHandlers) addRecord(in inventory.Host, r program.Record) {
	p.add(in, r.Marker())
	p.addUnclaimed(r)
}

// addUnclaimed adds to the work of earlier runs.
func (p *pendingHandlers) addUnclaimed(r program.Record) {
	p.noteFound(r)
	file := r.Marker().File()
	if known, isKnown := p.unclaimed[file]; isKnown {
		known.Notes = slices.Concat(known.Notes, r.Notes)
		p.unclaimed[file] = known
		return
	}
	r.Path = p.leftover.path + "/" + file
	p.unclaimed[file] = r
	p.leftover.files = append(p.leftover.files, file)
}

func (p *pendingHandlers) noteFound(r program.Record) {
	for _, note := range r.Notes {
		set(&p.followers, r.Name, p.followers[r.Name].withFound(note))
	}
	r.Notes = slices.Concat(p.found[r.Name].Notes, r.Notes)
	set(&p.found, r.Name, r)
	set(&p.origins, r.Name, cmp.Or(p.origins[r.Name], r.Origin))
}

// noteListed notes that the markers of an account are known.
func (p *pendingHandlers) noteListed(in inventory.Host) {
	if !hasAccount(p.listed, in) {
		p.listed = append(p.listed, in)
	}
}

// avoidOthers is like [program.Avoid], for the markers of earlier runs.
func (p *pendingHandlers) avoidOthers(m program.Marker) (_ program.Marker, renamed bool) {
	return program.Avoid(m, p.unclaimed[m.File()])
}

// inherit is like [program.Inherit], for all markers of earlier runs.
func (p *pendingHandlers) inherit(m program.Marker) (_ program.Marker, found bool) {
	for _, file := range slices.Sorted(maps.Keys(p.unclaimed)) {
		var inherits bool
		m, inherits = program.Inherit(m, p.unclaimed[file])
		if inherits {
			p.noteRenamed(p.unclaimed[file], m.Name)
		}
		found = found || inherits
	}
	return m, found
}

// noteRenamed makes the origin and the followers of a marker known under its new name.
func (p *pendingHandlers) noteRenamed(r program.Record, name string) {
	p.noteFound(program.Record{Name: name, Notes: p.followers[r.Name].found, Origin: r.Origin, Path: r.Path})
}

// claim notes that this run takes care of a marker, so that it is no longer reported as left over.
func (p *pendingHandlers) claim(file string) {
	delete(p.unclaimed, file)
	p.leftover.files = slices.DeleteFunc(p.leftover.files, func(other string) bool { return other == file })
}

// noteUncertain notes that a failed change may or may not have left markers.
func (p *pendingHandlers) noteUncertain(markers []program.Marker) {
	for _, m := range markers {
		set(&p.uncertain, m.File(), true)
	}
}

// anyUncertain reports whether only a new listing can tell if one of the markers exists.
func (p *pendingHandlers) anyUncertain(markers []program.Marker) bool {
	return slices.ContainsFunc(markers, func(m program.Marker) bool { return p.uncertain[m.File()] })
}

// resolveUncertain decides about all uncertain markers, given the files that an account has now.
func (p *pendingHandlers) resolveUncertain(in inventory.Host, files []string) {
	for file := range p.uncertain {
		m, _ := program.MarkerOf(file)
		if !slices.Contains(files, file) {
			p.remove(in, m)
			continue
		}
		p.add(in, m)
		if _, old := p.unclaimed[file]; !old {
			set(&p.notified, file, true)
		}
	}
	clear(p.uncertain)
}

// toWrite returns the markers as they are written: with the time, without secrets, and with the
// notes of earlier runs.
func (p *pendingHandlers) toWrite(markers []program.Marker) []program.Marker {
	markers = slices.Clone(markers)
	for i, m := range markers {
		m.Origin = program.Origin{
			Time:    time.Now().UTC().Truncate(time.Second),
			Task:    p.events.Mask.Text(m.Origin.Task),
			Source:  reporttext.Source(m.Origin.Source),
			Stage:   p.events.Mask.Text(m.Origin.Stage),
			Rolling: m.Origin.Rolling,
		}
		markers[i] = p.withNotes(m)
	}
	return markers
}

func (p *pendingHandlers) withNotes(m program.Marker) program.Marker {
	owners := slices.DeleteFunc(slices.Clone(p.found[m.Name].Notes), func(note string) bool { return !handlerid.IsNote(note) })
	return program.WithNotes(p.withID(m), slices.Concat(owners, p.unclaimed[m.File()].Notes, p.followers[m.Name].notes))
}

// labelLeftover says in an event that its task is done for the record of an earlier run, which may be nil.
func (p *pendingHandlers) labelLeftover(e *report.Event, r *program.Record) {
	if r == nil {
		return
	}
	e.Leftover = &report.Leftover{Since: r.Origin.Time, Task: r.Origin.Task, Source: r.Origin.Source}
	if e.Result == report.Failed {
		e.Hint = strings.TrimPrefix(e.Hint+"\nit stays pending until it succeeds; to drop it, "+p.howToDrop(*r), "\n")
	}
}

// howToDrop tells the run's audience how to get rid of a record.
func (p *pendingHandlers) howToDrop(r program.Record) string {
	m := program.Marker{Name: r.Name}
	become := slices.ContainsFunc(p.accounts[m.File()], func(in inventory.Host) bool { return in.Connection.Become.Enabled })
	return p.events.Audience.Setting("run: "+dropCommand([]string{p.host}, m, become), "remove "+r.Path)
}
