package supervisor

import "time"

// Version is that of the types in this file, and of how they are used in a history.
const Version = 1

// The names by which Temporal knows the parts of a run.
const (
	WorkflowType = "hrun.Run"
	TaskQueue    = "hrun" // of the workflow; all workers poll it

	// ClaimActivity takes a [Claim] on the queue's task queue (see [TaskQueueOf]), and returns a [Session].
	// From its completion on, only the pieces of that session count.
	ClaimActivity = "hrun.Claim"

	// HoldActivity takes a [Hold] on the task queue of the session's worker, sends heartbeats
	// while the session lasts, and returns its [End].
	HoldActivity = "hrun.Hold"

	// PieceSignal carries a piece of a page. The workflow only measures it.
	PieceSignal = "hrun.piece"
)

// The types of the activities' errors.
const (
	Refused = "Refused" // the worker cannot read the run
	Gone    = "Gone"    // the worker no longer has the session
)

// TaskQueueOf returns the task queue that the workers of a queue poll.
func TaskQueueOf(queue string) string { return "hrun-" + queue }

// State is the input of the workflow, and all that it keeps when it continues as new.
type State struct {
	Version  int           `json:"version"`
	Request  []byte        `json:"request,omitempty"` // sealed; only the first run has it
	Failover time.Duration `json:"failover"`          // how long a worker may be silent before it is replaced
	Limits   Limits        `json:"limits"`
	Canceled bool          `json:"canceled,omitempty"`
	Queues   []Queue       `json:"queues"`
}

// Queue is the state of one queue of a run.
type Queue struct {
	Name    string  `json:"name"`
	Session Session `json:"session,omitzero"`
	Claims  int     `json:"claims,omitempty"`
	Misses  int     `json:"misses,omitempty"` // activities in a row that no worker has picked up
	Lost    bool    `json:"lost,omitempty"`   // the session's worker is presumed dead
	Ended   bool    `json:"ended,omitempty"`
	Failed  bool    `json:"failed,omitempty"`
	GaveUp  string  `json:"gave_up,omitempty"` // why the workflow has ended the queue itself
}

// Limits says when a history is full. The workflow then continues as new, and workers wait
// for that before they send more.
type Limits struct {
	Events int `json:"events"`
	Bytes  int `json:"bytes"` // of pieces
}

// DefaultLimits leaves room below Temporal's warnings, at 10,240 events and 10 MB, for the
// piece that each worker may be sending.
func DefaultLimits() Limits { return Limits{Events: 4000, Bytes: 4 << 20} }

// Full reports whether a history has reached a limit.
func (l Limits) Full(events, bytes int) bool { return events >= l.Events || bytes >= l.Bytes }

// Session identifies one execution of a queue's command. The zero value is none.
type Session struct {
	Number int    `json:"number"` // of the claim that began it
	Worker string `json:"worker"` // the task queue that only its process polls
}

// Claim asks for a worker. The one that still has the current session keeps it.
type Claim struct {
	Run     string  `json:"run"` // the ID of the workflow's first run
	Queue   string  `json:"queue"`
	Number  int     `json:"number"`
	Current Session `json:"current,omitzero"`
}

// Hold asks a worker for the end of a session.
type Hold struct {
	Run    string `json:"run"`
	Queue  string `json:"queue"`
	Number int    `json:"number"`
}

// End says that a session's command has exited.
type End struct {
	Failed  bool   `json:"failed,omitempty"`
	Failure []byte `json:"failure"` // sealed, also if it is empty
}
