package converge

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Do implements [program.Driver].
func (d *driver) Do(s *program.Step, ahead program.Lookahead) (program.Outcome, error) {
	h := d.host
	it := d.flow.child(s)
	if h.Failed() { // it was lost while it worked for another host
		return program.Outcome{}, h.Outcome.err
	}
	if done := d.takeDone(it); done != nil {
		return d.conclude(done, *done.held, done.result.Err)
	}
	h.events.Mask.AddTask(s.Task)
	if err := h.inAccountOf(s, func(bool) error { return d.awaitCreatesOrRemoves(it) }); err != nil {
		return program.Outcome{}, err
	}

	got := &held{ofRecipe: d.flow.call() != nil}
	doneBefore := len(d.done)
	it.held = got
	err := d.dispatch(it, ahead)
	it.held = nil

	laterLinkFailed := it.reported && it.result.Err == nil && len(d.done) > doneBefore && fault.Is[*fault.TaskError](err)
	if laterLinkFailed {
		err = nil
	} else if err == nil && it.reply != nil { // its failure has not ended the chain
		err = it.result.Err
	}
	flowEnds := d.ctx.Err() != nil || fault.Is[*fault.HostError](err) && s.Chains
	if it.reported && flowEnds { // leave it to [driver.reportRest]
		it.held = got
		d.done = slices.Insert(d.done, doneBefore, it)
	}
	switch {
	case d.ctx.Err() != nil:
		return program.Outcome{}, d.ctx.Err()
	case fault.Is[*fault.HostError](err):
		it.reported = it.reported || accountRefused(err) // or the next account would probe it
		return program.Outcome{}, &program.Unreachable{Err: err}
	case !it.reported:
		return program.Outcome{}, err
	}
	return d.conclude(it, *got, err)
}

// dispatch does a step on its delegate, or else on the flow's own host.
func (d *driver) dispatch(it *item, ahead program.Lookahead) error {
	h := d.host
	ahead, finish := d.prepareProbe(it, ahead)
	err := h.inAccountOf(it.step, func(asLoginUser bool) error {
		if it.step.On != nil {
			return d.delegate(it, ahead)
		}
		h.probes.hold(it)
		if asLoginUser { // the later steps expect the other account
			ahead = nil
		}
		return d.converge(it, ahead)
	})
	finish()
	return err
}

// conclude returns what the flow learns of an item that is done.
func (d *driver) conclude(it *item, got held, err error) (program.Outcome, error) {
	s := it.step
	d.held = append(d.held, got)
	d.acted = d.acted || got.outcome.Changed && !got.outcome.Planned
	if it.delegation == nil {
		d.replies.learn(it, got.outcome)
		d.clock.own += got.event.Spent
	}
	switch e := got.event; {
	case err != nil && !it.rescuable:
		return got.outcome, d.Report(program.Verdict{ID: s.ID, Title: s.Title, Site: s.Where(), Hidden: s.Hidden, Err: e.Err})
	case err != nil:
		failure := &program.Failure{Err: e.Err}
		if timeout, ok := errors.AsType[*fault.TimeoutError](e.Err); ok {
			failure.Timeout = timeout.Limit
		}
		return got.outcome, failure
	case e.Result == report.Waiting:
		return got.outcome, &program.Waiting{Why: e.Err}
	}
	return got.outcome, nil
}

func (d *driver) delegate(it *item, ahead program.Lookahead) error {
	h := d.host
	if len(it.notify) > 0 && !d.Check() { // the handlers are recorded on this host
		if err := h.conn.retry(d.ctx, func() error { return h.prime(d.ctx) }); err != nil {
			return err
		}
		h.handlers.add(h.inventory, it.notify...)
	}
	h.addDelegation(it)
	it.delegation.whileDelegated = func() func() { return d.probeNextInBackground(it, ahead) }
	defer d.afterChain([]*item{it})
	return it.delegate(d.ctx)
}

// converge does one step on the flow's own host.
func (d *driver) converge(it *item, ahead program.Lookahead) error {
	h := d.host
	d.window.used++
	h.Outcome.unreached = false
	s := &localStep{driver: d, item: it, ahead: ahead}
	defer func() { d.keepDone(s.chained) }()
	err := h.conn.retry(d.ctx, s.advance)
	if err == nil && s.reservation != nil {
		d.awaitGrant(s.reservation)
		err = h.conn.retry(d.ctx, s.advance)
	}
	if _, ok := err.(*fault.PanicError); ok {
		return it.fail(err)
	}
	return err
}

// localStep is the state of one call of [driver.converge], which lasts across retries.
type localStep struct {
	driver *driver
	item   *item
	ahead  program.Lookahead // may be nil

	observed    bool         // the step has had its one chance to reuse an outdated observation
	reservation *reservation // has to be granted before the step can go on; may be nil
	chained     []*item      // the later steps that were sent along with its change
}

// advance probes, plans and applies the step until it has a result, or has made a reservation.
func (s *localStep) advance() error {
	d := s.driver
	it := s.item
	s.reservation = nil
	for !it.reported {
		if d.reportIfSimilarInSync(it) {
			return nil
		}
		if err := s.observe(); err != nil {
			return err
		}
		p := it.plan()
		if it.step.DryRun && !d.Check() && p.changes() {
			p.report(report.Planned)
			return nil
		}
		if r := d.reserve(p, s.ahead); r != nil {
			if it.fromOutdated { // other hosts rely on a reservation, so it needs a new probe
				continue
			}
			s.reservation = r
			return nil
		}
		if err := s.apply(p); err != nil {
			return err
		}
	}
	return nil
}

// observe gives the step an observation to plan from.
func (s *localStep) observe() error {
	it := s.item
	it.fromOutdated = !s.observed && s.driver.reuseOutdated(it)
	s.observed = true
	if it.fromOutdated {
		return nil
	}
	return s.driver.observe(it, s.ahead)
}

// apply checks or applies the plan, in a chain with the later steps that are certain.
func (s *localStep) apply(p plan) error {
	d := s.driver
	h := d.host
	it := s.item
	if !it.fromOutdated {
		if err := d.beforeChange(p); err != nil {
			return err
		}
	}
	chain := d.chainAfter(p)
	due := d.fillChain(p, s.ahead, chain)
	beyond := d.listChain(chain, due)
	s.chained = append(s.chained, chain.items...)

	err := h.convergeOnce(d.ctx, append([]*item{it}, chain.items...), beyond)

	h.reviewSources(chain)
	if !d.alone() { // other hosts are changing, too
		for _, probed := range beyond {
			h.seen.outdate(probed)
		}
	}
	if it.fromOutdated && (it.reported || err != nil) { // otherwise its guard has failed, and nothing is recorded
		h.handlers.add(h.inventory, it.notify...)
	}
	d.afterChain(chain.items)
	return err
}
