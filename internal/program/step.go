// Package program is the engine's model of a stage. Package recipes lowers a stage into
// it once; from then on, the engine goes by a step's ID and kind, and never by the Go
// type or the name of a task.
//
// The subpackages have what else recipes, playbooks, the engine and the commands must agree on, such
// as the identity of a step and the inputs of a plan. They may import tasks and the inventory, but
// none of those four.
package program

import (
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Step is one unit of a host's work.
type Step struct {
	// ID is the step's position among the host's steps in its stage, such as "4". The
	// steps that only exist if step 4 turns out a certain way are "4.1", "4.2" and so on.
	ID    string
	Kind  Kind
	Title string // in events
	Name  string // by which a [Branch] or the play asks for the result; may be empty

	// Task is probed, planned and applied. It is nil for a deferred task, which Query
	// builds, and for the kinds that only direct the flow.
	Task  tasks.Task
	Query *Query

	NoteProbe func(output string) // gets each output that Task is planned from; may be nil

	Notify []Marker // recorded as pending before a change starts
	If     *Step    // the task runs only if this marker is pending, and is followed by it

	Timeout, Delay time.Duration // 0 means the run's default
	Attempts       int           // 0 means the run's default
	User           string        // that the task's scripts run as; empty means the shell's

	On        *inventory.Host // runs the task instead of its owner; may be nil
	Delegated bool            // the recipe has named a host for the task, which may be its owner

	Caller        Caller // that has added the step
	IgnoreFailure bool
	Final         bool // its recipe is not to be undone

	// Exclusive means that On may be at work itself, so the task has to wait until all
	// hosts have paused or finished.
	Exclusive bool

	// Repeatable means that an earlier step may have the same title, and so manage the
	// same thing. The engine does not need it.
	Repeatable bool

	// Repeat means that the step verifies the state of an earlier one again.
	Repeat bool

	// RepeatsWork says when a step with Repeat may make a change that has [tasks.Change.Always].
	// If its task is a script, RepeatsScript is set, and the rule covers all its changes.
	RepeatsWork   RepeatRule
	RepeatsScript bool

	Marker *Marker // of a Handler
	Covers []*Step // of the marker of a rolling update: the steps around the work
	Block  *Block  // of a Try
	Branch *Branch // of an After
	Flow   *Flow   // of a Stream

	// For the steps of a flow:
	Site     *Site  // may be nil; see [Step.Where]
	Source   string // of a hidden step: stands for its digest; see [Verdict.Source]
	Hidden   bool   // its diff and its output are not shown
	Quiet    bool   // a branch reads its output, so that is not shown as progress
	Terse    bool   // its diff shows no values
	Harmless bool   // if it always runs, that leaves the host as it is, so check mode need not wait for it
	DryRun   bool   // its change is only planned, also when the run applies changes
	Bridged  bool   // it is one of the scripts of a bridged module: not shown, and Source stands for its digest
	Optional bool   // if On cannot be reached, that fails neither host
	Handles  bool   // it belongs to a handler
	Guarded  bool   // if it always runs, its probe still tells whether an interrupted try has to be repeated
	ReadOnly bool   // if it always runs, it is declared to change nothing, so it may be repeated
	Chains   bool   // if it always runs or has an [Ordering.Edit], it may share a round trip with others; see [Certain]

	Undecided bool // only its output tells whether it has changed anything
	Probing   Probing
	Login     *Login // nil if its scripts run with hrun's own settings

	ordering *Ordering // apart, since a large fleet has many steps without one

	// Similar may be a task whose probe, if it was sent ahead of time, can show that this one
	// is in sync.
	Similar tasks.Task
}

// Ordering is what decides whether a step of a flow may run ahead of others, or at the same time.
type Ordering struct {
	// Edit, if not nil, says what the step does to its one path, given the output of its probe. It
	// reports false if there is more to it.
	Edit func(got string) (Edit, bool)

	// Sources are the paths on the control node that a lookahead has read or sought since its last step.
	Sources []string

	// Position is as in [Driver.Wait], and nil if the host is alone. Free says that it need not wait there.
	Position []int
	Free     bool
	Lockstep bool // the play has a limit on failures, so no step at a later position is [Certain]

	// Overlaps lets the step run at the same time as others of its machine that do, unless their Claims conflict.
	Overlaps bool
	Claims   []effect.Claim

	// ReadOnlyCommand means that the step is a command without a probe that changes nothing, and whose
	// result the flow reads. The engine may speculate on that result; see [Outcome.Speculated].
	ReadOnlyCommand bool

	// Relookahead is a lookahead that starts with the step itself. It is set for a ReadOnlyCommand
	// that is passed to [Driver.Do].
	Relookahead func(Speculate)

	// RemovesRecords are the records that the flow removes next if the step, which always runs, succeeds. The host
	// may do that at once.
	RemovesRecords []Record

	// Settles are the records of a handler, if the step's task is all that it does.
	Settles []Record

	// Job means that the step runs alone, and that its change outlives a lost connection, up to its timeout.
	Job bool

	// ResultUsed means that later tasks can read the step's result.
	ResultUsed bool

	// DependsOn has the results of earlier tasks that decide whether the step runs.
	DependsOn []Dependency
}

// Dependency is the use of a task's result in a condition.
type Dependency struct {
	Place   string // of that task; see [Site.Place]
	Details bool   // the condition asks what the task has changed, and not only whether it has
	AnyHost bool   // the result may be that of another host

	OtherWorker bool // it may come from another worker, so nothing else is known of it
}

// Reply is the exit status and the output of a command that writes nothing to standard error.
type Reply struct {
	Status int
	Stdout string
}

// Ordering returns what [Step.SetOrdering] has set, or the zero value.
func (s *Step) Ordering() Ordering {
	if s.ordering == nil {
		return Ordering{}
	}
	return *s.ordering
}

// SetOrdering does not affect copies of the step.
func (s *Step) SetOrdering(o Ordering) { s.ordering = &o }

// The IDs of facts that check mode cannot get. They stand for the work that the recipe
// would add once it knows them.
const (
	RestOfHost = "host"
	RestOfPlay = "play"
)

// Kind is the type of a step.
type Kind int

// The kinds of step.
const (
	Task    Kind = iota
	Handler      // does the work of a pending marker, and removes it
	Try
	After
	Barrier // waits for the other hosts that have one with the same title
	Stream  // the steps that a flow decides on
)

// Block is work that reacts to its own failure.
type Block struct {
	Body, Rescue, Always []*Step

	// Recovers means that the host goes on if Rescue succeeds. Otherwise Rescue is a
	// rollback, and the failure stands.
	Recovers bool
}

// Branch is work that depends on the result of an earlier step.
type Branch struct {
	Of, OfTitle string      // the name and the title of that step
	Once        bool        // it adds to a list or a count of the program
	Source      AfterSource // zero if that was not found

	// KeepsNothing says that the function's source shows that it only adds work. Any other
	// might keep a result that is only expected, so a host calls it only once it has reached it.
	KeepsNothing bool

	MayConceal bool // the function may make a secret of the step's output

	// Conditions starts the names of the markers of its tasks with IfChanged, at any depth. It is empty if the
	// function's source shows that it adds neither those nor a role.
	Conditions string `definition:"-" digest:"-"`

	Expand func(Result) (Expansion, error)
}

// Expansion is what a [Branch] stands for. Its secrets are valid even with an error.
type Expansion struct {
	Steps    []*Step
	Secrets  []sh.Secret
	Warnings []string
}

// Query builds a task from what hosts print when the run reaches it.
type Query struct {
	From   []inventory.Host
	Source sh.Script
	Unless tasks.Task // read-only stages: if it is in sync, no host is asked; may be nil

	// Resolve returns a valid task. The secrets are valid even with an error.
	Resolve func([]Answer) (tasks.Task, []sh.Secret, error)
}

// Answer is one host's output for a [Query]; recipes.Answer documents the fields.
type Answer struct {
	Host, Printed     string
	Err               error
	Unasked, Excluded bool
}

// RepeatRule says whether a step with [Step.Repeat] does its work if that is due. A script must not run twice.
type RepeatRule uint8

// The values of RepeatRule.
const (
	WheneverDue RepeatRule = iota // for a state
	IfNotYetRun                   // for work that may be due however often it has run
	NeverHere                     // for such work whose earlier steps the engine does not keep, as on a delegate or in a flow
)
