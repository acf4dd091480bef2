package converge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/distributed"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// A worker that takes over a queue runs the play from its start. As long as the journal has the statuses of
// its hosts, it mirrors them like those of other workers. Only flows run again, to rebuild their variables,
// and the journal answers their calls (worker_replay.go). Where the statuses end, it does the work itself.
//
// A change is recorded as an intent before it is sent, and gets a verdict afterwards:
//
//	step 1   intent, verdict   done; its result is restored
//	step 2   intent            may have been made, so it is probed again
//	step 3                     not started
//
// Invariant: a command that may have run is never repeated, unless it is a handler, only reads, or has a
// creates or removes that asks for it. The host fails instead; see [plan.inDoubt].

// recovered reports whether an earlier worker has done work on the host.
func (h *Host) recovered() bool { return h.mirror != nil && h.mirror.past != nil }

// Resumes reports whether an earlier worker has begun the host's work in the current job.
func (h *Host) Resumes() bool { return h.mirror != nil && h.mirror.begunIn == h.fleet.peers.job }

// catchUp applies what earlier workers have published in this round, and returns the members that are
// to run. Note gets the published statuses of the hosts' own work.
func (p *peers) catchUp(due []*member, earlier journal.Earlier, note func(*journal.Status)) (run []*member) {
	p.maskSecrets()
	replaying := map[string]*member{}
	for _, k := range due {
		if h := k.host; k.resume != nil || h.replays() && h.mirror.past.Calls[0].Job == p.job {
			replaying[h.Name] = k
		}
	}
	worked := ownWork(earlier.Statuses)
	for _, s := range earlier.Statuses {
		if k := replaying[s.Host]; k != nil && worked[s.Host] != nil { // a host that has failed would not replay its flow
			k.latest = s
		} else {
			p.mirror(s)
		}
	}
	for _, k := range due {
		h := k.host
		s := worked[k.host.Name]
		replays := replaying[k.host.Name] != nil
		h.mirror.result = nil
		if s != nil {
			note(s)
		}
		if replays || s != nil || h.recovered() && h.mirror.past.Latest.Job == p.job {
			h.mirror.begunIn = p.job
		}
		if k.mirrored && k.paused.why == atBarrier {
			set(&k.passed, k.paused.barrier, k.stop)
		}
		k.recorded = s
		k.mirrored = h.Elsewhere() || s != nil && !replays
		switch {
		case !k.mirrored && s == nil && earlier.Arrival != nil:
			k.mirrored = true
			p.Abort(errDiverged(h))
		case !k.mirrored:
			run = append(run, k)
		case s != nil:
			_ = k.follow(s) // only messages fail
		}
	}
	if earlier.Arrival == nil && !p.caughtUp {
		p.caughtUp = true
		p.takeOver(worked)
	}
	return run
}

func errDiverged(h *Host) error {
	return fmt.Errorf("the run cannot be resumed, because the work of %s takes another path than before its worker was lost: run it again", h.Name)
}

// endReplay ends a round of a flow that has only been replayed.
func (k *member) endReplay() {
	h := k.host
	p := k.host.fleet.peers
	was := pauseOf(k.recorded.Pause)
	p.Log.Forget(h.Name)
	h.mirrorStatus(k.latest)
	h.mirror.messages = nil
	h.mirror.unsaved = nil
	if was.why != k.paused.why || !slices.Equal(was.position, k.paused.position) {
		p.Abort(errDiverged(h))
	}
}

// takeOver continues where the earlier workers have stopped. It takes their locks, which stops
// their scripts. Done has the hosts whose work in this round is over.
func (p *peers) takeOver(done map[string]*journal.Status) {
	f := p.fleet
	var locked []*Host
	for _, h := range f.Hosts() {
		if h.Elsewhere() {
			continue
		}
		h.recoverCounts(done[h.Name])
		if h.recovered() && h.mirror.past.Changed {
			f.changes.Add(1)
		}
		if h.mirror.lock.Held && h.Lock.required && !h.Failed() {
			locked = append(locked, h)
		}
	}
	f.Locally(Forks, locked, func(h *Host) { h.relock(p.Context) })
}

