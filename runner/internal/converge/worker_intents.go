package converge

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// An intent is the journal's record that a change is about to be sent; see worker_recovery.go.

// intended reports whether an earlier worker may have started the item's change. If so, the
// item counts as changed even if it is found to be in sync.
func (it *item) intended() bool {
	if !it.owner.recovered() {
		return false
	}
	in, ok := it.owner.mirror.past.Intents[it.journalKey()]
	if ok && it.started == nil && it.task != nil {
		it.started = new(it.planFrom(in.Seen))
	}
	return ok
}

// removedEarlier reports whether an earlier worker may have removed the marker of a condition. The
// condition is then still met, since the journal may lack the result of its task.
func (it *item) removedEarlier() bool {
	if !it.owner.recovered() {
		return false
	}
	_, ok := it.owner.mirror.past.Intents[it.journalKey()]
	return ok
}

// inDoubt reports whether the change always runs, and an earlier worker may have run it. A handler is
// pending until it is known to have run, so it does run again. So does a step that only reads, or whose
// creates or removes asks for it. But if a killed command has satisfied that, it proves nothing.
func (p plan) inDoubt() bool {
	it := p.item
	s := it.step
	if s.Guarded {
		return it.cutOff() && p.inSync()
	}
	return p.change.Always && !s.Handles && !s.ReadOnly && it.intended()
}

// cutOff reports whether an earlier worker has killed the item's script when it was stopped.
func (it *item) cutOff() bool {
	return it.owner.recovered() && it.owner.mirror.past.Intents[it.journalKey()].CutOff
}

var (
	errWorkerLost  = errors.New("its worker was lost during a command")
	errOutcomeLost = errors.New("the worker was lost, so it is not known whether the script has run; hrun does not repeat it")

	errWorkerStopped = errors.New("its worker was stopped during a command")
	errCutOff        = errors.New("the worker was stopped, and killed the script when its grace period ended; hrun does not repeat it")
	errGuardCutOff   = errors.New("the worker was stopped, and killed the command when its grace period ended; its creates or removes is satisfied, so undo that before you run it again")
)

// abandonInDoubt returns the error that ends the host's work, if the first plan is in doubt.
func abandonInDoubt(plans []plan) error {
	if !plans[0].inDoubt() {
		return nil
	}
	for _, p := range plans {
		switch it := p.item; {
		case !p.inDoubt():
		case it.step.Guarded:
			it.lastErr = errGuardCutOff
		case it.cutOff():
			it.lastErr = errCutOff
		default:
			it.lastErr = errOutcomeLost
		}
	}
	first := plans[0].item
	why := errWorkerLost
	if first.cutOff() {
		why = errWorkerStopped
	}
	return &unrepeatable{&fault.HostError{Host: first.host.Name, Lost: true, Err: why}}
}

// settleIntent drops an intent of an earlier worker, once the step has a result. That of a
// canceled step does not show that its script has stopped.
func (h *Host) settleIntent(key journal.Key) {
	if h.recovered() && h.fleet.peers.Context.Err() == nil {
		delete(h.mirror.past.Intents, key)
	}
}

// recordIntents returns once the changes of a chain are stored as intents.
func recordIntents(ctx context.Context, plans []plan, links []session.Link) error {
	owner := plans[0].item.owner
	if owner.mirror == nil {
		return nil
	}
	progress := owner.progress()
	var open, starting []journal.Intent
	if owner.recovered() {
		open = slices.Collect(maps.Values(owner.mirror.past.Intents))
	}
	target := plans[0].item.host
	listed, _ := owner.fleet.peers.Lookup(target.Name)
	account := journal.AccountOf(plans[0].item.connectsAs(), listed)
	for i, l := range links {
		if !l.Change.Empty() {
			starting = append(starting, journal.Intent{Key: plans[i].item.journalKey(), Seen: l.Seen, Reboots: l.Change.Reboots, Account: account})
		}
	}
	stored := owner.fleet.peers.Log.Announce(ctx, progress, open, starting)
	if !stored {
		<-ctx.Done() // the log has failed, or will once the worker has stopped, and that cancels the run
		return ctx.Err()
	}
	return nil
}
