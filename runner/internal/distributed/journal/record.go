// Package journal is what the workers of a distributed run write to each other, to their
// successors and to the client: the records (record.go), their encoding as pages (page.go),
// a worker's side (log.go, rounds.go, past.go) and the client's (follow.go). Package durable has
// the outline, and says how pages are stored.
//
// Workers advance in rounds. In each, a worker does some work on its own hosts, writes a
// [Status] for each of them and then an [Arrival], and waits for the arrivals of the others.
// All then know the same about every host, so their schedulers decide the same.
//
// These types are stored. Add fields, but do not rename them or change their meaning.
package journal

import (
	"time"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Status is a host at the end of its work in a round.
type Status struct {
	Host    string
	Outcome Outcome
	Lock    Lock

	Delegate bool      // it has only worked for another host, so the fields below are not set
	Failed   bool      // in this work
	Pause    Pause     // the zero value if the work is finished
	Result   []byte    // of the work, if it has one
	Messages []Message // of its flows
}

// Outcome is how a host has fared so far.
type Outcome struct {
	Counts             report.Counts
	Discounted         int
	Err                *fault.Portable
	Findings, Later    []*fault.Portable
	Unreached, Excused bool
	AbsentUntil        string // the stage that would create it
}

// Lock is the state of the run's lock on a host.
type Lock struct {
	Held, Unavailable bool
	ID                string
	Conflict          *fault.Portable
}

// Pause is where a host waits for the others: at a barrier, or at a position in a flow.
type Pause struct {
	AtBarrier, InStep bool
	Barrier           string
	Ahead             []string
	Position          []int
}

// Message is for the copies of a flow on other workers.
type Message struct {
	Flow Key
	Nth  int // among the host's flows with that key
	Data []byte
}

// Key identifies a step among those of a host.
type Key struct {
	Stage, ID string
	Namesakes int // how many earlier stages have the same name; 0 for what a flow records
}

// Arrival ends a worker's part in a round.
type Arrival struct {
	Job     int    // the number of the job that the round belongs to
	Digest  string // of the play, if the round is for comparing that
	Changed bool   // the worker has changed a host in this round
	Slept   bool   // or may have, by waiting
	Planned bool   // check mode: some host would change
	Halted  bool   // a flow has stopped the run

	// The last change that a check has planned in the round, if any.
	PlannedTask, PlannedHost string `json:",omitempty"`

	Doubts Doubts `json:",omitzero"`
}

// Doubts are the changes that a check has planned in a round, as far as they concern other machines.
type Doubts struct {
	Spill   Change `json:",omitzero"` // it may alter any machine
	Assumed Change `json:",omitzero"` // it may falsify a result that the play has used
	Altered Change `json:",omitzero"` // the last one of any sort
}

// Change names a planned task. The zero value names none.
type Change struct{ Task, Host string }

// Question asks a host of another worker for the input of a deferred task.
type Question struct {
	ID, Queue, Host string
	Scripts         []Script
	Redials         int
}

// Script is a read-only script of a [Question].
type Script struct {
	Body    string
	Timeout time.Duration
}

// Reply has one answer for each script of a [Question].
type Reply struct {
	ID      string
	Answers []Answer
}

// Answer is the output of a script, or why there is none.
type Answer struct {
	Printed string
	Err     *fault.Portable
	Unasked bool
}

// Progress is what a host has done since its last one. Only a worker that takes over reads it.
type Progress struct {
	Host       string
	Job        int
	Counts     report.Counts
	Discounted int
	Pending    bool // check mode: an earlier change is only planned

	Verdicts []Verdict
	Call     *Call

	// Intents, if there are any, are all changes that may be under way. They replace the
	// earlier ones, and are stored before the host hears of them.
	Intents []Intent
}

// Verdict is how a step of a recipe has turned out.
type Verdict struct {
	Key                         Key
	Round                       int    // in which the step ended; 0 in older journals
	Sum                         string // of the step's content, if a branch has added it; empty in older journals
	Differs, Unknown, Rescuable bool
	Changed, Skipped            bool
	Status                      int
	Stdout, Stderr              string
	Cut                         bool
	Err                         *fault.Portable

	KeepsMarker bool `json:",omitempty"` // it is a handler that stays pending for a later place

	// Only if it differs:
	Before string // the output of the probe that it was planned from
	Exact  bool   // the forecast had the whole result of its change
}

// Intent is a change that is about to be sent to a host.
type Intent struct {
	Key     Key
	Sum     string // see [Verdict]
	Seen    string // the output of the probe that it was planned from
	Reboots time.Duration
	Account Account
	CutOff  bool // its worker was stopped, and has killed its script
}

// Call is what the engine has answered when a flow has called it.
type Call struct {
	Method string
	Key    Key

	Changed, Planned, Unknown bool
	Restored                  bool
	Before, After             string
	Status                    int
	Stdout, Stderr            string
	Cut                       bool
	Start, End                time.Time
	Value                     []byte // that the flow has recorded
	SameAs                    string // replaces Value: the SHA-256 of an earlier one of the host

	Err     *fault.Portable
	ErrKind string // the type of package program that wraps Err, if any
	Timeout time.Duration
}

// The values of [Call.Method].
const (
	CallStart     = "start"
	CallDo        = "do"
	CallReport    = "report"
	CallSkip      = "skip"
	CallWait      = "wait"
	CallSleep     = "sleep"
	CallClaim     = "claim"
	CallMark      = "mark"
	CallReconnect = "reconnect"
	CallValue     = "value"
)

// Build is a play that a worker is about to run, for the client to compare with its own.
type Build struct {
	Number int // of the plays that have run before
	Digest string

	// Only the first queue sends the facts, which are the same for all.
	HasFacts bool
	Facts    map[string]map[string]string
}

// Ending is the last record of a worker.
type Ending struct {
	Summary *report.Summary // of its own hosts; nil if it has not got as far as contacting any
	Err     *fault.Portable
	Aborted bool // it could not go on in step with the other workers
}

// shared is a record for all workers. One of its pointers or texts is set.
type shared struct {
	Round    int
	Status   *Status
	Arrival  *Arrival
	Question *Question
	Reply    *Reply
	Secret   string      // to mask from now on
	Inferred string      // the same for one that is not declared
	Kind     secret.Kind // of Inferred
}

// event is a [report.Event] whose error is data.
type event struct {
	Event report.Event
	Err   *fault.Portable
}
