// Package report defines the events of a run. All reporters receive the same events, so
// human and machine output cannot disagree.
package report

import (
	"time"

	"github.com/hrun-dev/hrun/tasks"
)

// Event is something that happened during a run. Kind determines which fields are set.
type Event struct {
	Kind   Kind
	Time   time.Time
	Stage  string
	Host   string // inventory name
	Task   string // empty for Host and Done events; in Progress events also an activity such as "probing", or empty for an idle host
	Result Result // Task, Skip and Host events only
	Found  string // Task events: what the probe found, in one line; may be empty
	Steps  []Step // Task events: the differences, if any
	Digest string // Task events in check mode: identifies the planned change, excluding secrets; 64 hex digits
	Err    error  // why a task is Failed, Rescued or Waiting, or a host Unreachable or Lost
	Hint   string // what to do about Err; may be empty
	Stdout string // the last 20 lines that the failed command printed on standard output, with secrets masked
	Stderr string // what it printed on standard error
	Took   time.Duration
	Tries  int    // Task events: the number of attempts; 0 means 1
	Line   string // Progress events: the latest line of output; empty at the start

	// ID identifies a task within its host and stage, even if its name occurs twice.
	// It is a position, such as "4". "4.1" is a task that depends on how "4" turns out.
	ID   string
	Type Type // Task and Skip events only

	// Source is where the recipe or the playbook has a task that has failed, or that of a Skip
	// event, as FILE:LINE. It may be empty.
	Source string

	Command   *Command   // what the task has run, or would run; may be nil
	Condition *Condition // why the task was skipped or has failed; may be nil
	Quote     *Quote     // the line of a template that has failed; may be nil

	// YAML is a list or a mapping that a task prints, on several lines. Found has it on one.
	YAML string

	// Printed is set for a message that a playbook prints on purpose; see [Event.AsPrinted].
	Printed *Printed

	// LiteralName says that Task, up to the item of a loop, is written in a playbook without a template. A value
	// that only has a secret's name is not masked in it.
	LiteralName bool

	// Continued says that the host's next event has more steps of this task, with the same result. A
	// module of a playbook may do its work in several parts, each with its own ID and Digest.
	Continued bool

	// These are set in Task and Skip events of a playbook. Place is where it has the task, as FILE:LINE, and
	// may be empty, like Role. Unnamed says that Task is only the name of a module.
	Place, Role string
	Unnamed     bool

	// Spent is set in Task events: the time that the host has spent on the task, including its probe
	// and all its tries. Took covers only its last change.
	Spent time.Duration

	// Playbook is set in Task events of a playbook or an Ansible role. Their authors expect the
	// content of files to be shown only on request.
	Playbook bool

	// Bridged is set in Task events for a module of a playbook that hrun does not implement. Its
	// result and its steps are the module's own word, also in check mode.
	Bridged bool

	// Opaque is set in check mode for a task that will or may run, and whose effects cannot be
	// known: a command, or a bridged module. Provisional is set for a task that an earlier change
	// may reach in a way that a check cannot foresee. Its result holds unless that happens.
	Opaque, Provisional bool

	// UsesResults is set in check mode if the result of an earlier task may decide whether this one runs, or
	// what it does. If a run stops between the two, the next one may skip it. A handler never has it.
	UsesResults bool

	// Ran is set in check mode for a command that was run, or a request that was sent, because its
	// task has changed_when: false.
	Ran bool

	// Unchecked is set in check mode for a task that is OK, Skipped or Rescued although that says
	// nothing about a run, such as a command that was not run. Found says why.
	Unchecked bool

	// Harmless is set for an Unchecked task that can never report a change, such as an assertion. It has
	// no bearing on [Summary.Drift]. A strict check never sets it.
	Harmless bool

	// Accepted is set by the command line for a finding of a check that the project has accepted. It is
	// the reason that the project gives.
	Accepted string

	// Leftover is set in Task events of a handler, or of a task with IfChanged, that runs only because an
	// earlier run has left it pending.
	Leftover *Leftover

	// Edits is set in Task events on a host that keeps a record: the paths that the task changes, or would
	// change, and that someone else has altered since hrun last did.
	Edits []Edit

	Locked       bool     // Host events: it is Unreachable because another run holds its lock
	BecomeFailed bool     // Host events: it is Unreachable because sudo, su or doas has refused
	Warning      string   // Warning events: a risk in the configuration
	WarningName  string   // Warning events: by which an inventory can accept it; may be empty
	HostKey      *HostKey // NewHostKey events only
	Summary      *Summary // Done events only
}

