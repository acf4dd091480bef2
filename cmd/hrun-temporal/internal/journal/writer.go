package journal

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// maxPiece is half the size at which Temporal warns of a payload.
const maxPiece = 256 << 10

// The reasons why a writer stops in a run that is intact.
var (
	ErrReplaced = errors.New("another worker has taken over")
	ErrEnded    = errors.New("the run has ended for this queue")
)

// Writer implements [durable.Journal] for one session. It reads ahead of Next, because only
// the history tells whether a piece has counted.
type Writer struct {
	run     *Run
	queue   string
	session supervisor.Session
	ctx     context.Context
	stop    context.CancelCauseFunc

	appending sync.Mutex
	pages     int // that Append has begun

	mu      sync.Mutex
	reader  *Reader
	changed chan struct{} // closed after each event
}

// Writer follows the history until ctx is done or the session is over. All methods then fail.
func (r *Run) Writer(ctx context.Context, queue string, session supervisor.Session) *Writer {
	w := &Writer{run: r, queue: queue, session: session, reader: r.Reader(), changed: make(chan struct{})}
	w.ctx, w.stop = context.WithCancelCause(ctx)
	go func() {
		for w.ctx.Err() == nil {
			w.follow()
		}
	}()
	return w
}

// Context is done, with the reason as its cause, once the writer's methods fail.
func (w *Writer) Context() context.Context { return w.ctx }

func (w *Writer) follow() {
	e, err := w.reader.fetch(w.ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil {
		err = w.reader.apply(e)
	}
	switch q := w.reader.queues[w.queue]; {
	case err == io.EOF, q == nil, q.ended:
		w.stop(ErrEnded)
	case err != nil:
		w.stop(err)
	case q.session != w.session && q.session.Number >= w.session.Number:
		w.stop(ErrReplaced)
	}
	close(w.changed)
	w.changed = make(chan struct{})
}

// await calls done, with the lock, until it returns true.
func (w *Writer) await(ctx context.Context, done func() bool) error {
	for {
		w.mu.Lock()
		err, changed := context.Cause(w.ctx), w.changed
		ok := err != nil || done()
		w.mu.Unlock()
		if ok {
			return err
		}
		select {
		case <-changed:
		case <-w.ctx.Done():
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// AwaitTurn waits until the session is the queue's current one. Its predecessors' pages are
// then final.
func (w *Writer) AwaitTurn() error {
	return w.await(w.ctx, func() bool { return w.reader.queues[w.queue].session == w.session })
}

// AwaitCancel waits until the run is canceled.
func (w *Writer) AwaitCancel() error {
	return w.await(w.ctx, func() bool { return w.reader.canceled })
}

// Next implements [durable.Reader].
func (w *Writer) Next(ctx context.Context) (page durable.Page, err error) {
	err = w.await(ctx, func() bool {
		if len(w.reader.pages) == 0 {
			return false
		}
		page = w.reader.take()
		return true
	})
	return page, err
}

// Append implements [durable.Journal].
func (w *Writer) Append(ctx context.Context, data []byte) error {
	w.appending.Lock()
	defer w.appending.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(w.ctx, func() { cancel(context.Cause(w.ctx)) })()
	w.pages++
	for p := (piece{Queue: w.queue, Session: w.session.Number, Page: w.pages, More: true}); p.More; p.Part++ {
		n := min(len(data), maxPiece)
		p.More = n < len(data)
		if err := w.send(ctx, p, data[:n]); err != nil {
			return err
		}
		data = data[n:]
	}
	return nil
}

func (w *Writer) send(ctx context.Context, p piece, data []byte) error {
	if err := w.await(ctx, func() bool { return !w.reader.full }); err != nil {
		return err
	}
	signal := w.run.encode(p, data)
	if err := w.run.retry(ctx, func(ctx context.Context) error {
		return w.run.conn.SignalWorkflow(ctx, w.run.ID, "", supervisor.PieceSignal, signal)
	}); err != nil {
		return err
	}
	return w.await(ctx, func() bool { return w.reader.queues[w.queue].last == p })
}
