package journal

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"go.temporal.io/api/enums/v1"
	"go.temporal.io/api/history/v1"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// piece is the header of a part of a page. A signal holds the header's length as a varint,
// the header in JSON, and the sealed data.
type piece struct {
	Queue   string `json:"queue"`
	Session int    `json:"session"`
	Page    int    `json:"page"` // from 1, in each session
	Part    int    `json:"part"` // from 0, in each page
	More    bool   `json:"more,omitempty"`
}

func (r *Run) encode(p piece, data []byte) []byte {
	header, _ := json.Marshal(p) // cannot fail
	return append(append(binary.AppendUvarint(nil, uint64(len(header))), header...), r.conn.Key.Seal(r.pieceLabel(p), data)...)
}

func split(signal []byte) (p piece, sealed []byte, err error) {
	length, n := binary.Uvarint(signal)
	if n <= 0 || length > uint64(len(signal)-n) {
		return p, nil, errors.New("a piece has no header")
	}
	header, sealed := signal[n:][:length], signal[n:][length:]
	return p, sealed, json.Unmarshal(header, &p)
}

// Reader implements [durable.Reader].
type Reader struct {
	// OnWorker, if set, is called when a queue gets a worker, and with "" when it loses one.
	OnWorker func(queue, worker string)

	// Abandoned has an error for each queue whose lost worker may have left scripts running:
	// it has had no successor, or that one has failed.
	Abandoned []error

	run    *Run
	events events
	pages  []durable.Page // complete, and not yet returned
	queues map[string]*queue

	canceled bool

	// Of the workflow's current run:
	activities map[int64]activity // pending, by the ID of the event that scheduled them
	bytes      int
	full       bool
}

type queue struct {
	session supervisor.Session
	last    piece  // the latest that counted
	data    []byte // of an incomplete page
	ended   bool
	resumed bool // the session is not its first
}

type activity struct{ name, queue string }

// Reader returns a reader at the first page.
func (r *Run) Reader() *Reader {
	queues := map[string]*queue{}
	for _, name := range r.Request.Queues {
		queues[name] = &queue{}
	}
	return &Reader{run: r, events: events{run: r, runID: r.First}, queues: queues}
}

// Next implements [durable.Reader].
func (r *Reader) Next(ctx context.Context) (durable.Page, error) {
	for len(r.pages) == 0 {
		if err := r.step(ctx); err != nil {
			return durable.Page{}, err
		}
	}
	return r.take(), nil
}

func (r *Reader) take() durable.Page {
	page := r.pages[0]
	r.pages[0], r.pages = durable.Page{}, r.pages[1:]
	return page
}

