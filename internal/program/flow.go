package program

import (
	"context"
	"errors"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Flow is work that decides its steps one at a time, as an interpreter does. A recipe adds
// it to a host like a task.
type Flow struct {
	Name string

	// Run is called once for each host. Its error fails the host; it should be one that the
	// driver has returned.
	Run func(context.Context, Driver) error

	Call *Call // nil unless it stands for one task

	Vars string // that a Go recipe gives a role; they are only compared between builds

	First func(host string) []*Step // probed with the host's first round trip; may be nil
	Tags  []string                  // that it is known to have; it may have others

	// Roster, if not nil, returns the hosts of the stage when that starts. The flow must be
	// the stage's only work.
	Roster func() ([]inventory.Host, error)

	WhyNoHosts func() string // explains that it has none before the run; may be nil

	// Adopted, if not nil, is called when a flow with a Roster becomes a stage, which the run
	// may not select. It gets the flow with its Filter, and may set Tags and Outline.
	Adopted func(f *Flow, selected bool)
	Outline []Listed // for --list-tasks

	Filter Filter // set when the stage is lowered

	Sharing Sharing // nil if its hosts share nothing

	Source func() string // returns [Verdict.Source]; may be nil

	RoleMarkers func() RoleMarkers `definition:"-" digest:"-"` // may be nil
}

// RoleMarkers is what is known before the run about the markers that the roles of a flow may write.
type RoleMarkers struct {
	Has        func(name string) bool // nil if none is known
	Incomplete bool                   // only the run can tell all of its roles
}

// Listed is a task that a flow is known to have.
type Listed struct {
	Title string
	Tags  []string
}

// Filter is the run's choice of tags.
type Filter struct {
	Tags, SkipTags []string
	Selects        func(tags []string) bool
}

var _ tasks.Sampler = Flow{}

func (f Flow) String() string { return f.Name }

// Probe does nothing.
func (Flow) Probe() sh.Script { return ":" }

// Plan always fails: only the engine can run a flow.
func (Flow) Plan(string) (tasks.Change, error) {
	return tasks.Change{}, errors.New("a playbook or a role cannot be run as a single task")
}

// Sample returns the probe's empty output.
func (Flow) Sample() (before, after string) { return "", "" }

// Status is the part of a [Driver] that has no effects.
type Status interface {
	Host() string
	Batch() *Batch
	Filter() Filter
	Selected(host string) bool // by the run's limit
	Limit() string             // its pattern; may be empty
	Forks() int
	TaskTimeout() time.Duration // of the run, for one script; 0 means no limit
	Check() bool
	Pending() bool   // check mode: an earlier change is only planned
	Earlier() string // the title of the last such change

	// ProvisionalCause returns the title of a planned or waiting task that may falsify the steps since the last
	// report, or an earlier result that the flow has used; or "".
	ProvisionalCause() string

	// AlteredLocally returns the title of a planned task that alters a resource of the control
	// node, or "".
	AlteredLocally(effect.Resource) (cause string)

	// Reviewed reports whether each change needs approval, such as that of a saved plan.
	Reviewed() bool

	// Shared reports whether the run has other workers, and Elsewhere whether one of them has the host.
	Shared() bool
	Elsewhere(host string) bool

	// Mask hides the secrets that are certain, so its result may go into a digest or to a later task.
	// Shown also hides the inferred ones, which differ between a check and a run.
	Mask(text string) string
	Shown(text string) string

	// Printed is like Shown, but keeps the printable secrets. NoteLiteral has events mask a task's name in that way.
	Printed(text string) string
	NoteLiteral(name string)
}

// Driver is the engine, as the flow of one host sees it. Unless a method says otherwise,
// its error ends the flow: the host is lost, or the run is canceled or has stopped.
type Driver interface {
	Status

	// DeclareEffects tells a check that what a step alters is unknown from here on. The step is not probed;
	// certain says that it will change the host all the same. Opaque is as in [Verdict].
	DeclareEffects(s *Step, certain bool) (opaque bool)

	// Do converges a task, and reports nothing until Report is called. The error is a
	// [*Failure] or a [*Waiting] if the flow may go on. If Do needs a round trip, it calls
	// ahead, which may be nil, to find the probes that can share it.
	Do(s *Step, ahead Lookahead) (Outcome, error)

	// Report reports the steps since the last call. For a Verdict with Err, it returns the
	// error that the flow should end with, if it does.
	Report(Verdict) error

	// Skip reports a task that does not apply. It goes by the verdict's ID, Title, Site, Handler, Place,
	// Message and Condition.
	Skip(Verdict)

	// Sleep drops the steps that are not reported yet, and all observations, and waits.
	Sleep(d time.Duration, title, why string) error

	// Expire drops the observations of all hosts, because something other than a step may have
	// changed them. It may be called at any time, on behalf of any host.
	Expire()

	// LookupActed is like Expire, after a lookup that may have written files on the control node.
	LookupActed()

	// Wait returns once no other host of the batch is at an earlier position, or at once if
	// that is nil.
	Wait(position []int) error

	// Stop ends the run for all hosts, at their next Wait. Resume withdraws that.
	Stop()
	Resume()

	// ClearFailures says whether the failures of a host no longer count once the stage is over, so
	// that it takes part in the next one.
	ClearFailures(host string, cleared bool)

	// Claim returns the records that earlier runs have left and that belong to a handler, each only
	// once. Until then, their notes survive a step that writes the same record. Mark writes
	// records, or removes them; it first sets aside what a namesake has left in them.
	Claim(handler Claimant, belongs func(Record) bool) []Record
	Mark(pending bool, records ...Record) error

	// Login says how to connect from now on. Reconnect closes the connection, and tries to
	// open a new one for that long. With 0, it does so once, and only to keep the host's lock.
	Login(inventory.Host)
	Reconnect(within time.Duration) error

	// Publish sends the other workers a message; see [Sharing.Receive]. They get it once all
	// hosts of the batch are in Wait or have finished, and before any goes on.
	Publish(message []byte)

	// Record calls compute for a value that may differ the next time, and stores it. While a
	// worker that takes over replays the flow, it returns the stored value instead. The values
	// of one ID come back in the order in which they were stored. Nil is not stored. If a
	// replay lacks the value, the run ends, unless it is optional; then it is replayed as nil.
	Record(id string, optional bool, compute func() []byte) (value []byte, replayed bool, _ error)

	Warn(warning string)
	Conceal(secret string)
	Infer(text string, k secret.Kind) // like Conceal, for a secret that is not declared
}

// Batch is the hosts that work on a stage together.
type Batch struct {
	Hosts []string // that had not failed when it started, in order
	Size  int      // including those that had

	Failed []string // the hosts that have ended with a failure; it grows only while no host is at work
}

// Lookahead calls speculate for the steps that probably follow the current one, which is either
// about to be probed or about to change the host.
type Lookahead func(changing bool, speculate Speculate)

// Speculate returns what a step would probably come to, without running it. The error is a
// [*Waiting] if that cannot be told, and [ErrEnough] if looking further is of no use.
type Speculate func(s *Step, how Confidence) (Outcome, error)

// Confidence says how well a lookahead knows that the flow will reach a step.
type Confidence int

// The degrees of confidence.
const (
	Speculative Confidence = iota // the step depends on a value that is not known
	Likely

	// Certain means that exactly this step is next, if the steps that chain succeed, the others are
	// in sync, and none alters its [Ordering.Sources]. The engine may then run it early, and [Driver.Do]
	// finds it done. If the step has a later [Ordering.Position], that also holds if an edit turns out
	// otherwise than expected, and whatever the edits of other hosts come to.
	Certain
)

// ErrEnough ends a lookahead.
var ErrEnough = errors.New("enough of the work ahead is known")

// Outcome is how a step of a [Flow] has turned out.
type Outcome struct {
	Changed    bool // it has changed the host or, if Planned, would
	Planned    bool // the change was not made, so After and the output are not known
	Exact      bool // it is Planned, and the forecast has its whole result
	Speculated bool // only Status and the outputs are known; the steps after it are [Certain] provided that those are right

	// Restored means that the step is in sync, but its task counts as changed, since an undo has restored its path.
	Restored bool

	// Before is the output of the probe that Change was planned from, and After that of the
	// probe that verified the change. Without a change, or after one that always runs, they
	// are the same.
	Before, After string
	Change        tasks.Change

	// The output is that of work that always runs, or else of a script that failed. Stdout
	// is [tasks.Change.Output] for a task that is in sync.
	Status         int
	Stdout, Stderr string
	Cut            bool // one of them is only its beginning

	Start, End time.Time // of the apply script; zero if there was none
}

// Failure is the error of a task that has failed, on a host that can go on.
type Failure struct {
	Err     error
	Timeout time.Duration // that a script has exceeded, or 0
}

func (f *Failure) Error() string { return f.Err.Error() }
func (f *Failure) Unwrap() error { return f.Err }

// Waiting says why the outcome of a step cannot be known without making a change.
type Waiting struct{ Why error }

func (w *Waiting) Error() string { return w.Why.Error() }

// Unreachable is the error of a host that cannot be connected to. A flow may go on, and
// its next step tries again.
type Unreachable struct{ Err error }

func (u *Unreachable) Error() string { return u.Err.Error() }
func (u *Unreachable) Unwrap() error { return u.Err }

// Refusal is an error of [Driver.Do] whose cause is that sudo, su or doas has not started the step.
type Refusal struct {
	Err      error // as it would be otherwise, such as an [*Unreachable]
	Cause    error
	Password bool   // it was missing or wrong
	Stderr   string // of the program
}

func (r *Refusal) Error() string { return r.Err.Error() }
func (r *Refusal) Unwrap() error { return r.Err }

// Verdict is what a flow makes of its last steps, of which there may be none.
type Verdict struct {
	ID, Title string
	Site      Site
	Handler   bool
	Hidden    bool // see [Step.Hidden]

	Changed     bool
	Opaque      bool  // check mode: it will or may run a script whose effects cannot be known
	Contingent  bool  // check mode: it is ok, but stands for work that a saved plan has to allow
	Provisional bool  // check mode: the tasks around it may turn out otherwise than they were reported
	Kept        bool  // check mode: later tasks may go by its result
	UsesResults bool  // check mode: the result of an earlier task may decide whether it runs, or what it does
	Ran         bool  // check mode: it has run a command or sent a request
	Waits       error // check mode: why it cannot be told
	Err         error
	Rescued     bool   // the flow goes on after Err
	Place       string // of the task that has failed, as FILE:LINE; may be empty

	// Unchecked is why a check has not looked at a task that is not planned and does not wait.
	// Skipped says that the check has left the task out altogether, and Harmless that it can never
	// report a change.
	Unchecked string
	Skipped   bool
	Harmless  bool

	// Source identifies the text that the flow runs. It is the digest of a step that waits or
	// is hidden, so that a saved plan does not approve what was edited since.
	Source string

	Leftover *Record // of the earlier run that a handler runs for; nil if this run has notified it

	Command   *Command   // may be nil
	Condition *Condition // that has decided; may be nil
	Quote     *Quote     // may be nil
	Path      string     // that a bridged module works on; may be empty

	Message string
	YAML    string   // the message on several lines; may be empty
	Printed *Printed // nil unless the task prints its message on purpose
	Tries   int
	Bridged *Bridged // nil unless the steps were those of a bridged module
}

// Printed is a message on one line and on several, with its printable secrets.
type Printed struct{ Found, YAML string }

// Bridged describes the work of a module that hrun does not implement, and so cannot plan.
type Bridged struct {
	Digest string       // identifies the call
	Steps  []tasks.Step // the differences that the module reports, without scripts
}
