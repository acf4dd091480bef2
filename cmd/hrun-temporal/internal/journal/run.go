// Package journal stores the journal of a run in the history of its workflow.
//
// Workers cut pages into pieces, and send each as a signal. The server puts those in one
// order with the claims that begin sessions, so every reader comes to the same conclusion
// about which pieces count: those of a queue's current session, once each. A signal is
// visible after a single write, without waiting for the workflow.
package journal

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"go.temporal.io/api/common/v1"
	"go.temporal.io/api/enums/v1"
	"go.temporal.io/api/history/v1"
	"go.temporal.io/api/serviceerror"
	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/converter"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/seal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/text/stable"
)

// maxRequest keeps the workflow's input, which has it in base64, below Temporal's warning.
const maxRequest = 320 << 10

// Run is a run that has been started.
type Run struct {
	ID      string
	First   string   // the ID of the workflow's first run
	Args    []string // of the apply command
	Request durable.Request

	Started  time.Time // by the client's clock
	Failover time.Duration

	conn   *connect.Conn
	limits supervisor.Limits
	salt   string // tells the run's pieces from those of an earlier one with its ID
}

// request is the sealed part of the workflow's input.
type request struct {
	Salt   string    `json:"salt"`
	Time   time.Time `json:"time"`
	Args   []string  `json:"args"`
	Queues []string  `json:"queues"`
	Data   []byte    `json:"data"`

	Secrets   map[string][]byte `json:"secrets,omitempty"`
	Manifests map[string][]byte `json:"manifests,omitempty"`
}

// Spec describes a run to start.
type Spec struct {
	ID       string
	Args     []string
	Request  durable.Request
	Failover time.Duration
	Limits   supervisor.Limits
	Replaces bool // an earlier run with the ID, if that has ended
}

// Start starts a run. Its ID must be new, unless it replaces another.
func Start(ctx context.Context, conn *connect.Conn, spec Spec) (*Run, error) {
	r := request{rand.Text(), time.Now().UTC(), spec.Args, spec.Request.Queues, spec.Request.Data, spec.Request.Secrets, spec.Request.Manifests}
	text, err := json.Marshal(r)
	if len(text) > maxRequest && len(r.Manifests) > 0 {
		conn.Notify("The list of the project's files does not fit into the request, so workers compare only those that the playbooks name.")
		r.Manifests = nil
		text, err = json.Marshal(r)
	}
	if err != nil {
		return nil, err
	}
	if len(text) > maxRequest {
		return nil, fmt.Errorf("the command line and the secrets of the run take %d KiB, and the limit is %d KiB; put large values in files that the workers have", len(text)>>10, maxRequest>>10)
	}
	state := supervisor.State{Version: supervisor.Version, Request: conn.Key.Seal(requestLabel(spec.ID), text), Failover: spec.Failover, Limits: spec.Limits}
	for _, name := range r.Queues {
		state.Queues = append(state.Queues, supervisor.Queue{Name: name})
	}
	reuse := enums.WORKFLOW_ID_REUSE_POLICY_REJECT_DUPLICATE
	if spec.Replaces {
		reuse = enums.WORKFLOW_ID_REUSE_POLICY_ALLOW_DUPLICATE
	}
	started, err := conn.ExecuteWorkflow(ctx, client.StartWorkflowOptions{
		ID: spec.ID, TaskQueue: supervisor.TaskQueue,
		WorkflowIDReusePolicy: reuse, WorkflowExecutionErrorWhenAlreadyStarted: true,
		WorkflowTaskTimeout: min(max(spec.Failover/3, 3*time.Second), 10*time.Second), // no page shows while a dead worker has the task
	}, supervisor.WorkflowType, state)
	if is[*serviceerror.WorkflowExecutionAlreadyStarted](err) {
		return nil, fmt.Errorf("run %s already exists; attach to it, or choose another --id", spec.ID)
	} else if is[*serviceerror.Unavailable](err) || is[*serviceerror.DeadlineExceeded](err) || errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("the server has not confirmed the start of run %s: %w; %w", spec.ID, err, durable.ErrUnobserved)
	} else if err != nil {
		return nil, fmt.Errorf("cannot start run %s: %w", spec.ID, err)
	}
	return newRun(conn, spec.ID, started.GetRunID(), state, r), nil
}

