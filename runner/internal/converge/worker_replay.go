package converge

import (
	"context"
	"encoding/json"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// recorder is the driver of a flow in a distributed run. It records the answer to each call
// that involves the host. After a takeover, it gives the recorded answers until none is left.
type recorder struct{ *driver }

// forFlow returns the driver that the flow gets.
func (d *driver) forFlow() program.Driver {
	if d.host.mirror == nil {
		return d
	}
	r := recorder{d}
	_, _ = r.call(journal.CallStart, "", func(*journal.Call) error { return nil }) // the next call fails, too
	return r
}

// call returns the next recorded answer, or else calls live and records its answer.
func (r recorder) call(method, id string, live func(*journal.Call) error) (c journal.Call, err error) {
	h := r.host
	p := r.host.fleet.peers
	key := journal.Key{Stage: r.flow.stage, ID: id}
	if h.replays() {
		past := h.mirror.past
		was := past.Calls[0]
		past.Calls = past.Calls[1:]
		if was.Method == method && was.Key == key && r.ctx.Err() == nil {
			h.pending = was.Pending
			return was.Call, errorOf(was.Call)
		}
		p.Abort(errDiverged(h))
		return c, r.ctx.Err()
	}
	if h.member.recorded != nil {
		p.Abort(errDiverged(h))
		return c, r.ctx.Err()
	}
	c.Method = method
	c.Key = key
	err = live(&c)
	cause := err
	switch e := err.(type) {
	case *program.Failure:
		c.ErrKind = "failure"
		c.Timeout = e.Timeout
		cause = e.Err
	case *program.Waiting:
		c.ErrKind = "waiting"
		cause = e.Why
	case *program.Unreachable:
		c.ErrKind = "unreachable"
		cause = e.Err
	}
	c.Err = p.Log.Pack(cause)
	if method == journal.CallDo {
		h.settleIntent(key)
	}
	progress := h.progress()
	progress.Call = new(c)
	p.Log.Save(progress, !c.End.IsZero())
	return c, err
}

func errorOf(c journal.Call) error {
	err := c.Err.Unpack()
	switch c.ErrKind {
	case "failure":
		return &program.Failure{Err: err, Timeout: c.Timeout}
	case "waiting":
		return &program.Waiting{Why: err}
	case "unreachable":
		return &program.Unreachable{Err: err}
	}
	return err
}

func (r recorder) callForError(method string, live func() error) error {
	_, err := r.call(method, "", func(*journal.Call) error { return live() })
	return err
}

func (r recorder) Do(s *program.Step, ahead program.Lookahead) (o program.Outcome, err error) {
	replayed := true
	c, err := r.call(journal.CallDo, s.ID, func(c *journal.Call) (err error) {
		replayed = false
		o, err = r.driver.Do(s, ahead)
		c.Changed = o.Changed
		c.Planned = o.Planned
		c.Restored = o.Restored
		c.Unknown = o.Planned && !o.Exact
		c.Before = o.Before
		c.After = o.After
		c.Status = o.Status
		c.Stdout = o.Stdout
		c.Stderr = o.Stderr
		c.Cut = o.Cut
		c.Start = o.Start
		c.End = o.End
		return err
	})
	if r.host.member.pausesFor(s) { // only now, or the result would be lost if the worker stops while others delegate
		_ = r.host.member.pause(pause{why: delegated}) // only barriers fail
	}
	if !replayed {
		return o, err
	}
	r.host.events.Mask.AddTask(s.Task)
	o = program.Outcome{
		Changed: c.Changed, Planned: c.Planned, Exact: c.Planned && !c.Unknown, Before: c.Before, After: c.After,
		Status: c.Status, Stdout: c.Stdout, Stderr: c.Stderr, Cut: c.Cut, Start: c.Start, End: c.End, Restored: c.Restored,
	}
	if _, waits := err.(*program.Waiting); r.Check() && !s.DryRun && (c.Planned || waits) { // the forecast was lost with the worker
		it := r.flow.child(s)
		it.seen = &session.Result{Stdout: c.Before}
		it.predictAgain(r.ctx, o)
	}
	_ = fault.Protect(func() error { // a plan is pure, so it need not be stored
		if change, err := s.Task.Plan(c.Before); err == nil {
			o.Change = change
		}
		return nil
	})
	return o, err
}

// predictAgain adds a replayed change to the forecast, which has to read the host's files for that.
// A result that the lost worker knew is computed again, so that later tasks need not wait for it.
func (it *item) predictAgain(ctx context.Context, was program.Outcome) {
	if it.step.On != nil {
		it.declareEffects(was.Planned)
		return
	}
	record := func() error {
		if !was.Exact {
			return it.withHostReads(ctx, func() { it.declareEffects(was.Planned) })
		}
		p := it.planFrom(was.Before)
		p.predicted = true
		return p.addChangeToForecast(ctx, true)
	}
	h := it.host
	err := h.inAccountOf(it.step, func(bool) error { return h.conn.retry(ctx, record) })
	if err != nil { // the next live step meets it again
		it.declareEffects(was.Planned)
	}
}

func (r recorder) Report(v program.Verdict) error {
	c, err := r.call(journal.CallReport, v.ID, func(c *journal.Call) error {
		err := r.driver.Report(v)
		c.Changed = r.result.Changed
		c.Unknown = r.flow.unknown
		return err
	})
	r.result.Changed = c.Changed
	r.flow.unknown = c.Unknown
	return err
}

// Skip is recorded, so that a successor counts it once. Older journals lack such calls.
func (r recorder) Skip(v program.Verdict) {
	h := r.host
	recorded := h.replays() && h.mirror.past.Calls[0].Method == journal.CallSkip
	if recorded || !r.replaying() {
		_, _ = r.call(journal.CallSkip, v.ID, func(*journal.Call) error { r.driver.Skip(v); return nil }) // the next call fails, too
	}
}

func (r recorder) replaying() bool {
	h := r.host
	return h.replays() || h.member.recorded != nil
}

// Wait pauses in a replay, too, since that is where the rounds end.
func (r recorder) Wait(position []int) error {
	err := r.driver.Wait(position)
	return r.callForError(journal.CallWait, func() error { return err })
}

func (r recorder) Claim(handler program.Claimant, belongs func(program.Record) bool) (claimed []program.Record) {
	r.host.handlers.introduce(handler)                                                  // in a replay, too
	c, _ := r.call(journal.CallClaim, handler.Name, func(c *journal.Call) (err error) { // the next call fails, too
		claimed = r.driver.Claim(handler, belongs)
		if len(claimed) > 0 {
			c.Changed = true
			c.Value, err = json.Marshal(claimed)
		}
		return err
	})
	if c.Changed && claimed == nil && json.Unmarshal(c.Value, &claimed) != nil { // older journals have only the flag
		return []program.Record{{Name: handler.Name}}
	}
	return claimed
}

func (r recorder) Mark(pending bool, records ...program.Record) error {
	if len(records) == 0 {
		return nil
	}
	return r.callForError(journal.CallMark, func() error { return r.driver.Mark(pending, records...) })
}

func (r recorder) Sleep(pause time.Duration, title, why string) error {
	return r.callForError(journal.CallSleep, func() error { return r.driver.Sleep(pause, title, why) })
}

func (r recorder) Reconnect(within time.Duration) error {
	return r.callForError(journal.CallReconnect, func() error { return r.driver.Reconnect(within) })
}

// Record need not wait for the journal: no change is sent before all earlier records are stored.
// Values are kept apart from the other calls, since a flow evaluates lazily, and so may ask for
// them in another order.
func (r recorder) Record(id string, optional bool, compute func() []byte) ([]byte, bool, error) {
	h := r.host
	p := r.host.fleet.peers
	key := journal.Key{Stage: r.flow.stage, ID: id}
	if h.recovered() && len(h.mirror.past.Values[key]) > 0 {
		values := h.mirror.past.Values[key]
		h.mirror.past.Values[key] = values[1:]
		return values[0], true, nil
	}
	if r.replaying() {
		if optional {
			return nil, true, nil
		}
		p.Abort(errDiverged(h))
		return nil, false, r.ctx.Err()
	}
	value := compute()
	if value != nil {
		progress := h.progress()
		progress.Call = h.mirror.values.Call(key, value)
		p.Log.Save(progress, false)
	}
	return value, false, nil
}
