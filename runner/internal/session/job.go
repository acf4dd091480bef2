package session

import (
	"context"
	"errors"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
)

// longestRedialPause bounds the growing pauses between attempts to get back to a job.
const longestRedialPause = 15 * time.Second

// job returns the job that the batch's chain runs, or "".
func (b *Batch) job() wire.Job {
	if len(b.Chain) == 0 {
		return ""
	}
	return b.Chain[0].job
}

// jobTrip is a round trip whose only link is a job, and so may span several connections.
type jobTrip struct {
	session *Session
	batch   Batch
	link    Link
	each    func(Result)

	resumed bool // the connection was lost at least once
	ended   bool // the job's result has been passed on
	gone    bool // the host has neither the job nor its result
}

// doJob is like roundTrip. If the host is lost, it reconnects until the job's limit has passed. The
// job is never started again.
func (s *Session) doJob(ctx context.Context, b Batch, each func(Result)) error {
	t := jobTrip{session: s, batch: b, link: b.Chain[0], each: each}
	deadline := time.Now().Add(t.link.JobLimit + wire.JobSlack)
	err := s.roundTrip(ctx, b, t.take)
	lost, ok := errors.AsType[*fault.HostError](err)
	if ok && lost.Lost && *b.chainSent && !t.ended && ctx.Err() == nil && s.mayReconnect(err) {
		err = t.resume(ctx, lost, deadline)
	}
	if err == nil && t.ended {
		t.removeFiles(ctx)
	}
	return err
}

// mayReconnect reports whether time can fix an error.
func (s *Session) mayReconnect(err error) bool {
	permanent := s.pinned || Garbled(err) || Stalled(err) || Refused(err) || fault.Is[*transport.HostKeyError](err)
	return fault.Is[*fault.HostError](err) && !permanent
}

func (t *jobTrip) take(r Result) {
	if r.Kind == Applied {
		t.gone = t.resumed && wire.JobIsGone(r.Stderr)
		t.ended = !t.gone
		if own, late := wire.JobWasLate(r.Stderr); late {
			what, _ := t.batch.describe(r.Kind, r.ID)
			r.Status = 0
			r.Stderr = own
			r.Err = &fault.TimeoutError{What: what, Limit: t.link.JobLimit}
		}
	}
	if !t.gone {
		t.each(r)
	}
}

// resume follows the job in new shells. It returns lost if the job's result cannot be had.
func (t *jobTrip) resume(ctx context.Context, lost error, deadline time.Time) error {
	s := t.session
	t.resumed = true
	for pause := RedialPause; ; pause = min(pause+time.Second, longestRedialPause) {
		s.disconnect()
		err := s.connect(ctx, 1)
		connected := err == nil && ctx.Err() == nil
		if connected {
			err = s.roundTrip(ctx, t.resumption(), t.take)
		}
		switch {
		case t.gone:
			t.removeFiles(ctx)
			return lost
		case t.ended:
			return err
		case connected && ctx.Err() != nil: // the interrupt has stopped the job
			return lost
		}
		left := time.Until(deadline)
		if left <= 0 || !s.mayReconnect(err) {
			break
		}
		s.cfg.Events.Progress("", s.host.Name, "connecting", "the job goes on; trying for "+left.Round(time.Second).String()+" more")
		if s.cfg.Timing.Sleep(ctx, min(pause, left)) != nil {
			break
		}
	}
	if time.Now().Before(deadline) {
		s.cfg.Events.Warn(warning.UnkilledScript.Label(s.host.Name + ": an async job may still be running; the host stops it at its time limit"))
	}
	return lost
}

// resumption returns the batch with a link that only follows the job. The host's record has its start already.
func (t *jobTrip) resumption() Batch {
	l := t.link
	l.wire.Script = l.notifying(l.job.Resume())
	l.wire.Staged = ""
	l.wire.Resumes = true
	b := t.batch
	b.Chain = []Link{l}
	b.Record = nil
	return b
}

// removeFiles takes a round trip of its own, since the host cannot know that a result has arrived.
func (t *jobTrip) removeFiles(ctx context.Context) {
	script := Script{Body: t.link.job.Remove(), Timeout: time.Minute}
	if t.session.oneShotFor(t.link.Login) != nil {
		script.Login = t.link.Login
	}
	_ = t.session.roundTrip(ctx, Batch{Scripts: []Script{script}}, func(Result) {}) // the next batch finds the shell broken
}
