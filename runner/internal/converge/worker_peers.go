package converge

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Peers makes a fleet one of several that do a run together, each on its own worker. Every
// fleet has all hosts, and is told to do the same. It does the work of its own hosts, and
// mirrors the others (worker_mirror.go). After a takeover, it first catches up (worker_recovery.go).
type Peers struct {
	Context context.Context // of the run
	Abort   func(error)     // cancels it
	Log     *journal.Log

	Inventory *inventory.Inventory // may be nil

	Queue   string
	Several bool // the run has other queues

	// QueueOf returns the queue that does a host's own work, and whether every worker has
	// its own host of that name to delegate to.
	QueueOf func(inventory.Host) (queue string, everywhere bool)

	// Lookup finds a host that only other workers know to be part of the run.
	Lookup func(name string) (inventory.Host, bool)
}

// peers is the state of a fleet that has [Peers].
type peers struct {
	Peers
	fleet *Fleet

	job, round int      // how many have started
	caughtUp   bool     // it has replayed all that the earlier workers of the queue have done
	concealed  sync.Map // the secrets that the others have been told of
	inferred   sync.Map // the inferred secrets that the others have been told of

	mu        sync.Mutex
	unknown   map[string]*journal.Status // the latest of hosts that are not in the fleet yet
	delegates map[*Host]bool             // that have worked for other hosts in this round
	restored  map[int]map[*Host][]*item  // by round; see [peers.restoreIn]
}

func newPeers(f *Fleet, p Peers) *peers {
	return &peers{Peers: p, fleet: f, unknown: map[string]*journal.Status{}, delegates: map[*Host]bool{}}
}

// Agree aborts the run unless all workers have built a play with this digest, and returns the
// error of its context. The fleet must have peers.
func (f *Fleet) Agree(digest string) error {
	p := f.peers
	p.job++
	p.exchange(digest, nil, nil, func([]*member) {})
	return p.Context.Err()
}

// exchange is one round of a job. It has work called with the members that are this
// fleet's to run, and then gives the rest the state that their own fleets have published.
// Failed, which may be nil, is told of the hosts that fail there, as soon as they do.
func (p *peers) exchange(digest string, due []*member, failed func(h *Host, unreached bool), work func([]*member)) {
	p.round++
	f := p.fleet
	earlier := p.Log.Earlier(p.round)
	note := func(s *journal.Status) {
		if !s.Failed || failed == nil {
			return
		}
		if h := f.Lookup(s.Host); h != nil {
			failed(h, s.Outcome.Unreached)
		}
	}
	var theirs []*journal.Status
	var arrivals map[string]journal.Arrival
	var err error
	var listening sync.WaitGroup
	changes := f.changes.Load()
	sleeps := f.sleeps.Load()
	f.machines.fresh = false
	f.machines.ofRound = wideChanges{}
	own := p.catchUp(due, earlier, note)
	restored := p.restoreForecasts()
	listening.Go(func() {
		arrivals, err = p.Log.Listen(p.Context, p.round,
			func(s *journal.Status) { theirs = append(theirs, s); note(s) },
			func(q journal.Question) { listening.Go(func() { p.reply(q) }) })
	})
	work(own)
	if restored { // work commits nothing if earlier workers have done all of it
		f.machines.commit()
	}
	mine := p.arrival(digest)
	mine.Slept = f.sleeps.Load() > sleeps
	mine.Changed = f.changes.Load()-changes > f.sleeps.Load()-sleeps
	p.arrive(mine, earlier)
	listening.Wait()
	if err == nil && p.Context.Err() == nil {
		err = p.adopt(mine, arrivals, due, theirs)
	}
	if err != nil {
		p.Abort(err)
	}
	if p.Context.Err() != nil { // the others are on their own from here
		for _, k := range due {
			if k.mirrored {
				k.paused = pause{}
			}
		}
	}
}

// arrival returns what the other workers learn of this one at the end of a round.
func (p *peers) arrival(digest string) journal.Arrival {
	f := p.fleet
	mine := journal.Arrival{Job: p.job, Digest: digest, Planned: f.planned.Load(), Halted: f.halted.Load()}
	if last := f.machines.last; f.machines.fresh {
		mine.PlannedTask = f.cfg.Events.Mask.Text(last.title)
		mine.PlannedHost = last.host
	}
	mine.Doubts = f.machines.ofRound.published(f.cfg.Events.Mask.Text)
	return mine
}

