package journal

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Records that nobody waits for are stored within the first interval, and what hosts are
// busy with within the second. Each page costs the engine a few events of history.
const (
	recordInterval   = 250 * time.Millisecond
	activityInterval = 2 * time.Second
)

// Log is one worker's view of the journal. It is safe for concurrent use.
type Log struct {
	// ID names this worker, and Past is what earlier ones have done for its queue.
	ID   string
	Past Past

	queue    string
	others   int // queues
	journal  durable.Journal
	audience fault.Audience

	ctx     context.Context // ends with the log, and says why
	fail    context.CancelCauseFunc
	running sync.WaitGroup
	urgent  chan struct{}

	mu       sync.Mutex
	open     *draft
	held     map[string][]event // by host; see [Log.Report]
	activity map[activity]event // the latest of each
	rounds   rounds
	underWay underWay
}

// activity identifies progress events that replace each other: those of a host that say nothing
// more, or the lines of one of its tasks.
type activity struct{ host, task string }

var errReplaced = errors.New("another worker has taken over the run")

// Open takes up a queue, and reads the journal so far. The log outlives the context, so that
// a canceled run can report its end; it must be closed.
func Open(ctx context.Context, w *durable.Worker, audience fault.Audience) (*Log, error) {
	l := &Log{
		ID: rand.Text(), Past: Past{Hosts: map[string]*HostPast{}}, queue: w.Queue, others: len(w.Request.Queues) - 1, journal: w.Journal, audience: audience,
		urgent: make(chan struct{}, 1), open: newDraft(), held: map[string][]event{}, activity: map[activity]event{}, rounds: newRounds(),
		underWay: underWay{byHost: map[string]map[Key]bool{}},
	}
	l.ctx, l.fail = context.WithCancelCause(context.WithoutCancel(ctx))
	l.running.Go(func() { l.fail(l.write()) })
	if w.OnStop != nil {
		w.OnStop(l.drain)
	}
	l.hurry() // the first page marks the end of the past
	for past := true; past; {
		var err error
		if past, err = l.read(true); err != nil {
			l.Close()
			return nil, err
		}
	}
	l.Past.Begun = l.rounds.begun
	l.running.Go(func() {
		for l.ctx.Err() == nil {
			if _, err := l.read(false); err != nil {
				l.fail(err)
			}
		}
	})
	return l, nil
}

// Guard returns a context that is also canceled once nothing more can be stored.
func (l *Log) Guard(ctx context.Context) (context.Context, context.CancelCauseFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	context.AfterFunc(l.ctx, func() { cancel(context.Cause(l.ctx)) })
	return ctx, cancel
}

// Close stops reading and writing.
func (l *Log) Close() {
	l.fail(nil)
	l.running.Wait()
}

// read takes in one page, and reports whether the past goes on.
func (l *Log) read(past bool) (bool, error) {
	next, err := l.journal.Next(l.ctx)
	switch {
	case l.ctx.Err() != nil:
		return false, context.Cause(l.ctx)
	case err == io.EOF:
		return false, errors.New("the run has ended")
	case err != nil:
		return false, err
	}
	p := page{Ending: &Ending{}}
	if !next.Last {
		if p, err = unmarshal[page](next.Data); err != nil {
			return false, err
		}
	}
	own := next.Queue == l.queue
	switch {
	case own && p.Worker == l.ID:
		return false, nil
	case own && !past:
		return false, errReplaced
	case own:
		if err := l.Past.add(p); err != nil {
			return false, err
		}
	}
	records, err := expand[shared](p.Shared)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rounds.add(next.Queue, own, records, p.Ending != nil)
	return past, err
}

// write stores one page after the other. Whatever is added meanwhile shares the next one.
func (l *Log) write() error {
	pages := encoder{worker: l.ID}
	tick := time.NewTicker(recordInterval)
	defer tick.Stop()
	for last := time.Now(); ; {
		urgent := false
		select {
		case <-l.ctx.Done():
			return nil
		case <-l.urgent:
			urgent = true
		case <-tick.C:
		}
		d := l.take(urgent, time.Since(last) >= activityInterval)
		if d == nil {
			continue
		}
		data, err := pages.encode(d)
		if err == nil {
			err = l.journal.Append(l.ctx, data)
		}
		if err != nil {
			return fmt.Errorf("writing the run's journal: %w", err)
		}
		close(d.stored)
		last = time.Now()
	}
}

// take returns the open page and starts a new one, or returns nil if it can wait.
func (l *Log) take(urgent, activityDue bool) *draft {
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.open
	if !urgent && d.empty() && !(activityDue && len(l.activity) > 0) {
		return nil
	}
	select { // whoever is waiting waits for this page
	case <-l.urgent:
	default:
	}
	d.events = slices.AppendSeq(d.events, maps.Values(l.activity))
	slices.SortStableFunc(d.events, func(a, b event) int { return a.Event.Time.Compare(b.Event.Time) })
	l.activity = map[activity]event{}
	l.open = newDraft()
	return d
}

func (l *Log) hurry() {
	select {
	case l.urgent <- struct{}{}:
	default:
	}
}

// Commit returns once all records so far are stored.
func (l *Log) Commit(ctx context.Context) error {
	l.mu.Lock()
	stored := l.open.stored
	l.hurry()
	l.mu.Unlock()
	select {
	case <-stored:
		return nil
	case <-l.ctx.Done():
		return context.Cause(l.ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Pack returns an error as data.
func (l *Log) Pack(err error) *fault.Portable { return fault.Pack(err, l.audience) }

// Report passes an event to the client, except for the summary. A result is stored together
// with the next record of its host, so that a successor neither repeats nor omits it.
func (l *Log) Report(e report.Event) {
	stored := event{e, l.Pack(e.Err)}
	stored.Event.Err = nil
	l.mu.Lock()
	defer l.mu.Unlock()
	switch e.Kind {
	case report.Done:
	case report.Progress:
		key := activity{host: e.Host}
		if e.Line != "" {
			key.task = e.Task
		}
		l.activity[key] = stored
	case report.Task, report.Skip, report.Host:
		l.held[e.Host] = append(l.held[e.Host], stored)
	default:
		l.open.events = append(l.open.events, stored)
	}
}

// Forget drops the results of a host since its last record.
func (l *Log) Forget(host string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.held, host)
}

func (l *Log) release(host string) {
	l.open.events = append(l.open.events, l.held[host]...)
	delete(l.held, host)
}

// Save records the progress of a host. If that is urgent, it is stored without delay.
func (l *Log) Save(p Progress, urgent bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.release(p.Host)
	l.underWay.settle(p)
	l.open.progress = append(l.open.progress, p)
	if urgent {
		l.hurry()
	}
}

// Built records a play for the client. The log keeps its facts, so they must not change.
func (l *Log) Built(b Build) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open.builds = append(l.open.builds, b)
}

// FailAtEnd records an error that the worker keeps for the end of the run, since a successor may not find it again.
func (l *Log) FailAtEnd(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open.failsAtEnd = l.Pack(err)
	l.hurry()
}

// End stores the worker's last page.
func (l *Log) End(e Ending) error {
	l.mu.Lock()
	for host := range l.held {
		l.release(host)
	}
	l.open.ending = &e
	l.mu.Unlock()
	return l.Commit(context.Background())
}
