package converge

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// Each account has its own markers. So if a handler fails for the login user, a run with become finds nothing to do.
//
// Invariant: a run says so if root or the login user has a marker of one of its handlers, and it uses another account.

// leaveAccount precedes a stage in another account, whose markers the places so far cannot have removed.
func (h *Host) leaveAccount(former inventory.Host) {
	p := &h.handlers
	p.stageAccounts = append(p.stageAccounts, former)
	done := slices.DeleteFunc(slices.Clone(h.items), func(it *item) bool { return !it.reported })
	for name := range p.origins {
		if h.staysPendingAfter(done, name) {
			continue
		}
		others := slices.DeleteFunc(p.foundIn[name], func(in inventory.Host) bool { return sameAccount(in, former) })
		if p.completed[name] { // a flow removes it from all accounts
			others = nil
		}
		set(&p.foundIn, name, others)
		if len(others) == 0 {
			delete(p.origins, name)
		}
	}
	clear(p.completed)
	for _, it := range done {
		it.inFormerAccount = true
	}
}

// EndStage removes the markers that tasks in YAML have left in other accounts, if the stage has done their work in
// its own. [driver.dropCopies] does that earlier, but not for a task with IfChanged or a rolling update.
func (f *Fleet) EndStage(ctx context.Context, stage string, hosts []*Host) {
	hosts = slices.DeleteFunc(slices.Clone(hosts), func(h *Host) bool { return len(h.needlessCopies(stage)) == 0 })
	if len(hosts) == 0 || ctx.Err() != nil {
		return
	}
	f.Locally(Forks, hosts, func(h *Host) {
		store := markerStore{ctx: ctx, host: h}
		for _, c := range h.needlessCopies(stage) {
			store.runAs(c.account, session.Script{Body: c.marker.Remove()}, "remove the record of handler "+c.marker.Name)
			h.handlers.remove(c.account, c.marker)
		}
	})
}

type markerCopy struct {
	account inventory.Host
	marker  program.Marker
}

// needlessCopies returns the copies of the markers that the stage's calls notify, if their work is done.
//
// Two kinds of markers belong to other work, and stay: those in the account of an earlier stage, and those that an
// earlier run has left without a copy in this stage's account.
func (h *Host) needlessCopies(stage string) (all []markerCopy) {
	p := &h.handlers
	if len(p.cleared) == 0 || h.Failed() || h.recovered() { // a new worker does not know all markers
		return nil
	}
	own, seen := *cmp.Or(h.recipeAccount, &h.inventory), map[string]bool{}
	for _, it := range h.workInOrder() {
		if it.stage != stage || it.call() == nil {
			continue
		}
		for _, m := range it.notify {
			if seen[m.Name] || !p.cleared[m.File()] || p.has(own, m) {
				continue
			}
			seen[m.Name] = true
			for _, in := range p.accounts[m.File()] {
				wasAlone := hasAccount(p.foundIn[m.Name], in) && !hasAccount(p.foundIn[m.Name], own)
				if !wasAlone && !hasAccount(p.stageAccounts, in) {
					all = append(all, markerCopy{in, m})
				}
			}
		}
	}
	return all
}

// warnOfOtherAccounts follows all stages. A check also reports those handlers as not checked.
func (h *Host) warnOfOtherAccounts() {
	if len(h.handlers.listed) > 1 { // its flows complete the markers of each account
		return
	}
	own := h.Markers()
	for _, file := range h.handlers.leftover.ofOthers {
		i := slices.IndexFunc(own, func(m program.Marker) bool { return m.File() == path.Base(file) })
		if i < 0 {
			continue
		}
		h.events.WarnOf(h.Name, warning.LeftoverHandler.Labelf("%s: %s is pending from a run in another account, so this one does not complete it; "+
			"apply the recipe in that account, or do the work by hand and remove %s", h.Name, report.Event{Task: own[i].String()}.Title(), file))
		if h.fleet.cfg.Check {
			reportLeftover(h, own[i])
		}
	}
}
