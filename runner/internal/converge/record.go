package converge

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A host may keep a record of its changes; see package hostrecord. The first round trip in an account reads
// it, and each chain adds to it.
//
// Invariant: unless it is required, no failure to read or write the record changes a result. A check writes nothing.

// hostRecord is the record of one host during a run.
type hostRecord struct {
	host   *Host
	on     bool
	run    hostrecord.Run
	origin string // see [hostrecord.Options.Origin]

	accounts []*accountRecord // that it has worked in
	warned   bool
}

// accountRecord is the record of one account, as it was when the run first got there.
type accountRecord struct {
	account inventory.Host
	record  *hostrecord.Record // nil unless it has been read
	login   hostrecord.Login   // zero until its first change
	writer  *recordscript.Writer
	read    bool
	folded  bool // a chain has been sent to enforce its limits
}

func newHostRecord(h *Host) hostRecord {
	r := hostRecord{host: h}
	o := h.fleet.cfg.HostRecord
	if o == nil {
		return r
	}
	r.run, r.on = o.For(h.inventory)
	if r.on && o.Origin != nil {
		r.origin = o.Origin(h.inventory)
	}
	return r
}

// account returns the record of the present account. The host must keep one.
func (r *hostRecord) account() *accountRecord { return r.accountOf(r.host.inventory) }

func (r *hostRecord) accountOf(in inventory.Host) *accountRecord {
	i := slices.IndexFunc(r.accounts, func(a *accountRecord) bool { return sameAccount(a.account, in) })
	if i < 0 {
		i = len(r.accounts)
		writer := recordscript.NewWriter(r.host.fleet.cfg.HostRecord.Required)
		r.accounts = append(r.accounts, &accountRecord{account: in, writer: writer})
	}
	return r.accounts[i]
}

// current returns the record of the host's present account, without this run's changes. It returns nil if
// that has not been read, or could not be.
func (r *hostRecord) current() *hostrecord.Record {
	if !r.on {
		return nil
	}
	return r.account().record
}

// isUnreadable reports whether the record of one of the host's accounts could not be read.
func (r *hostRecord) isUnreadable() bool {
	return slices.ContainsFunc(r.accounts, func(a *accountRecord) bool { return a.read && a.record == nil })
}

// forget has the records read again, since another run may get the lock.
func (r *hostRecord) forget() {
	for _, a := range r.accounts {
		a.read = false
	}
}

// readWith adds the script that reads the record to a batch, unless that is not needed. It returns a
// function for the batch's results, which passes all others on to each. If the record is off, the batch's
// first script drops the expired copies instead.
func (r *hostRecord) readWith(b *session.Batch, each func(session.Result)) func(session.Result) {
	if !r.on && r.host.Lock.Required() {
		b.Scripts[0].Body = recordscript.ExpireUnused() + b.Scripts[0].Body
	}
	if !r.on || r.account().read {
		return each
	}
	a := r.account()
	script := hostrecord.ReadPresent
	if r.host.Lock.Required() {
		script = hostrecord.Enter + recordscript.Expire(r.run) + hostrecord.PrintPresent
	}
	id := len(b.Scripts)
	b.Scripts = append(b.Scripts, session.Script{Purpose: session.Query, Body: script, Timeout: r.host.fleet.cfg.TaskTimeout})
	return func(result session.Result) {
		if result.Kind != session.Ran || result.ID != id || result.TimedOut() {
			each(result)
			return
		}
		record, err := parseRecord(result)
		a.record = record
		a.read = true
		switch {
		case err != nil:
			r.warn("cannot be read: " + err.Error())
		case record.Damaged > 0:
			r.warn(fmt.Sprintf("in %s is damaged, so some earlier changes may be missing from it", record.Dir))
		}
	}
}

func parseRecord(r session.Result) (*hostrecord.Record, error) {
	switch {
	case r.Cut:
		return nil, errors.New("it is too large; remove its directory to start a new one")
	case r.Err != nil:
		return nil, errors.New(cmp.Or(fault.Reason(r.Stderr), r.Err.Error()))
	}
	return hostrecord.Parse(r.Stdout)
}

func (r *hostRecord) warn(problem string) {
	if !r.warned {
		r.warned = true
		r.host.events.WarnOf(r.host.Name, warning.HostRecord.Labelf("%s: the host record %s", r.host.Name, problem))
	}
}

// writeWith has the chain of a batch record its changes. There is a plan for each link.
func (r *hostRecord) writeWith(b *session.Batch, plans []plan) {
	readings := &r.host.fleet.readings
	recorded := false
	for i := range b.Chain {
		p := plans[i]
		readings.add(p) // it is not reported before the later links run
		if p.change.Empty() {
			continue
		}
		causes := readings.noteSequel(p)
		if r.on {
			b.Chain[i].Record = r.entry(p, causes)
			recorded = recorded || b.Chain[i].Record != nil
		}
	}
	if recorded {
		b.Record = r.chain(r.account())
	}
}

// entry returns what the record gets of a plan's change, or nil.
func (r *hostRecord) entry(p plan, causes []string) *recordscript.Entry {
	work := p.work()
	change := r.identify(p)
	change.Causes = causes
	if len(work.Paths)+len(work.Trees)+len(work.Units) > 0 {
		change.WasRead = r.host.fleet.readings.outdate(p.item, slices.Concat(work.Paths, work.Trees))
	}
	if r.run.Undoes != "" && len(work.Units) > 0 { // as it may have been in the undone run
		change.ResultUsed = true
	}
	change.Secrets = hostrecord.SecretsIn(work.Names(p.change), r.host.events.Mask.Text)
	a := r.account()
	return a.writer.Entry(p.item.taskKey(), change, work, a.record)
}

