package converge

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Leftovers are those in the record of one account of a host.
type Leftovers struct {
	Account inventory.Host
	Machine string // the same for all names of one
	Found   []prune.Leftover
	Secrets []string // that their names may have
}

// site is the record of one account of a host.
type site struct {
	prune.Site
	host    *Host
	account inventory.Host
}

// sitesOf returns the records that the run has read on a host, and can still reach with its present login.
func sitesOf(h *Host, aliases []string) (all []site) {
	isLost := h.Outcome.counts.Unreachable || h.Outcome.unreached || fault.Is[*fault.HostError](h.Outcome.err)
	if isLost || h.Outcome.Locked() || h.Elsewhere() {
		return nil
	}
	for _, read := range h.record.accounts {
		if read.record != nil && session.SameLogin(read.account.Connection, h.inventory.Connection) {
			overSSH := read.account.Connection.Kind == inventory.SSH
			all = append(all, site{Site: prune.Site{Record: read.record, Name: h.Name, Aliases: aliases, OverSSH: overSSH}, host: h, account: read.account})
		}
	}
	for i := range all {
		for _, other := range all {
			all[i].Records = append(all[i].Records, other.Record)
		}
	}
	return all
}

// run runs scripts that are safe to repeat in one round trip, and returns their output. Its error does not
// fail the host.
func (s site) run(ctx context.Context, purpose session.Purpose, bodies ...sh.Script) (outputs []string, err error) {
	h := s.host
	defer h.redirect(h.inventory)
	h.redirect(s.account)
	scripts := make([]session.Script, len(bodies))
	for i, body := range bodies {
		scripts[i] = session.Script{Purpose: purpose, Body: body, Timeout: h.fleet.cfg.TaskTimeout}
	}
	var results []session.Result
	for range 2 { // its shell may have broken unnoticed
		h.session.Recover()
		err = h.session.Connect(ctx, 1)
		if err != nil {
			return nil, err
		}
		results, err = h.run(ctx, scripts...)
		if err == nil || ctx.Err() != nil {
			break
		}
	}
	for _, r := range results {
		outputs = append(outputs, r.Stdout)
		err = errors.Join(err, r.Err)
	}
	return outputs, err
}

// StoreClaims ends an apply. It costs a round trip on each host whose claims have changed. Call
// [Fleet.CloseBook] first.
func (f *Fleet) StoreClaims(ctx context.Context) {
	f.Locally(Forks, f.Hosts(), func(h *Host) {
		for _, s := range sitesOf(h, nil) {
			script := f.cfg.Book.Store(s.Site, h.record.run, h.events.Mask.Text)
			if script == "" {
				continue
			}
			_, err := s.run(ctx, session.Listing, script)
			if err != nil && ctx.Err() == nil {
				h.events.WarnOf(h.Name, warning.LeftoverKept.Labelf("%s: the host record lacks what this run describes, so leftovers may be missed: %v", h.Name, fault.WithoutHost(err)))
			}
		}
	})
}

// FindLeftovers returns those of the hosts within the limit, in the order of the hosts. If the run prunes, it also
// contacts the hosts whose plays had nothing to ask them. Call [Fleet.CloseBook] first.
func (f *Fleet) FindLeftovers(ctx context.Context, selection prune.Selection) []Leftovers {
	hosts := f.Hosts()
	names := machineNames(hosts)
	hosts = slices.DeleteFunc(hosts, func(h *Host) bool { return h.Failed() || !f.Selected(h.Name) })
	found := make([][]Leftovers, len(hosts))
	f.parallel(Forks, len(hosts), func(i int) {
		h := hosts[i]
		hasFailed, isUndecided := false, false
		warn := func(err error) {
			if err != nil && ctx.Err() == nil {
				hasFailed = true
				h.events.WarnOf(h.Name, warning.LeftoverKept.Labelf("%s: leftovers were not looked for: %v", h.Name, fault.WithoutHost(err)))
			}
		}
		if !selection.IsZero() && h.description.of != nil && !h.seen.primed && h.record.current() == nil {
			warn(readRecord(ctx, h))
		}
		for _, s := range sitesOf(h, names[h]) {
			leftovers, err := f.cfg.Book.Find(s.Site, selection, func(scripts ...sh.Script) ([]string, error) { return s.run(ctx, session.Preview, scripts...) })
			warn(err)
			isUndecided = isUndecided || slices.ContainsFunc(leftovers, func(l prune.Leftover) bool { return l.Undecided })
			if len(leftovers) > 0 { // inferred secrets leave the digests of a plan as they are
				h.events.Mask.Infer(s.Record.Secrets...)
			}
			found[i] = append(found[i], Leftovers{Account: s.account, Machine: names[h][0], Found: leftovers, Secrets: s.Record.Secrets})
		}
		switch {
		case !f.cfg.Check || selection.IsZero():
		case hasFailed || h.record.isUnreadable():
			reportUncheckedPrune(h, "hrun could not look for them")
		case isUndecided && selection.Safe:
			reportUncheckedPrune(h, "hrun cannot tell whether the recipe still manages them")
		}
	})
	return withoutRepeats(slices.Concat(found...))
}