// Printed is the Found and the YAML of an event as the playbook's author means them to be read. They keep generated
// passwords, and values that only have a secret's name. All other secrets are masked.
type Printed struct{ Found, YAML string }

// AsPrinted returns the event with the texts of its Printed, if it has any. Show that to whoever has started the
// run, but do not store it.
func (e Event) AsPrinted() Event {
	if e.Printed != nil {
		e.Found = e.Printed.Found
		e.YAML = e.Printed.YAML
	}
	return e
}

// Kind is the type of an event.
type Kind string

// The kinds of event. Progress is for live displays only.
const (
	Task     Kind = "task"
	Host     Kind = "host"
	Progress Kind = "progress"
	Warning  Kind = "warning" // sent once, as soon as it is known; usually before the first stage
	Done     Kind = "summary" // the last event of a run, always sent

	NewHostKey Kind = "host_key" // the key of a host or bastion was recorded on first contact

	// Skip is a task of a playbook that does not apply, because its condition is false or for the
	// reason in Found. It has no Task event.
	Skip Kind = "skip"
)

// Type says what kind of work a Task event is about.
type Type string

// The types of work.
const (
	TypeTask          Type = "task"
	TypeHandler       Type = "handler"
	TypeRollingUpdate Type = "rolling_update" // the end of a host's rolling update
	TypeFact          Type = "fact"           // a fact that could not be gathered
)

// HostKey is the SSH key that a host presented.
type HostKey struct {
	Name        string // the name in known_hosts, such as [192.0.2.1]:2222
	Type        string // such as ssh-ed25519
	Fingerprint string // SHA256:...
	File        string // known_hosts file
}

// Result is the outcome of a task or a host.
type Result string

// The results of a task, and of a host.
const (
	OK      Result = "ok"      // already in the desired state, or reached it without a change
	Planned Result = "planned" // check mode: would change
	Changed Result = "changed" // changed, and verified by a second probe
	Waiting Result = "waiting" // check mode: cannot be evaluated until an earlier planned change is made
	Failed  Result = "failed"
	Rescued Result = "rescued" // failed, but the recipe handles that and the host goes on
	Skipped Result = "skipped" // not run, because an earlier task or stage of the host failed

	Unreachable Result = "unreachable" // host: could not be reached, logged in to or locked
	Lost        Result = "lost"        // host: the connection broke during the run
)

// Step is one difference between the current and the desired state, with secrets masked.
type Step struct {
	Field, Was, Want string
	Expect           string   // check mode: expected side effects, one per line
	Op               tasks.Op // what the step does

	Summary tasks.Summary // the task's own words for the step; may be empty
	Private bool          // see [tasks.Step.Private]

	Path string // the file or directory that it concerns; may be empty, as when a recipe's task is named after that
}

// Summary is the outcome of a run.
type Summary struct {
	Check   bool
	Elapsed time.Duration
	Hosts   map[string]Counts // by inventory name

	Failed      bool // the run has an error, which need not be that of a host
	Interrupted bool // it was canceled
	ReadOnly    bool // all its stages are read-only

	Slowest *Slowest // set by the command line, on request
}

// Counts is the outcome of a run on one host.
type Counts struct {
	OK, Planned, Changed, Waiting, Failed, Skipped int
	Unreachable                                    bool
	Trips                                          int // round trips to the host

	Locked  bool // it is Unreachable because another run holds its lock
	Rescued int  // failed tasks that the recipe has handled; Failed does not include them

	Unchecked int // the tasks among OK, Skipped and Rescued that a check has not looked at
	Harmless  int // the tasks among Unchecked that can never report a change; 0 in a strict check

	Inapplicable int // the tasks with a [Skip] event; Skipped does not include them

	BecomeFailed bool // it is Unreachable because sudo, su or doas has refused

	Provisional int // the tasks among OK, Planned and Rescued whose result an earlier change may alter
	Accepted    int // the tasks among Planned, Waiting and Unchecked that have [Event.Accepted]

	Rollback Rollback
}

// Reporter receives the events of a run, one at a time and in order.
type Reporter interface{ Report(Event) }

// Func adapts a function to [Reporter].
type Func func(Event)

// Report calls f.
func (f Func) Report(e Event) { f(e) }

// Tee returns a reporter that passes each event to all of rs, in order.
func Tee(rs ...Reporter) Reporter {
	return Func(func(e Event) {
		for _, r := range rs {
			r.Report(e)
		}
	})
}