// AwaitWorkers waits until every queue has got a worker, or fails with the reason why one
// never will. It consumes no page.
func (r *Reader) AwaitWorkers(ctx context.Context) error {
	for _, name := range r.run.Request.Queues {
		for q := r.queues[name]; q.session == (supervisor.Session{}); {
			for _, page := range r.pages {
				if page.Last && r.queues[page.Queue].session == (supervisor.Session{}) {
					return errors.New(page.Failure)
				}
			}
			if err := r.step(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// step waits for an event and applies it. It returns io.EOF once all queues have ended.
func (r *Reader) step(ctx context.Context) error {
	e, err := r.fetch(ctx)
	if err != nil {
		return err
	}
	return r.apply(e)
}

// fetch changes nothing but the position. It returns nil after the workflow's last event.
func (r *Reader) fetch(ctx context.Context) (*history.HistoryEvent, error) {
	for _, q := range r.queues {
		if !q.ended {
			e, err := r.events.next(ctx)
			if err == io.EOF {
				return nil, nil
			}
			return e, err
		}
	}
	return nil, io.EOF
}

func (r *Reader) apply(e *history.HistoryEvent) (err error) {
	switch e.GetEventType() {
	case enums.EVENT_TYPE_WORKFLOW_EXECUTION_STARTED:
		err = r.started(e.GetWorkflowExecutionStartedEventAttributes())
	case enums.EVENT_TYPE_WORKFLOW_EXECUTION_SIGNALED:
		err = r.signaled(e.EventId, e.GetWorkflowExecutionSignaledEventAttributes())
	case enums.EVENT_TYPE_ACTIVITY_TASK_SCHEDULED:
		err = r.scheduled(e.EventId, e.GetActivityTaskScheduledEventAttributes())
	case enums.EVENT_TYPE_ACTIVITY_TASK_COMPLETED:
		err = r.completed(e.GetActivityTaskCompletedEventAttributes())
	case enums.EVENT_TYPE_ACTIVITY_TASK_TIMED_OUT:
		r.lost(e.GetActivityTaskTimedOutEventAttributes().ScheduledEventId)
	case enums.EVENT_TYPE_ACTIVITY_TASK_FAILED:
		r.lost(e.GetActivityTaskFailedEventAttributes().ScheduledEventId)
	case enums.EVENT_TYPE_WORKFLOW_EXECUTION_CANCEL_REQUESTED:
		r.canceled = true
	}
	if err != nil {
		return fmt.Errorf("the history of run %s is damaged at event %d: %w", r.run.ID, e.EventId, err)
	}
	if e == nil {
		for _, name := range r.run.Request.Queues {
			r.end(durable.Page{Queue: name, GaveUp: true, Failure: fmt.Sprintf("the workflow of run %s was terminated", r.run.ID)})
		}
	}
	return nil
}

func (r *Reader) started(e *history.WorkflowExecutionStartedEventAttributes) error {
	r.activities, r.bytes, r.full = map[int64]activity{}, 0, false
	var s supervisor.State
	err := decode(e.Input, &s)
	for _, q := range s.Queues {
		if known := r.queues[q.Name]; q.GaveUp != "" && known != nil && !known.ended {
			if q.Session != (supervisor.Session{}) {
				r.Abandoned = append(r.Abandoned, errors.New(q.GaveUp))
			}
			r.end(durable.Page{Queue: q.Name, GaveUp: true, Failure: q.GaveUp})
		}
	}
	return err
}

func (r *Reader) signaled(id int64, e *history.WorkflowExecutionSignaledEventAttributes) error {
	if e.SignalName != supervisor.PieceSignal {
		return nil
	}
	var signal []byte
	if err := decode(e.Input, &signal); err != nil {
		return err
	}
	r.bytes += len(signal)
	r.full = r.run.limits.Full(int(id), r.bytes)
	p, sealed, err := split(signal)
	if err != nil {
		return err
	}
	q := r.queues[p.Queue]
	if q == nil || q.ended || p.Session != q.session.Number {
		return nil // from a worker that has been replaced
	}
	begins, continues := p.Page > q.last.Page && p.Part == 0, p.Page == q.last.Page && p.Part == q.last.Part+1
	if !begins && !continues {
		return nil // sent twice, or part of a page that was abandoned
	}
	data, err := r.run.conn.Key.Open(r.run.pieceLabel(p), sealed)
	if err != nil {
		return fmt.Errorf("a piece was %w", err)
	}
	r.notifyWorker(p.Queue, q.session.Worker) // it may have been away
	if continues {
		data = append(q.data, data...)
	}
	q.last, q.data = p, data
	if !p.More {
		r.pages, q.data = append(r.pages, durable.Page{Queue: p.Queue, Data: data}), nil
	}
	return nil
}

func (r *Reader) scheduled(id int64, e *history.ActivityTaskScheduledEventAttributes) error {
	var input struct{ Queue string } // of a claim or a hold
	if err := decode(e.Input, &input); err != nil {
		return err
	}
	if r.queues[input.Queue] == nil {
		return fmt.Errorf("the run has no queue %q", input.Queue)
	}
	r.activities[id] = activity{e.ActivityType.GetName(), input.Queue}
	return nil
}

func (r *Reader) completed(e *history.ActivityTaskCompletedEventAttributes) error {
	switch a := r.activities[e.ScheduledEventId]; a.name {
	case supervisor.ClaimActivity:
		var session supervisor.Session
		if err := decode(e.Result, &session); err != nil {
			return err
		}
		if q := r.queues[a.queue]; session != q.session {
			*q = queue{session: session, ended: q.ended, resumed: q.session != supervisor.Session{}}
		}
		r.notifyWorker(a.queue, session.Worker)
	case supervisor.HoldActivity:
		var end supervisor.End
		if err := decode(e.Result, &end); err != nil {
			return err
		}
		failure, err := r.run.conn.Key.Open(r.run.endLabel(a.queue), end.Failure)
		if err != nil {
			return fmt.Errorf("the end of queue %s was %w", a.queue, err)
		}
		if end.Failed && r.queues[a.queue].resumed {
			r.Abandoned = append(r.Abandoned, fmt.Errorf("scripts may still be running in queue %s, because the worker that took it over has failed: %s", a.queue, failure))
		}
		r.end(durable.Page{Queue: a.queue, Failure: string(failure)})
	}
	return nil
}

func (r *Reader) lost(scheduled int64) {
	if a := r.activities[scheduled]; a.name == supervisor.HoldActivity {
		r.notifyWorker(a.queue, "")
	}
}

func (r *Reader) notifyWorker(queue, worker string) {
	if r.OnWorker != nil {
		r.OnWorker(queue, worker)
	}
}

func (r *Reader) end(last durable.Page) {
	if q := r.queues[last.Queue]; q != nil && !q.ended {
		q.ended, q.data = true, nil
		last.Last, last.Canceled = true, r.canceled
		r.pages = append(r.pages, last)
	}
}
