package converge

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// mirror is what a host has in addition if its fleet has [Peers].
type mirror struct {
	queue      string
	everywhere bool // see [Peers.QueueOf]

	lock      journal.Lock            // as it was last published; all schedulers go by this
	wasLocked bool                    // by an earlier worker, which has confirmed the premises
	result    []byte                  // of its latest work; see [Results]
	flows     map[journal.Key][]*item // that messages can be for; plays may have the same name
	messages  []journal.Message       // not published yet
	unsaved   []*item                 // reported since its last progress
	values    journal.Values          // that its flows have recorded
	begunIn   int                     // see [Host.Resumes]
	past      *journal.HostPast       // nil unless an earlier worker has worked on it
	trips     int                     // the round trips of earlier workers
}

// join sets up a new host. The fleet's mutex is held.
func (p *peers) join(h *Host) {
	h.mirror = &mirror{past: p.Log.Past.Hosts[h.Name]}
	h.mirror.queue, h.mirror.everywhere = p.QueueOf(h.inventory)
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.unknown[h.Name]; s != nil {
		h.mirrorStatus(s)
	}
}

// Elsewhere reports whether another worker does the host's work.
func (h *Host) Elsewhere() bool { return h.mirror != nil && h.mirror.queue != h.fleet.peers.Queue }

// outOfReach returns an error if tasks cannot be delegated to the host.
func (h *Host) outOfReach() error {
	if !h.Elsewhere() || h.mirror.everywhere {
		return nil
	}
	return fmt.Errorf("it is delegated to %s, which belongs to the worker of queue %s: put both hosts in one queue", h.Name, h.mirror.queue)
}

// noteDelegatedWork says that the host works for another one, which may change its status.
func (h *Host) noteDelegatedWork() {
	if p := h.fleet.peers; p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.delegates[h] = true
	}
}

// status returns the host's state for the other workers. It is what this one goes by, too.
func (h *Host) status(delegate bool) journal.Status {
	h.delegations.mu.Lock()
	defer h.delegations.mu.Unlock()
	log := h.fleet.peers.Log
	o := &h.Outcome
	all := func(errs []error) (packed []*fault.Portable) {
		for _, err := range errs {
			packed = append(packed, log.Pack(err))
		}
		return packed
	}
	s := journal.Status{Host: h.Name, Delegate: delegate, Outcome: journal.Outcome{
		Counts: h.counts(), Discounted: o.discounted, Err: log.Pack(o.err), Findings: all(o.findings), Later: all(o.later),
		Unreached: o.unreached, Excused: o.tolerated,
	}}
	if o.absent != nil {
		s.Outcome.AbsentUntil = o.absent.Stage
	}
	s.Lock = h.Lock.current()
	if h.Lock.conflict != nil {
		s.Lock.Conflict = log.Pack(h.Lock.conflict)
	}
	h.mirror.lock = s.Lock
	return s
}

// publish tells the other workers that the host has paused or finished.
func (k *member) publish() {
	h := k.host
	p := k.host.fleet.peers
	if h.mirror == nil || k.paused.why == delegating || k.paused.why == delegated {
		return
	}
	if k.recorded != nil {
		k.endReplay()
		return
	}
	s := h.status(false)
	m := h.mirror
	s.Failed = k.failed
	s.Result = m.result
	s.Messages = m.messages
	m.messages = nil
	s.Pause = journal.Pause{
		AtBarrier: k.paused.why == atBarrier, InStep: k.paused.why == inStep,
		Barrier: k.paused.barrier, Ahead: k.paused.ahead, Position: k.paused.position,
	}
	var progress *journal.Progress
	if len(m.unsaved) > 0 {
		progress = new(h.progress())
	}
	p.Log.Publish(p.round, s, progress)
}

// ownWork returns, by host, the statuses that end a host's own work in a round.
func ownWork(statuses []*journal.Status) map[string]*journal.Status {
	worked := map[string]*journal.Status{}
	for _, s := range statuses {
		if !s.Delegate {
			worked[s.Host] = s
		}
	}
	return worked
}

// mirror gives a host a status, now or once it joins the fleet.
func (p *peers) mirror(s *journal.Status) {
	if h := p.fleet.Lookup(s.Host); h != nil {
		h.mirrorStatus(s)
	} else {
		p.unknown[s.Host] = s
	}
}

func (h *Host) mirrorStatus(s *journal.Status) {
	all := func(packed []*fault.Portable) (errs []error) {
		for _, p := range packed {
			errs = append(errs, p.Unpack())
		}
		return errs
	}
	o := s.Outcome
	h.Outcome = Outcome{
		counts: o.Counts, discounted: o.Discounted, err: o.Err.Unpack(), findings: all(o.Findings), later: all(o.Later),
		unreached: o.Unreached, tolerated: o.Excused,
	}
	if o.AbsentUntil != "" {
		h.MarkAbsent(o.AbsentUntil)
	}
	h.mirror.lock = s.Lock
	h.mirror.wasLocked = h.mirror.wasLocked || s.Lock.Held
	h.Lock.conflict, _ = errors.AsType[*fault.LockedError](s.Lock.Conflict.Unpack())
}

