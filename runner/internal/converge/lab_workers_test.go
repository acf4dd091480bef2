package converge_test

import (
	"context"
	"io"
	"strings"
	"sync"
	"testing/synctest"

	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// pages is the journal of a distributed run.
type pages struct {
	mu    sync.Mutex
	all   []durable.Page
	added chan struct{} // closed, and replaced, with each page
}

// worker is one of the fleets of a distributed run.
type worker struct {
	*world
	pages *pages
	queue string
	log   *journal.Log
	drain func(grace context.Context)

	read int  // pages so far
	lost bool // it stores nothing more
}

func (k *worker) Append(_ context.Context, data []byte) error {
	p := k.pages
	p.mu.Lock()
	defer p.mu.Unlock()
	if k.lost {
		return io.ErrClosedPipe
	}
	p.all = append(p.all, durable.Page{Queue: k.queue, Data: data})
	close(p.added)
	p.added = make(chan struct{})
	return nil
}

func (k *worker) Next(ctx context.Context) (durable.Page, error) {
	for {
		k.pages.mu.Lock()
		all, added := k.pages.all, k.pages.added
		k.pages.mu.Unlock()
		if k.read < len(all) {
			k.read++
			return all[k.read-1], nil
		}
		select {
		case <-added:
		case <-ctx.Done():
			return durable.Page{}, ctx.Err()
		}
	}
}

// newWorker takes up a queue. That of a host is its name without the number. The worker's results go to the
// journal; see [world.collect].
func (w *world) newWorker(p *pages, queue string, queues ...string) *worker {
	k := &worker{world: new(*w), pages: p, queue: queue}
	log, err := journal.Open(w.t.Context(), &durable.Worker{
		Queue: queue, Journal: k, Request: durable.Request{Queues: queues},
		OnStop: func(drain func(context.Context)) { k.drain = drain },
	}, fault.Command)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(log.Close)
	ctx, abort := log.Guard(w.t.Context())
	k.start(&converge.Peers{
		Context: ctx, Abort: abort, Log: log, Queue: queue, Several: len(queues) > 1,
		QueueOf: func(in inventory.Host) (string, bool) { return strings.TrimRight(in.Name, "12"), in.Name == "local" },
		Lookup:  func(name string) (inventory.Host, bool) { return inventory.Host{Name: name}, true },
	})
	k.log = log
	k.ctx = ctx
	k.cancel = func() { abort(nil) }
	k.fleet.Events().Reporter = log
	w.worker = k
	return k
}

func (k *worker) finish() {
	k.fleet.Close()
	k.expect("error of the last page", k.log.End(journal.Ending{}), nil)
}

// client reads the journal of a run that has ended.
type client struct {
	durable.Run
	reader *worker
}

func (c client) Next(ctx context.Context) (durable.Page, error) { return c.reader.Next(ctx) }

// collect takes the events from the journal, as a client does, and the state of the hosts from a worker.
func (w *world) collect(last *worker, queues ...string) {
	_, err := journal.Follow(w.t.Context(), client{reader: &worker{pages: last.pages}}, queues, w.check, nil, w.lab)
	w.expect("error of the client", err, nil)
	w.fleet = last.fleet
}

// onWorkers returns a run in which the workers of the queues db and web both call do.
func onWorkers(do func(*world)) func(*world) {
	return func(w *world) {
		p := &pages{added: make(chan struct{})}
		db := w.newWorker(p, "db", "db", "web")
		web := w.newWorker(p, "web", "db", "web")
		var running sync.WaitGroup
		running.Go(func() { do(db.world) })
		do(web.world)
		running.Wait()
		db.finish()
		web.finish()
		w.collect(web, "db", "web")
	}
}

// withTakeover returns a run in which a second worker calls do after the first; see [workerDies].
func withTakeover(do func(*world)) func(*world) { return takeover(do, do, "<nil>") }

// takeover is like withTakeover, but the second worker may do something else, and abort the run.
func takeover(first, second func(*world), aborted string) func(*world) {
	return func(w *world) {
		p := &pages{added: make(chan struct{})}
		lost := w.newWorker(p, "web", "web")
		first(lost.world)
		lost.fleet.Close()
		w.log = nil // only the round trips of the successor are of interest
		successor := w.newWorker(p, "web", "web")
		second(successor.world)
		w.expect("why the run was aborted", context.Cause(successor.ctx), aborted)
		successor.finish()
		w.collect(successor, "web")
	}
}

// losesJournal keeps the worker from storing more than its records so far.
func losesJournal(a *action) {
	k := a.session.lab.worker
	synctest.Wait()
	k.expect("error of the journal", k.log.Commit(k.ctx), nil)
	k.pages.mu.Lock()
	k.lost = true
	k.pages.mu.Unlock()
}

func workerDies(a *action) {
	losesJournal(a)
	isCanceled(a)
}

// workerStops is a planned stop whose grace period is over.
func workerStops(a *action) {
	grace, cancel := context.WithCancel(context.Background())
	cancel()
	a.session.lab.worker.drain(grace)
	workerDies(a)
}