// readRecord makes the first round trip of a host.
func readRecord(ctx context.Context, h *Host) error {
	err := h.session.Connect(ctx, 1)
	if err != nil {
		return err
	}
	return h.prime(ctx)
}

// reportUncheckedPrune keeps a check from counting the host as in sync. It does not fail the host, since that
// would stop the apply of all others.
func reportUncheckedPrune(h *Host, why string) {
	reportUnchecked(h, report.Event{Type: report.TypeTask, Task: "prune leftovers"}, why)
}

// machineNames returns, for each host, the names of all hosts that connect to the same place or have the
// same state directory.
func machineNames(hosts []*Host) map[*Host][]string {
	byAddress := map[string][]string{}
	byState := map[directory][]string{}
	for _, h := range hosts {
		byAddress[h.machine()] = append(byAddress[h.machine()], h.Name)
		if dir := h.handlers.leftover.dir; dir.inode != "" {
			byState[dir] = append(byState[dir], h.Name)
		}
	}
	names := map[*Host][]string{}
	for _, h := range hosts {
		all := slices.Concat(byAddress[h.machine()], byState[h.handlers.leftover.dir])
		slices.Sort(all)
		names[h] = slices.Compact(all)
	}
	return names
}

// withoutRepeats leaves each leftover of a machine to the first of its names and accounts.
func withoutRepeats(found []Leftovers) (all []Leftovers) {
	type key struct{ machine, kind, name string }
	seen := map[key]bool{}
	for _, of := range found {
		of.Found = slices.DeleteFunc(of.Found, func(l prune.Leftover) bool {
			k := key{of.Machine, l.Kind, l.Name}
			isRepeated := seen[k]
			seen[k] = true
			return isRepeated
		})
		if len(of.Found) > 0 {
			all = append(all, of)
		}
	}
	return all
}

// description is a host's part of the search for leftovers. Flows add to it as they run. The tasks of a
// recipe are known in advance, so they are added at the end, whether or not they have run.
type description struct {
	work []*item            // of all its stages
	of   *prune.Description // nil until it is needed

	started map[*item]bool  // the flows that have described themselves
	omitted []*program.Step // see [program.Outline.Omitted]
}

// get returns the description of h, and makes h an owner of claims. It returns nil if the run wants none.
func (d *description) get(h *Host) *prune.Description {
	if book := h.fleet.cfg.Book; d.of == nil && book != nil && h.record.on {
		d.of = book.Of(h.record.run.Project, h.record.origin, h.Name)
	}
	return d.of
}

// Description implements [prune.Describer].
func (d *driver) Description() (_ *prune.Description, conditional bool) {
	own := &d.host.description
	of := own.get(d.host)
	if of != nil {
		set(&own.started, d.flow, true)
	}
	return of, d.flow.isConditional()
}

// Description implements [prune.Describer].
func (d refusalDriver) Description() (_ *prune.Description, conditional bool) {
	return d.Driver.(prune.Describer).Description()
}

// isConditional reports whether the next run may lack the item, or not reach it, because of a result.
func (it *item) isConditional() bool {
	return it.dynamic || it.step.Query != nil || it.step.Flow != nil && (it.lazy || it.when != nil)
}

// finish completes the description once all stages have run. It returns nil if there is none.
func (d *description) finish(h *Host, prunes bool) *prune.Description {
	if len(d.work) == 0 || h.Elsewhere() || d.get(h) == nil {
		return nil
	}
	if h.Failed() || h.Outcome.Absent() || h.recovered() || h.fleet.Halted() {
		d.of.Incomplete = true
	}
	for _, it := range descendants(d.work) {
		isSkipped := !it.reported || it.result.Skipped || it.result.Err != nil
		if it.step.Kind == program.After && prunes {
			d.keepLikelyWork(it)
		}
		if it.step.Kind == program.Stream && (!d.started[it] || it.frames()) {
			d.leaveOutFlow(h, it.step)
		}
		switch {
		case it.step.Kind == program.Stream && isSkipped:
			d.of.Doubt(prune.Interpreted)
		case it.hidesWork():
			d.of.LacksConditionalWork = true
		case it.deferred():
			d.of.Doubt(keyOf(it.step))
			if !it.unknown && !it.surroundsUpdate() { // the apply builds one that only waits
				d.leaveOutDeferred(it.step)
			}
		case it.step.Kind == program.Task && it.task != nil:
			d.addTask(it)
		}
	}
	for s := range program.Walk(d.omitted...) {
		d.leaveOut(h, s)
	}
	return d.of
}

