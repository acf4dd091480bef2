// Package worker serves a queue: it runs the queue's share of each run, and shows the workflow
// that it is alive.
package worker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"go.temporal.io/api/serviceerror"
	"go.temporal.io/sdk/activity"
	"go.temporal.io/sdk/temporal"
	sdk "go.temporal.io/sdk/worker"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
)

var (
	errShutdown = errors.New("the worker is shutting down")
	errDeclined = errors.New("the worker builds a different play")
)

type worker struct {
	conn  *connect.Conn
	queue string
	name  string // of the process, and of the task queue that only it polls
	apply Apply
	ctx   context.Context // of all journals, which outlast Serve's

	mu       sync.Mutex
	sessions map[supervisor.Hold]*session
	stopping bool
	running  sync.WaitGroup
}

// Serve works until ctx is done. It then gives the changes under way the grace period to end,
// leaves its sessions to other workers, and returns nil.
func Serve(ctx context.Context, conn *connect.Conn, queue string, grace time.Duration, apply Apply) error {
	host, _ := os.Hostname() // only for people to read
	journals, shutdown := context.WithCancelCause(context.WithoutCancel(ctx))
	defer shutdown(errShutdown)
	w := &worker{
		conn: conn, queue: queue, name: fmt.Sprintf("%d@%s/%s", os.Getpid(), host, rand.Text()[:8]), apply: apply,
		ctx: journals, sessions: map[supervisor.Hold]*session{},
	}
	fatal := make(chan error, 3)
	options := sdk.Options{
		DisableWorkflowWorker: true, OnFatalError: func(err error) { fatal <- err },
		MaxConcurrentActivityTaskPollers: 1,               // the polls of a machine that has died swallow tasks
		WorkerStopTimeout:                5 * time.Second, // for hold to say that the session is gone
	}
	workflows := supervisor.NewWorker(conn.Client, options.OnFatalError)
	holds, claims := sdk.New(conn.Client, w.name, options), sdk.New(conn.Client, supervisor.TaskQueueOf(queue), options)
	holds.RegisterActivityWithOptions(w.hold, activity.RegisterOptions{Name: supervisor.HoldActivity})
	claims.RegisterActivityWithOptions(w.claim, activity.RegisterOptions{Name: supervisor.ClaimActivity})
	for _, poller := range []sdk.Worker{workflows, holds} {
		if err := poller.Start(); err != nil {
			return err
		}
		defer poller.Stop()
	}
	if err := claims.Start(); err != nil {
		return err
	}
	conn.Notify("worker %s serves queue %s", w.name, queue)
	var err error
	select {
	case <-ctx.Done():
		conn.Notify("stopping; scripts that are running have %s to finish", grace)
	case err = <-fatal:
		grace = 0
	}
	period, cancel := context.WithTimeout(journals, grace)
	defer cancel()
	w.mu.Lock()
	w.stopping = true
	for _, s := range w.sessions {
		w.running.Go(func() { s.stop(period) })
	}
	w.mu.Unlock()
	claims.Stop()
	w.running.Wait()
	return err
}

// claim implements [supervisor.ClaimActivity].
func (w *worker) claim(ctx context.Context, c supervisor.Claim) (supervisor.Session, error) {
	key := supervisor.Hold{Run: c.Run, Queue: w.queue, Number: c.Current.Number}
	if s := w.session(key); c.Current.Worker == w.name && s != nil && context.Cause(s.journal.Context()) != errShutdown {
		return c.Current, nil
	}
	if w.hasDeclined(c.Run) {
		return supervisor.Session{}, errDeclined
	}
	run, err := journal.Open(ctx, w.conn, activity.GetInfo(ctx).WorkflowExecution.ID, c.Run)
	if _, ok := errors.AsType[*journal.UnreadableError](err); ok {
		w.conn.Notify("refused: %v", err)
		return supervisor.Session{}, temporal.NewApplicationError(fmt.Sprintf("worker %s of queue %s refused the run: %v", w.name, w.queue, err), supervisor.Refused)
	} else if err != nil {
		return supervisor.Session{}, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stopping {
		return supervisor.Session{}, errShutdown
	}
	key.Number = c.Number
	id := supervisor.Session{Number: c.Number, Worker: w.name}
	if w.sessions[key] == nil {
		ctx, cancel := context.WithCancelCause(w.ctx)
		s := &session{run: run, queue: w.queue, journal: run.Writer(ctx, w.queue, id), cancel: cancel, done: make(chan struct{})}
		w.sessions[key] = s
		w.running.Go(func() {
			s.work(w.apply, w.conn.Notify)
			<-s.journal.Context().Done()
			cancel(nil)
			time.AfterFunc(run.Failover, func() { w.forget(key) }) // a hold may be on its way
		})
	}
	return id, nil
}

func (w *worker) session(key supervisor.Hold) *session {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sessions[key]
}

// hasDeclined reports whether the worker has just left a run to others. It tries again once it has
// forgotten that session, since its files may have been updated by then.
func (w *worker) hasDeclined(run string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key, s := range w.sessions {
		if key.Run == run && s.declined.Load() {
			return true
		}
	}
	return false
}

func (w *worker) forget(key supervisor.Hold) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.sessions, key)
}

// hold implements [supervisor.HoldActivity]. The session does not depend on it.
func (w *worker) hold(ctx context.Context, key supervisor.Hold) (*supervisor.End, error) {
	s := w.session(key)
	gone := temporal.NewApplicationError("the session has stopped", supervisor.Gone)
	if s == nil {
		return nil, gone
	}
	info := activity.GetInfo(ctx)
	beat := time.NewTicker(info.HeartbeatTimeout / 4)
	defer beat.Stop()
	for {
		select {
		case <-beat.C:
			// activity.RecordHeartbeat would send fewer, and end the activity if one is slow.
			limited, cancel := context.WithTimeout(ctx, info.HeartbeatTimeout/2)
			err := w.conn.RecordActivityHeartbeat(limited, info.TaskToken)
			cancel()
			if _, over := errors.AsType[*serviceerror.NotFound](err); over {
				return nil, err
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-s.done:
			if s.end == nil {
				return nil, gone
			}
			return s.end, nil
		}
	}
}