// recoverCounts has the host go on from its last record. Done is its status in the current
// round, or nil.
func (h *Host) recoverCounts(done *journal.Status) {
	trips := h.Outcome.counts.Trips
	if done != nil {
		trips = done.Outcome.Counts.Trips
	}
	if !h.recovered() && trips == 0 {
		return
	}
	h.mirror.past = cmp.Or(h.mirror.past, &journal.HostPast{})
	was := h.mirror.past
	h.mirror.trips = trips
	if was.Latest.Pending {
		h.fleet.planned.Store(true)
	}
	if was.Latest.Job == h.fleet.peers.job && done == nil {
		h.Outcome.counts = was.Latest.Counts
		h.Outcome.discounted = was.Latest.Discounted
		h.pending = h.pending || was.Latest.Pending
	}
}

// reachedEarlier reports whether an earlier worker has been on the host.
func (h *Host) reachedEarlier() bool {
	return h.recovered() && (h.mirror.trips > 0 || h.mirror.past.Changed)
}

// relock takes the lock again. If that fails, the host's next work fails for the same reason.
func (h *Host) relock(ctx context.Context) {
	defer func(policy recipes.Unreachable) {
		h.conn.policy = policy
		h.Outcome.unreached = false
		h.conn.losses = 0
	}(h.conn.policy)
	var rebooting time.Duration
	if h.recovered() {
		for _, in := range h.mirror.past.Intents {
			rebooting = max(rebooting, in.Reboots)
		}
	}
	if rebooting > 0 {
		h.conn.policy = recipes.AwaitUnreachable(rebooting)
	}
	_ = h.conn.retry(ctx, func() error {
		_, err := h.run(ctx)
		return err
	})
}

// restore gives a new item the verdict that it had with an earlier worker.
func (it *item) restore() {
	h := it.host
	if !h.recovered() {
		return
	}
	v, ok := h.mirror.past.Verdicts[it.journalKey()]
	if it.step.Kind == program.Stream && (!ok || it.step.If == nil || v.Err.Unpack() != nil) {
		return // a flow is replayed, unless its condition was not met
	}
	if !ok {
		it.restoreBranch()
		return
	}
	it.restored = true
	it.verdict = verdict{reported: true, differs: v.Differs, unknown: v.Unknown, rescuable: v.Rescuable, result: program.Result{
		Changed: v.Changed, Skipped: v.Skipped, Err: v.Err.Unpack(), Status: v.Status, Stdout: v.Stdout, Stderr: v.Stderr, Cut: v.Cut,
	}}
	if v.KeepsMarker {
		it.workAhead = pendingTask // its kind no longer matters
	}
	if v.Changed {
		it.noteNotified()
		it.noteEarlyRun()
	}
	if it.differs {
		h.markers.add(it)
		h.fleet.peers.restoreIn(v.Round, it)
	}
}

// restoreBranch takes a branch whose source has a restored result. It ignores other items.
func (it *item) restoreBranch() {
	source := it.sourceIfBranch()
	if source == nil || !source.restored || source.unknown {
		return
	}
	e := it.expand(source.outcome())
	if e.err == nil || e.err == errOtherWork { // that only matters if the stage is not over
		it.take()
	}
}

var errOtherWork = errors.New("its worker was lost, and a function of After adds other work on the new worker; " +
	"sort the keys of a map in that function, and do not use the time or a random value")

// sumBranch gives the items of a branch their sums, since the digest of the play does not cover them. It returns
// [errOtherWork] if an earlier worker had other steps in their positions, unless it has finished these very steps.
func (h *Host) sumBranch(items []*item) error {
	if h.mirror == nil {
		return nil
	}
	var then, now []string // of the positions that an earlier worker has reached
	open := false
	for _, it := range descendants(items) {
		open = open || !it.restored && it.step.Kind != program.Try
		if it.sum != "" || it.directs() || it.silent() { // a nested branch has compared its own
			continue
		}
		it.sum = distributed.SumOfStep(it.step, *cmp.Or(it.step.On, &h.inventory), h.fleet.peers.Inventory)
		if h.recovered() {
			key := it.journalKey()
			was := cmp.Or(h.mirror.past.Verdicts[key].Sum, h.mirror.past.Intents[key].Sum)
			if was != "" {
				then = append(then, was)
				now = append(now, it.sum)
			}
		}
	}
	if slices.Equal(then, now) || !open && stepid.SumOfSet(then) == stepid.SumOfSet(now) {
		return nil
	}
	return errOtherWork
}