// arrive publishes what the round has left to say, unless an earlier worker has.
func (p *peers) arrive(mine journal.Arrival, earlier journal.Earlier) {
	for h := range p.delegates {
		if !h.Elsewhere() {
			p.Log.Publish(p.round, h.status(true), nil)
		}
	}
	clear(p.delegates)
	switch was := earlier.Arrival; {
	case was != nil && was.Digest != mine.Digest:
		p.Abort(errors.New("the run cannot be resumed, because the worker that takes over builds a different play from the one that started it: run it again"))
	case was != nil:
		p.learn(*was)
	case p.Context.Err() == nil:
		p.Log.Arrive(p.round, mine)
	}
}

// adopt takes in what the other workers have published in a round.
func (p *peers) adopt(mine journal.Arrival, arrivals map[string]journal.Arrival, due []*member, theirs []*journal.Status) error {
	for _, queue := range slices.Sorted(maps.Keys(arrivals)) {
		a := arrivals[queue]
		if a.Job != mine.Job || a.Digest != mine.Digest {
			return &DisagreementError{Queues: slices.Sorted(slices.Values([]string{queue, p.Queue}))}
		}
		p.learn(a)
	}
	p.maskSecrets()
	for _, s := range theirs {
		p.mirror(s)
	}
	worked := ownWork(theirs)
	for _, k := range due {
		h := k.host
		if !h.Elsewhere() {
			continue
		}
		if worked[h.Name] == nil {
			return &DisagreementError{Queues: slices.Sorted(slices.Values([]string{h.mirror.queue, p.Queue}))}
		}
		if err := k.follow(worked[h.Name]); err != nil {
			return err
		}
	}
	return nil
}

func (p *peers) learn(a journal.Arrival) {
	f := p.fleet
	if a.Changed || a.Slept {
		f.changes.Add(1)
	}
	if a.Slept && !a.Changed {
		f.sleeps.Add(1)
	}
	if a.Planned {
		f.planned.Store(true)
	}
	f.machines.learn(change{title: a.PlannedTask, host: a.PlannedHost})
	f.machines.wide.add(wideChangesFrom(a.Doubts))
	if a.Halted {
		f.halted.Store(true)
	}
}

// published returns the changes as other workers get them.
func (d wideChanges) published(mask func(string) string) journal.Doubts {
	of := func(c change) journal.Change { return journal.Change{Task: mask(c.title), Host: c.host} }
	return journal.Doubts{Spill: of(d.global), Assumed: of(d.reliedOn), Altered: of(d.altered[0])}
}

// wideChangesFrom returns the changes of another worker, whose machines are none of this one's.
func wideChangesFrom(d journal.Doubts) wideChanges {
	of := func(c journal.Change) change { return change{title: c.Task, host: c.Host} }
	return wideChanges{global: of(d.Spill), reliedOn: of(d.Assumed), altered: lastChanges{of(d.Altered)}}
}

// DisagreementError says that two workers have built different plays in mid-run.
type DisagreementError struct{ Queues []string }

func (e *DisagreementError) Error() string {
	return fmt.Sprintf("the workers of queues %s and %s have built different plays from the same facts", e.Queues[0], e.Queues[1])
}

// Hint implements [tasks.Hinter].
func (*DisagreementError) Hint() string {
	return "a recipe must depend only on the inventory, facts and secrets; check for loops over maps, random values, the time, and files that differ between the workers"
}

// conceal masks secrets that only this worker learns of.
func (f *Fleet) conceal(secrets ...sh.Secret) {
	f.cfg.Events.Mask.Add(secrets...)
	p := f.peers
	if p == nil {
		return
	}
	for _, s := range secrets {
		if _, known := p.concealed.LoadOrStore(s.Reveal(), true); !known {
			p.Log.Conceal(s.Reveal())
		}
	}
}

// infer is like conceal for a secret that is not declared.
func (f *Fleet) infer(s secret.Entry) {
	f.cfg.Events.Mask.AddAs(s.Kind, s.Text)
	if f.peers == nil {
		return
	}
	_, known := f.peers.inferred.LoadOrStore(s, true)
	if !known {
		f.peers.Log.Infer(s)
	}
}

func (p *peers) maskSecrets() {
	for _, s := range p.Log.Inferred() {
		p.inferred.Store(s, true)
		p.fleet.cfg.Events.Mask.AddAs(s.Kind, s.Text)
	}
	for _, secret := range p.Log.Secrets() {
		p.fleet.cfg.Events.Mask.Add(sh.NewSecret(secret))
	}
}

// inQueues splits the hosts wherever the queue changes.
func inQueues(hosts []*Host) (runs [][]*Host) {
	for len(hosts) > 0 {
		n := slices.IndexFunc(hosts, func(h *Host) bool { return h.mirror.queue != hosts[0].mirror.queue })
		if n < 0 {
			n = len(hosts)
		}
		runs = append(runs, hosts[:n])
		hosts = hosts[n:]
	}
	return runs
}