// leaveOut keeps the files of a step that the recipe has, but the run does not.
func (d *description) leaveOut(h *Host, s *program.Step) {
	switch {
	case s.Kind == program.Stream:
		d.leaveOutFlow(h, s)
	case s.Kind == program.After && !s.Branch.Source.Idle:
		d.of.LacksConditionalWork = true
	case s.Query != nil:
		d.of.Doubt(keyOf(s))
		d.leaveOutDeferred(s)
	case s.Kind == program.Task && s.Task != nil:
		d.of.Doubt(keyOf(s))
		d.of.LeaveOut(s.Task)
	}
}

// leaveOutDeferred doubts all paths, since only the built task has one. Those of the built-in recipes are checks,
// except in package fetch.
func (d *description) leaveOutDeferred(s *program.Step) {
	if !s.Caller.InHrun() || strings.HasSuffix(s.Caller.Package(), "/recipes/fetch") {
		d.of.MayManage(effect.Wildcard)
	}
}

// surroundsUpdate reports whether the item is in Before, After or Gate. Most runs leave those out.
func (it *item) surroundsUpdate() bool {
	return slices.ContainsFunc(it.host.parts, func(p *Part) bool { return slices.Contains(slices.Concat(p.before, p.after, p.gate), it) })
}

// describedFlow is the [program.Sharing] of flows that can name their paths without being run.
type describedFlow interface {
	LeaveOut(host string, step *program.Step, to *prune.Description)
}

// leaveOutFlow keeps the files of a flow that the host has not started.
func (d *description) leaveOutFlow(h *Host, s *program.Step) {
	if d.of.Incomplete { // it keeps all
		return
	}
	flow, isKnown := s.Flow.Sharing.(describedFlow)
	if isKnown {
		err := fault.Protect(func() error {
			flow.LeaveOut(h.Name, s, d.of)
			return nil
		})
		isKnown = err == nil
	}
	if !isKnown {
		d.of.Doubt(prune.Interpreted)
		d.of.MayManage(effect.Wildcard)
	}
}

// hidesWork reports whether the item is a branch, whose work for other results is not seen, or the flow of a rescue
// that waits.
func (it *item) hidesWork() bool {
	if it.step.Kind == program.After {
		return !it.step.Branch.Source.Idle
	}
	return it.step.Kind == program.Stream && it.lazy && it.unknown
}

// keepLikelyWork counts the tasks of a branch for the usual results as still there, so that not even a pick
// removes their files.
func (d *description) keepLikelyWork(it *item) {
	for _, s := range it.host.likelySteps(it.step.Branch) {
		d.of.Doubt(keyOf(s))
	}
}

func keyOf(s *program.Step) prune.Key { return prune.KeyOf("recipe", s.Title) }

func (d *description) addTask(it *item) {
	work := prune.Work{Task: it.task, Machine: it.host.Name, Changed: it.result.Changed && !it.differs}
	work.Differs = it.differs || it.result.Err != nil
	work.Skipped = !it.reported || it.result.Skipped
	probed := it
	if it.delegation != nil {
		work.Machine = it.step.On.Name
		probed = it.delegation.remote
	}
	if probed != nil && probed.probed() {
		work.Got = probed.seen.Stdout
	}
	// As long as the task is there, it keeps what it has made: it may declare less once it is in sync.
	key := keyOf(it.step)
	d.of.Doubt(key)
	d.of.Add(work, prune.Maker{Task: key, Varies: it.isConditional()})
}

// NoteOmitted takes [program.Outline.Omitted]. Call it before [Fleet.CloseBook].
func (f *Fleet) NoteOmitted(steps func(host string) []*program.Step) {
	for _, h := range f.Hosts() {
		if len(h.description.work) > 0 && h.record.on {
			h.description.omitted = steps(h.Name)
		}
	}
}

// CloseBook completes the descriptions of all hosts. Only for a run that prunes, it calls functions of After with
// other results. No host may be at work.
func (f *Fleet) CloseBook(prunes bool, complete func(host string, d *prune.Description)) {
	for _, h := range f.Hosts() {
		if d := h.description.finish(h, prunes); d != nil {
			complete(h.Name, d)
		}
	}
	f.cfg.Book.Close()
}

// add notes the work of a part.
func (d *description) add(p *Part) {
	if p.Host.fleet.cfg.Book != nil {
		d.work = append(d.work, slices.Concat(p.before, p.work, p.after, p.gate)...)
	}
}
