// Package durable is the boundary between hrun and a durable engine, such as Temporal.
//
// The hosts of a distributed run are divided among task queues. One worker for each queue
// builds the whole play and runs the whole scheduler, but connects only to its own hosts.
// All that the workers share, all that the client shows, and all that a worker needs to take
// over from a dead one is in the run's journal: a sequence of pages that everyone reads in
// the same order. An engine stores that journal and keeps a worker running for each queue.
// It never looks into a page.
package durable

import (
	"context"
	"errors"
)

// QueueVariable is the inventory variable that names a host's task queue, and DefaultQueue
// is the queue of a host without it.
const (
	QueueVariable = "hrun_queue"
	DefaultQueue  = "default"
)

// Request describes a run to its workers, apart from the command line.
type Request struct {
	Queues []string // sorted
	Data   []byte   // holds secrets, and may be of any size

	// Secrets are those that the inventory names and the client has read, by name. A worker
	// needs them for the parameters of its recipes, before it looks into Data.
	Secrets map[string][]byte

	// Manifests list the client's files, by the digest of the playbooks that may read them. A
	// worker without them verifies only what that digest covers.
	Manifests map[string][]byte

	// Preview tells [Client.Start] that this is the check before a question about destructive changes.
	// The real run only starts if this one is followed to its end. Workers do not get the field.
	Preview bool
}

// Page is an entry of a journal.
type Page struct {
	Queue string // whose worker has written it
	Data  []byte // holds secrets, and may be of any size

	// Last says that the queue's work is over and that no worker takes it up again. Such a
	// page has no Data. Failure is what the worker has printed if it exited with an error,
	// or why the engine has given up on the queue.
	Last    bool
	Failure string
	GaveUp  bool // Failure is from the engine

	Canceled bool // in a last page: the run was canceled before
}

// Reader reads a journal from its first page. It is not safe for concurrent use.
type Reader interface {
	// Next waits for the next page, also while the engine is unavailable. It returns io.EOF
	// after the last page of a run that has ended, however that happened.
	Next(context.Context) (Page, error)
}

// Journal is a worker's access to the journal. One goroutine may read while another appends.
type Journal interface {
	Reader

	// Append returns once the page is stored, and waits while the engine is unavailable. The
	// page is stored whole and once, or not at all. Once another worker has taken over the
	// queue, no further page of this one is stored, and Append fails or never returns.
	Append(ctx context.Context, data []byte) error
}

// Worker makes "hrun apply" do one queue's share of a run. Canceling its context cancels
// that share; the worker then still appends its last pages, with a context of their own. So
// a journal whose worker is shutting down must make its methods fail.
type Worker struct {
	Queue   string
	Request Request
	Journal Journal

	// OnStop, if not nil, is given the function that the engine calls before it shuts the worker
	// down on purpose. From then on, the worker starts no change. The function returns once the
	// results of those under way are stored, or soon after its context is done.
	OnStop func(drain func(grace context.Context))

	// Decline, if not nil, is called by a worker that should take over a queue, but has built another
	// play, or none. It has done no work, and does not end the run: the engine leaves that to another worker.
	Decline func()

	// Joined is set once the command has opened the journal.
	Joined bool

	// Unfit, if not empty, is why the command could not get that far. It must be free of secrets. The
	// runner then only declines the run, if that has begun.
	Unfit string
}

// Run is a client's access to a run.
type Run interface {
	Reader

	// Cancel asks all workers to stop. The journal goes on until they have.
	Cancel(context.Context) error
}

// Client makes "hrun apply" hand its work to workers, and show their journal. If its context
// is canceled, it cancels the run and waits for the end, unless the cause is [ErrDetached].
type Client struct {
	ID string // of the run, by which one attaches to it

	// Start starts a run. It may be called more than once: for the check that comes before
	// a question about destructive changes, and for that of --assert-idempotent. It returns
	// [ErrDetached] if the user does not want to follow the run.
	Start func(context.Context, Request) (Run, error)

	// Latest, if not nil, returns the ID of the run that Start has started last, or "".
	Latest func() string

	// Attached, if not nil, is a run that was started earlier, with Request. The command then
	// only shows it, and reads no inventory.
	Attached Run
	Request  Request
}

// ErrDetached says that the client has left a run that goes on. The command then prints no
// error, and exits with status 0.
var ErrDetached = errors.New("detached from the run")

// A client's error includes these, so that its exit code does not deny changes.
var (
	ErrCanceled   = errors.New("the run was canceled") // by someone else
	ErrIncomplete = errors.New("the run has ended early, and hosts may have been changed: run it again")
	ErrUnobserved = errors.New("the run may still be changing hosts: attach to it for its outcome")
)

type (
	workerKey struct{}
	clientKey struct{}
)

// WithWorker returns a context for a command that a worker runs.
func WithWorker(ctx context.Context, w *Worker) context.Context {
	return context.WithValue(ctx, workerKey{}, w)
}

// WorkerOf returns the argument of [WithWorker], or nil.
func WorkerOf(ctx context.Context) *Worker {
	w, _ := ctx.Value(workerKey{}).(*Worker)
	return w
}

// WithClient returns a context for a command whose runs are distributed.
func WithClient(ctx context.Context, c *Client) context.Context {
	return context.WithValue(ctx, clientKey{}, c)
}

// ClientOf returns the argument of [WithClient], or nil.
func ClientOf(ctx context.Context) *Client {
	c, _ := ctx.Value(clientKey{}).(*Client)
	return c
}
