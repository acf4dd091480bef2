package converge

import (
	"context"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// An undo that has failed leaves markers such as "restart app.service", which a recipe knows by another name or
// not at all; see [handlerid.OfUndo]. A run removes such a marker when it is done with the host, if that work has
// been done since.
//
// Invariant: a run restarts or reloads nothing for an undo.

func sameUnit(a, b hostrecord.Repeat) bool {
	return strings.TrimSuffix(a.Name, ".service") == strings.TrimSuffix(b.Name, ".service")
}

// trackRepeats notes the starts, restarts and reloads of a task, if an earlier run may have left any pending.
func (p plan) trackRepeats(r report.Result) {
	it := p.item
	handlers := &it.host.handlers
	isDone := r == report.Changed || r == report.Planned && it.host.fleet.cfg.Check
	if !isDone || len(handlers.unclaimed) == 0 || it.task == nil || it.delegation != nil || p.from == program.Satisfied {
		return
	}
	intent, _ := p.intent()
	if intent.Irreversible != "" { // it may be a unit of another account
		return
	}
	handlers.repeated = append(handlers.repeated, intent.Repeats...)
	for _, u := range intent.Units {
		if u.Before.Active == "inactive" && u.After.Active == "active" {
			handlers.repeated = append(handlers.repeated, hostrecord.Repeat{Unit: u.Unit, Verb: hostrecord.Restart})
		}
	}
}

// hasRepeated reports whether this run has done the work, or plans to. A restart also loads the configuration.
func (p *pendingHandlers) hasRepeated(left hostrecord.Repeat) bool {
	return slices.ContainsFunc(p.repeated, func(done hostrecord.Repeat) bool {
		return sameUnit(done, left) && (done.Verb == left.Verb || done.Verb == hostrecord.Restart)
	})
}

// SettleUndos removes the markers of undos whose work has been done since. A check only stops counting them.
// Call it for hosts that have no more work, before they give up their locks and before [Fleet.WarnOfLeftovers].
func (f *Fleet) SettleUndos(ctx context.Context, hosts []*Host) {
	hosts = slices.DeleteFunc(slices.Clone(hosts), func(h *Host) bool { return len(h.handlers.unclaimed) == 0 || h.Failed() || h.recovered() })
	f.parallel(Forks, len(hosts), func(i int) {
		h := hosts[i]
		for _, r := range byName(h.handlers.unclaimed) {
			h.settleUndo(ctx, r)
		}
	})
}

// settleUndo leaves the marker pending after any error, so the run warns of it.
func (h *Host) settleUndo(ctx context.Context, r program.Record) {
	work, isOfUndo := handlerid.OfUndo(r)
	file := r.Marker().File()
	isOwn := func(m program.Marker) bool { return m.File() == file }
	if !isOfUndo || slices.ContainsFunc(h.Markers(), isOwn) {
		return
	}
	// A reload would also count as done for a unit that is not running, which the undo may have to restart.
	m := program.Marker{Name: r.Name, Action: systemd.Restart(work.Name)}
	test := sh.Script(":")
	if !h.handlers.hasRepeated(work) {
		if work.Verb == hostrecord.DaemonReload {
			return
		}
		test = isSettled(m)
	}
	script := session.Script{Purpose: session.Listing, Body: test, Timeout: h.fleet.cfg.TaskTimeout}
	if h.Lock.held() { // without the lock, another undo may just have renewed the marker
		script.Purpose = session.Notification
		script.Body += " && " + m.Remove()
		script.Removes = []string{m.Name}
	}
	for _, in := range h.handlers.accounts[file] {
		if !h.succeedsAs(ctx, in, script) {
			return
		}
	}
	h.handlers.claim(file)
}

// isSettled returns a script that succeeds if a marker is gone, or no longer needed.
func isSettled(m program.Marker) sh.Script {
	return "state=$( " + sh.Subshell(m.Probe()) + `) && [ "$state" != ` + sh.Word(strings.TrimSpace(program.Pending)) + " ]"
}

func (h *Host) succeedsAs(ctx context.Context, in inventory.Host, script session.Script) bool {
	if !sameAccount(in, h.inventory) {
		err := h.session.RunAs(ctx, in, script)
		return err == nil
	}
	results, err := h.run(ctx, script)
	return err == nil && len(results) == 1 && results[0].Err == nil
}