// follow puts the member of a mirrored host where its status says.
func (k *member) follow(s *journal.Status) error {
	h := k.host
	k.paused = pauseOf(s.Pause)
	h.mirror.result = s.Result
	if !h.Elsewhere() {
		return nil
	}
	h.member = k
	for _, m := range s.Messages {
		namesakes := h.mirror.flows[m.Flow]
		if m.Nth >= len(namesakes) { // it is in a branch, which only the host's own worker expands
			continue
		}
		it := namesakes[m.Nth]
		ctx := h.fleet.peers.Context
		d := &driver{ctx: ctx, host: h, flow: it, store: markerStore{ctx: ctx, host: h}}
		if err := fault.Protect(func() error { return it.step.Flow.Sharing.Receive(d, m.Data) }); err != nil {
			return err
		}
	}
	return nil
}

func pauseOf(p journal.Pause) pause {
	switch {
	case p.AtBarrier:
		return pause{why: atBarrier, barrier: p.Barrier, ahead: p.Ahead}
	case p.InStep:
		return pause{why: inStep, position: p.Position}
	}
	return pause{}
}

// journalKey tells the marker of a condition from its task, whose ID it has. Older journals have no
// such key, so the marker is probed again, which is safe.
func (it *item) journalKey() journal.Key {
	key := it.flowKey()
	if it.ofFlow == nil {
		key.Namesakes = it.namesakes
	}
	if it.silent() {
		key.ID += "/condition"
	}
	return key
}

// flowKey is the key of a flow or of its steps. Those of namesake stages are told apart by their order.
func (it *item) flowKey() journal.Key { return journal.Key{Stage: it.stage, ID: it.step.ID} }

func (d *driver) Shared() bool { return d.host.mirror != nil && d.host.fleet.peers.Several }

func (d *driver) Elsewhere(host string) bool {
	p := d.host.fleet.peers
	if p == nil {
		return false
	}
	if h := p.fleet.Lookup(host); h != nil {
		return h.Elsewhere()
	}
	in, known := p.Lookup(host)
	queue, _ := p.QueueOf(in)
	return known && queue != p.Queue
}

func (d *driver) Publish(message []byte) {
	if m := d.host.mirror; d.Shared() {
		key := d.flow.flowKey()
		m.messages = append(m.messages, journal.Message{Flow: key, Nth: slices.Index(m.flows[key], d.flow), Data: message})
	}
}

// Results collects one value for each host from the work of a single job, on whichever
// worker that is done. Only exported fields travel. The zero value is empty.
type Results[T any] struct {
	mu  sync.Mutex
	own map[*Host]T
}

// Set is called by the host's work.
func (r *Results[T]) Set(h *Host, v T) {
	if h.mirror != nil {
		var b bytes.Buffer
		if err := gob.NewEncoder(&b).Encode(struct{ Value T }{v}); err != nil {
			panic(err) // T cannot be encoded, which is a bug
		}
		h.mirror.result = b.Bytes()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	set(&r.own, h, v)
}

// Of returns a host's value, or the zero value. Call it before the host's next job.
func (r *Results[T]) Of(h *Host) T {
	v, ok := r.own[h]
	if ok || h.mirror == nil || h.mirror.result == nil {
		return v
	}
	var decoded struct{ Value T }
	if err := gob.NewDecoder(bytes.NewReader(h.mirror.result)).Decode(&decoded); err != nil {
		h.fleet.peers.Abort(fmt.Errorf("reading the result of %s: %w", h.Name, err))
	}
	return decoded.Value
}

// forward has the query's scripts run by the worker of its host.
func (q *hostQuery) forward(ctx context.Context, src *Host) error {
	p := src.fleet.peers
	question := journal.Question{Queue: src.mirror.queue, Host: q.host, Redials: q.redials}
	for _, s := range q.scripts {
		question.Scripts = append(question.Scripts, journal.Script{Body: string(s.Body), Timeout: s.Timeout})
	}
	reply, err := p.Log.Ask(ctx, p.round, question)
	for _, a := range reply.Answers {
		q.deliver(program.Answer{Printed: a.Printed, Err: a.Err.Unpack(), Unasked: a.Unasked})
	}
	return err
}

// reply answers a question of another worker, if the host is one of this worker's.
func (p *peers) reply(question journal.Question) {
	if question.Queue != p.Queue {
		return
	}
	if in, known := p.Lookup(question.Host); known {
		p.fleet.Host(in)
	}
	q := &hostQuery{host: question.Host, redials: question.Redials}
	answers := make([]program.Answer, len(question.Scripts))
	for i, s := range question.Scripts { // which are distinct
		q.add(queryScript(sh.Script(s.Body), s.Timeout), &answers[i])
	}
	q.run(p.Context, p.fleet, nil)
	reply := journal.Reply{ID: question.ID}
	for _, a := range answers {
		reply.Answers = append(reply.Answers, journal.Answer{Printed: a.Printed, Err: p.Log.Pack(a.Err), Unasked: a.Unasked})
	}
	p.Log.Reply(reply)
}
