package worker

import (
	"context"
	"sync/atomic"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// maxFailure is how many bytes of an error are stored.
const maxFailure = 128 << 10

// Apply runs the apply command with the arguments that follow its name. Its context has a
// [durable.Worker].
type Apply func(ctx context.Context, args []string) error

// session is a queue's share of a run. It outlives activities, and with it the hosts' locks.
type session struct {
	run     *journal.Run
	queue   string
	journal *journal.Writer
	cancel  context.CancelCauseFunc // the journal

	drain atomic.Pointer[func(context.Context)] // nil until the command has joined the run

	declined atomic.Bool // see [durable.Worker.Decline]

	done chan struct{}
	end  *supervisor.End // once done; nil if the work is left to another worker
}

func (s *session) work(apply Apply, notify func(string, ...any)) {
	defer close(s.done)
	err := s.journal.AwaitTurn()
	if err == nil {
		notify("run %s: started", s.run.ID)
		// The context is not derived from the journal's, but canceled after it. A command that
		// could still record its interruption would end the run.
		ctx, cancel := context.WithCancelCause(context.Background())
		go func() { cancel(s.journal.AwaitCancel()) }()
		onStop := func(drain func(context.Context)) { s.drain.Store(&drain) }
		w := &durable.Worker{Queue: s.queue, Request: s.run.Request, Journal: s.journal, OnStop: onStop, Decline: func() { s.declined.Store(true) }}
		err = apply(durable.WithWorker(ctx, w), s.run.Args)
	}
	if s.declined.Load() {
		notify("run %s: left to another worker, because this one builds a different play, or none; the attach command shows why", s.run.ID)
		s.cancel(errShutdown)
		return
	}
	switch stopped := context.Cause(s.journal.Context()); stopped {
	case errShutdown, journal.ErrReplaced, journal.ErrEnded:
		notify("run %s: stopped: %v", s.run.ID, stopped)
		return
	case nil:
	default: // no other worker would get further
		err = stopped
	}
	failure, outcome := "", "finished"
	if err != nil {
		failure, outcome = err.Error(), "failed; the attach command shows why" // the text is only for those who have the key
	}
	if len(failure) > maxFailure {
		failure = failure[:maxFailure] + "...\n"
	}
	notify("run %s: %s", s.run.ID, outcome)
	s.end = new(s.run.End(s.queue, failure))
}

// stop leaves the work to another worker, once the changes under way have ended or grace is done.
func (s *session) stop(grace context.Context) {
	if drain := s.drain.Load(); drain != nil {
		(*drain)(grace)
	}
	s.cancel(errShutdown)
}