// UnreadableError says that a run needs another key or a newer release.
type UnreadableError struct{ error }

func (e *UnreadableError) Unwrap() error { return e.error }

// Open finds a run by its ID and, unless it is empty, the ID of any of its workflow's runs.
func Open(ctx context.Context, conn *connect.Conn, id, runID string) (*Run, error) {
	started, err := startOf(ctx, conn, id, runID)
	if is[*serviceerror.NotFound](err) {
		return nil, &UnreadableError{fmt.Errorf("run %s not found in namespace %s; the runs command lists the latest", id, conn.Namespace)}
	}
	first := started.GetFirstExecutionRunId()
	if started.GetContinuedExecutionRunId() != "" {
		if started, err = startOf(ctx, conn, id, first); is[*serviceerror.NotFound](err) {
			return nil, &UnreadableError{fmt.Errorf("the start of run %s is older than the namespace's retention period", id)}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read run %s: %w", id, err)
	}
	state, r, err := openRequest(conn, id, started)
	if err != nil {
		return nil, &UnreadableError{fmt.Errorf("cannot read run %s: %w", id, err)}
	}
	return newRun(conn, id, first, state, r), nil
}

func newRun(conn *connect.Conn, id, first string, s supervisor.State, r request) *Run {
	return &Run{
		ID: id, First: first, Args: r.Args, Request: durable.Request{Queues: r.Queues, Data: r.Data, Secrets: r.Secrets, Manifests: r.Manifests},
		Started: r.Time, Failover: s.Failover,
		conn: conn, limits: s.Limits, salt: r.Salt,
	}
}

func startOf(ctx context.Context, conn *connect.Conn, id, runID string) (*history.WorkflowExecutionStartedEventAttributes, error) {
	got, err := conn.WorkflowService().GetWorkflowExecutionHistory(ctx, &workflowservice.GetWorkflowExecutionHistoryRequest{
		Namespace: conn.Namespace, Execution: &common.WorkflowExecution{WorkflowId: id, RunId: runID}, MaximumPageSize: 1,
	})
	if err != nil {
		return nil, err
	}
	if len(got.GetHistory().GetEvents()) == 0 {
		return nil, errors.New("the server has sent no events")
	}
	return got.History.Events[0].GetWorkflowExecutionStartedEventAttributes(), nil
}

func openRequest(conn *connect.Conn, id string, started *history.WorkflowExecutionStartedEventAttributes) (s supervisor.State, r request, err error) {
	if started.GetWorkflowType().GetName() != supervisor.WorkflowType {
		return s, r, errors.New("it is a workflow of another program")
	}
	if err := decode(started.GetInput(), &s); err != nil {
		return s, r, err
	}
	if s.Version != supervisor.Version {
		return s, r, fmt.Errorf("it has version %d, which needs a newer release of hrun", s.Version)
	}
	text, err := conn.Key.Open(requestLabel(id), s.Request)
	if err != nil {
		if errors.Is(err, seal.ErrKey) {
			err = fmt.Errorf("%w; clients and workers need the same key", err)
		}
		return s, r, fmt.Errorf("it was %w", err)
	}
	return s, r, json.Unmarshal(text, &r)
}

// End returns the result for a session whose command has exited. An empty failure means success.
func (r *Run) End(queue, failure string) supervisor.End {
	return supervisor.End{Failed: failure != "", Failure: r.conn.Key.Seal(r.endLabel(queue), []byte(failure))}
}

// Labels keep sealed data from being moved to another place.

func requestLabel(id string) string { return "request " + stable.Quote(id) }

func (r *Run) endLabel(queue string) string {
	return fmt.Sprintf("end %s %s %s", stable.Quote(r.ID), stable.Quote(r.salt), stable.Quote(queue))
}

func (r *Run) pieceLabel(p piece) string {
	return fmt.Sprintf("piece %s %s %s %d %d %d %t", stable.Quote(r.ID), stable.Quote(r.salt), stable.Quote(p.Queue), p.Session, p.Page, p.Part, p.More)
}

func decode[T any](payloads *common.Payloads, into *T) error {
	return converter.GetDefaultDataConverter().FromPayloads(payloads, into)
}

func is[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}
