// Package durabletest is a durable engine in memory, whose workers are goroutines.
package durabletest

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/program/durable"
)

// Engine starts runs.
type Engine struct {
	// Work is a worker: it runs the command with the context. Its error is the queue's failure.
	Work func(ctx context.Context, queue string) error

	// Dies, if not nil, is asked before a queue's n-th page is stored, counting from 0. If it
	// returns true, the worker dies instead, and another one takes over.
	Dies func(queue string, n int) bool

	// Declines lets a worker leave the run to another, which starts at once.
	Declines bool

	workers sync.WaitGroup
	current sync.Map // the latest *worker of each queue
}

// Client returns a context for a command whose runs go to the engine.
func (e *Engine) Client(ctx context.Context) context.Context {
	return durable.WithClient(ctx, &durable.Client{Start: func(_ context.Context, req durable.Request) (durable.Run, error) {
		return e.Start(req).Reader(), nil
	}})
}

// Restart stops the worker of a queue on purpose, and has another one take over. The worker
// must have joined its run.
func (e *Engine) Restart(grace context.Context, queue string) {
	found, _ := e.current.Load(queue)
	w := found.(*worker)
	w.drain(grace)
	w.dead.Store(true)
	w.stop()
}

// Wait returns once all workers have.
func (e *Engine) Wait() { e.workers.Wait() }

// Start starts a run.
func (e *Engine) Start(req durable.Request) *Run {
	r := &Run{open: len(req.Queues), news: make(chan struct{})}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	for _, queue := range req.Queues {
		e.workers.Go(func() {
			for pages, dead := 0, true; dead; {
				ctx, stop := context.WithCancel(r.ctx)
				w := &worker{reader: reader{run: r}, engine: e, queue: queue, pages: &pages, stop: stop}
				onStop := func(drain func(context.Context)) {
					w.drain = drain
					e.current.Store(queue, w)
				}
				worker := &durable.Worker{Queue: queue, Request: req, Journal: w, OnStop: onStop}
				if e.Declines {
					worker.Decline = func() { w.dead.Store(true) }
				}
				err := e.Work(durable.WithWorker(ctx, worker), queue)
				stop()
				if w.dead.Load() {
					continue
				}
				last := durable.Page{Queue: queue, Last: true}
				dead = false
				if err != nil {
					last.Failure = err.Error()
				}
				r.add(last)
			}
		})
	}
	return r
}

// Run is the journal of a run.
type Run struct {
	ctx    context.Context
	cancel context.CancelFunc

	mu    sync.Mutex
	pages []durable.Page
	open  int // queues
	news  chan struct{}
}

// Reader returns a client's access to the run.
func (r *Run) Reader() durable.Run { return &reader{run: r} }

// Pages returns the journal so far.
func (r *Run) Pages() []durable.Page {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pages
}

func (r *Run) add(p durable.Page) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pages = append(r.pages, p)
	if p.Last {
		r.open--
	}
	close(r.news)
	r.news = make(chan struct{})
}

type reader struct {
	run  *Run
	next int
}

func (r *reader) Cancel(context.Context) error {
	r.run.cancel()
	return nil
}

func (r *reader) Next(ctx context.Context) (durable.Page, error) {
	for {
		r.run.mu.Lock()
		pages, open, news := r.run.pages, r.run.open, r.run.news
		r.run.mu.Unlock()
		if r.next < len(pages) {
			r.next++
			return pages[r.next-1], nil
		}
		if open == 0 {
			return durable.Page{}, io.EOF
		}
		select {
		case <-news:
		case <-ctx.Done():
			return durable.Page{}, ctx.Err()
		}
	}
}

type worker struct {
	reader
	engine *Engine
	queue  string
	pages  *int // that the queue's workers have tried to store
	stop   func()
	drain  func(context.Context)
	dead   atomic.Bool
}

func (w *worker) Append(_ context.Context, data []byte) error {
	if !w.dead.Load() && w.engine.Dies != nil {
		w.dead.CompareAndSwap(false, w.engine.Dies(w.queue, *w.pages))
		*w.pages++
	}
	if w.dead.Load() {
		w.stop()
		return errors.New("the worker has died")
	}
	w.run.add(durable.Page{Queue: w.queue, Data: data})
	return nil
}