// restoreIn adds a restored change to the forecast once the run has reached the round that planned it.
// Items are created before their stage runs, when no host may see the change yet.
func (p *peers) restoreIn(round int, it *item) {
	if round <= p.round {
		it.declareEffects(it.result.Changed)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	byHost := p.restored[round]
	set(&byHost, it.host, append(byHost[it.host], it))
	set(&p.restored, round, byHost)
}

// restoreForecasts adds the changes that earlier workers have planned in the current round to the
// forecasts of their hosts, and reports whether there are any. No host may be at work.
func (p *peers) restoreForecasts() bool {
	lists := slices.Collect(maps.Values(p.restored[p.round]))
	delete(p.restored, p.round)
	p.fleet.parallel(Forks, len(lists), func(i int) { restoreForecast(p.Context, lists[i]) })
	return len(lists) > 0
}

// restoreForecast adds the restored changes of one host to its forecast, which has to read the host's
// files for that. If the host is out of reach, their results are unknown.
func restoreForecast(ctx context.Context, items []*item) {
	h := items[0].host
	reached := !h.Failed() && h.Outcome.absent == nil && h.conn.connect(ctx, redials) == nil
	for _, it := range items {
		if !reached || !it.probesHere() || it.marker() != nil {
			it.declareEffects(it.result.Changed)
			continue
		}
		v := h.mirror.past.Verdicts[it.journalKey()]
		// The recorded output must not pass for an observation of the item itself.
		again := &item{step: it.step, scope: it.scope, task: it.task, host: h, owner: it.owner, seen: &session.Result{Stdout: v.Before}}
		again.predictAgain(ctx, program.Outcome{Planned: v.Changed, Exact: v.Exact, Before: v.Before})
		it.exact = again.exact
	}
}

// remember notes that an item has its verdict, for the host's next progress.
func (it *item) remember() {
	if m := it.owner.mirror; m != nil && it.held == nil {
		m.unsaved = append(m.unsaved, it)
	}
}

// progress returns what the host has done since the last call.
func (h *Host) progress() journal.Progress {
	p := h.fleet.peers
	m := h.mirror
	progress := journal.Progress{Host: h.Name, Job: p.job, Counts: h.Outcome.counts, Discounted: h.Outcome.discounted, Pending: h.pending}
	for _, it := range m.unsaved {
		r := it.result
		h.settleIntent(it.journalKey())
		progress.Verdicts = append(progress.Verdicts, journal.Verdict{
			Key: it.journalKey(), Sum: it.sum, Round: p.round, Differs: it.differs, Unknown: it.unknown, Rescuable: it.rescuable,
			Changed: r.Changed, Skipped: r.Skipped, Err: p.Log.Pack(r.Err), Status: r.Status, Stdout: r.Stdout, Stderr: r.Stderr, Cut: r.Cut,
			Before: it.before, Exact: it.exact && r.Changed, KeepsMarker: it.workAhead != noWork,
		})
	}
	m.unsaved = nil
	return progress
}

// save records the host's new verdicts. Those that cannot be found out again are urgent.
func (h *Host) save(urgent bool) {
	if h.mirror != nil && len(h.mirror.unsaved) > 0 {
		h.fleet.peers.Log.Save(h.progress(), urgent)
	}
}

// An intent is the journal's record that a change is about to be sent.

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
	return p.change.Always && !s.Handles && !it.keepsMarker() && !s.ReadOnly && it.intended()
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
			it := plans[i].item
			starting = append(starting, journal.Intent{Key: it.journalKey(), Sum: it.sum, Seen: l.Seen, Reboots: l.Change.Reboots, Account: account})
		}
	}
	stored := owner.fleet.peers.Log.Announce(ctx, progress, open, starting)
	if !stored {
		<-ctx.Done() // the log has failed, or will once the worker has stopped, and that cancels the run
		return ctx.Err()
	}
	return nil
}