// chain returns what a round trip needs to write to the record of an account.
func (r *hostRecord) chain(a *accountRecord) *recordscript.Chain {
	if loginOf := r.host.fleet.cfg.LoginOf; loginOf != nil && a.login.Port == 0 {
		a.login = loginOf(a.account)
	}
	if writes := r.host.fleet.cfg.HostRecord.Writes; writes != nil {
		writes(r.host.Name, a.account.Connection.Become.Enabled || a.login.User == "root")
	}
	c := &recordscript.Chain{Run: r.run, Login: a.login, Failed: r.warnIncomplete}
	if a.read && a.record != nil && !a.folded {
		a.folded = true
		c.Fold = recordscript.Fold(a.record, r.run)
	}
	return c
}

// noteDelegated returns the script that records which handlers a delegated change notifies, since an undo has to
// make them pending here. The script prints any problem. It is empty if no undo would reverse the change.
func (r *hostRecord) noteDelegated(it *item, remote plan) sh.Script {
	if !r.on || !remote.item.host.record.on {
		return ""
	}
	intent, recorded := remote.intent()
	if !recorded || intent.Irreversible != "" && intent.Irreversible != hostrecord.UnknownFiles {
		return ""
	}
	a := r.account()
	work := recordscript.Work{Intent: hostrecord.Intent{Notifies: it.notifiedMarkers()}}
	return r.chain(a).Note(a.writer.Entry(it.taskKey(), r.identify(remote), work, nil))
}

func (r *hostRecord) warnIncomplete(reason string) {
	r.warn("is incomplete, so this run cannot be undone in full: " + reason)
}

// inProject makes a place relative, if it is in the project's directory.
func (r *hostRecord) inProject(place string) string {
	if relative, err := filepath.Rel(r.host.fleet.cfg.HostRecord.Root, place); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return place
}

// identify returns what the record says about the task of a plan.
func (r *hostRecord) identify(p plan) hostrecord.Change {
	it := p.item
	s := it.step
	mask := &r.host.events.Mask
	hidesValues := func(s tasks.Step) bool {
		return s.Private || s.Upload != nil || mask.Text(s.Was) != s.Was || mask.Text(s.Want) != s.Want
	}
	secretive, mayHaveSecrets := it.task.(tasks.Secretive)
	hasSecrets := mayHaveSecrets && len(secretive.Secrets()) > 0
	c := hostrecord.Change{
		Host:      it.owner.Name,
		Task:      redact.Message(mask.Text(report.Event{Task: s.Title, Type: it.eventType()}.Title())),
		Place:     r.inProject(it.place()),
		Handler:   s.Handles || it.marker() != nil,
		Sensitive: s.Hidden || s.Terse || hasSecrets || slices.ContainsFunc(p.change.Steps, hidesValues),
	}
	if w := p.change.Write; w != nil {
		c.Sensitive = c.Sensitive || mask.Text(w.Body) != w.Body
	}
	c.Account = it.otherAccount()
	c.ResultUsed = it.resultIsUsed()
	c.Final = it.final || s.Final
	c.Notifies = it.notifiedMarkers()
	if it.owner == it.host { // only that has the markers
		c.Handles = it.settledMarkers()
	}
	return c
}

func (it *item) place() string { return cmp.Or(it.step.Where().Place, it.step.Caller.String()) }

func (it *item) notifiedMarkers() (markers []hostrecord.Marker) {
	handlers := &it.owner.handlers
	for _, m := range it.notify {
		notes := program.Notes(handlers.withID(m))
		for _, note := range handlers.followers[m.Name].notes { // last, since an undo tells handlers apart by the first note
			notes += note + "\n"
		}
		markers = append(markers, hostrecord.Marker{File: m.File(), Notes: notes})
	}
	return markers
}

// settledMarkers returns the files of the markers whose work the item's task is.
func (it *item) settledMarkers() (files []string) {
	if m := it.marker(); m != nil {
		files = append(files, m.File())
	}
	if it.when != nil {
		files = append(files, it.when.marker().File())
	}
	for _, r := range it.step.Ordering().Settles {
		files = append(files, r.Marker().File())
	}
	return files
}

// taskKey is the same for all steps of one call of a module, and for all tries of a step.
func (it *item) taskKey() string {
	call, _, _ := strings.Cut(it.step.ID, "[#")
	return strings.Join([]string{it.owner.Name, it.stage, call, it.step.Title}, "\n")
}

// otherAccount returns the user in whose own shell the item's scripts run, or "".
func (it *item) otherAccount() string {
	if login := it.step.Login; login != nil && login.Become.Enabled {
		return cmp.Or(login.Become.User, "root")
	}
	return ""
}

// work returns what the plan's change means for the record.
func (p plan) work() recordscript.Work {
	it := p.item
	if it.housekeeping() || p.onlyRestored() {
		return recordscript.Work{Minor: true}
	}
	return recordscript.Describe(recordscript.Plan{
		Step: it.step, Task: it.task, Got: p.from, Change: p.change, Effects: it.effects(p.from), Counts: p.mayCount(),
		Caused: it.host.fleet.readings.mayHaveCause(it),
	})
}

// intent returns what the record would say of the plan's change, and false if that does not count as one.
// It does no I/O.
func (p plan) intent() (in hostrecord.Intent, recorded bool) {
	w := p.work()
	if user := p.item.otherAccount(); user != "" && !w.Minor {
		w.Irreversible = recordscript.AsOther(user)
	}
	return w.Intent, !w.Minor
}
