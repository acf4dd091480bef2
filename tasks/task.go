// Package tasks defines the task interface: a probe that reads a host's state,
// and a pure function that plans changes from the probe's output.
package tasks

import (
	"errors"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A Task is one desired state of a host, such as "this file has this content".
// It never touches a host: it gives the runner a script that reads the state,
// and receives the script's output. Check mode is accurate because check and
// apply make the same two calls.
//
// A Task is plain data: two tasks with equal fields are the same task. Its
// fields must not hold functions, which cannot be compared. Its methods must be
// safe for concurrent use.
type Task interface {
	// String names the task in output, e.g. "file /etc/hosts". Tasks that
	// manage different things must have different names.
	String() string

	// Probe returns the script that reads the state. It must not change the
	// host, and must print the same bytes for the same state: no timestamps or
	// process IDs. A non-zero exit means that the state could not be read, and
	// fails the task before Plan is called. If something is absent, the probe
	// must print that and succeed.
	//
	// Every script of a task can use two variables. $hrun_state is hrun's state
	// directory on the host. $hrun_ahead is the number of whole seconds by
	// which the host's clock was ahead of the control node's when the shell
	// started (negative if behind), so a probe can check the clock without
	// reading it. It includes the shell's startup time. It is empty if the host
	// has no date +%s, which a probe should treat as a failure.
	Probe() sh.Script

	// Plan compares got, the probe's standard output, with the desired state.
	// It must be a pure function of the task and got: the runner may call it
	// early, and apply the result later if the probe still prints got. It
	// returns a Change without steps if nothing differs. An error means that
	// got cannot be evaluated, for example because a package is missing. It
	// fails the host, unless a pending change of an earlier task may fix it. A
	// Change returned with an error predicts what will happen once the cause is
	// fixed: check mode shows it, but it is never applied.
	Plan(got string) (Change, error)
}

// Secretive is a task or an [Action] that holds secrets. The runner masks them
// in all output: as a whole, line by line, and in common encodings. Values
// shorter than four bytes are not masked.
type Secretive interface {
	Secrets() []sh.Secret
}

// Change is an ordered list of differences, each with the script that removes
// it. A Change without steps means that the host is already in the desired
// state.
type Change struct {
	Steps []Step

	// Found is an optional one-line summary of the observed state, such as "2
	// of 2 votes". It is shown with the task's result, even if nothing differs
	// or Plan returns an error. It must not contain secrets.
	Found string

	// Warning optionally describes a risk found on the host and what to do
	// about it. Like a recipe's warnings, it is shown once for all hosts that
	// report it. It must not contain secrets.
	Warning string

	// Tentative explains why a Change without steps may not stay that way: the
	// state is correct only because something is missing that an earlier change
	// may add, such as a unit that must be stopped and is not installed. In
	// check mode, the task then waits for pending changes.
	Tentative string

	// Expected optionally accompanies an error from Plan: it is what the probe
	// will probably print once earlier tasks have fixed the cause. The runner
	// plans from it in advance, which saves a round trip, and applies that plan
	// only if the probe then prints exactly this.
	Expected string

	// Reboots, if non-zero, means that the last step reboots the host, and is
	// the timeout for the reboot. That step's script must either run until the
	// host goes down or fail. The runner reconnects, waits for a new boot ID,
	// and then probes and plans the task again.
	Reboots time.Duration

	// Waits means that the steps only wait for something in progress and are
	// safe to repeat: if the connection drops, the task is probed and planned
	// again. If Reboots is also set, the host may reboot on its own during the
	// wait, but does not have to; otherwise no reboot is expected.
	Waits bool

	// Always means that the steps are work without a state to probe, such as a
	// database migration. They run whenever the task is reached, succeed if
	// they exit 0, and are never repeated after a lost connection. Their output
	// is the task's result. Always excludes Reboots and Waits.
	Always bool

	// Output is the result of a task that only reads a value: later tasks see
	// it as its standard output. It is not shown. Set Tentative with it, so that
	// check mode does not rely on a value that a planned change may alter.
	Output string

	// Write optionally describes the steps, if all they do is write one file.
	Write *Write
}

// Step is one difference and the apply script that removes it. Keeping both in
// one value ensures that the diff matches what apply does.
//
// Was or Want is "absent" for something that does not exist. "present", or
// "present, " and some details, is the other side of that if there is no better
// value. The fields "content" and "path" stand for what the task's name names.
type Step struct {
	Field     string // what differs, e.g. "mode"
	Was, Want string // shown in the diff; may span lines; must not contain secrets
	Do        sh.Script
	Op        Op // what Do does; see [Step.Operation] for the zero value

	// Summary optionally replaces the words that output derives from Op and the
	// values. It is not part of saved plans, so its wording may change.
	Summary Summary

	// Preview is an optional read-only script that prints the side effects of
	// the change, such as which cluster resources would restart. The runner
	// runs it only in check mode and shows its output. A non-zero exit means
	// that the change would be rejected, and fails the task.
	Preview sh.Script

	// Upload is an optional file that the runner copies from the control node
	// to the host before it runs Do. Do can read the file at $hrun_upload and
	// may move it; otherwise it is removed afterwards. Only one step of a
	// change may have an upload.
	Upload *Upload

	// Private means that the step concerns a file that only its owner may read,
	// before or after the change. A saved plan leaves out that file's content.
	Private bool
}

// Op says what a [Step] does. Its values appear in JSON output.
type Op string

// The operations of a step.
const (
	Create Op = "create"
	Update Op = "update"
	Remove Op = "remove"
	Run    Op = "run" // runs a script, or waits for something
)

// Operation returns Op. If that is not set, it returns Create if Was is
// "absent", Remove if Want is, and Update otherwise.
func (s Step) Operation() Op {
	switch {
	case s.Op != "":
		return s.Op
	case s.Was == "absent":
		return Create
	case s.Want == "absent":
		return Remove
	}
	return Update
}

// Summary describes a [Step] in a few words, on one line and without secrets.
// Set both texts or neither.
type Summary struct {
	Planned  string // such as "would clone"
	Done     string // such as "cloned"
	Complete bool   // single-line values would add nothing, so a diff leaves them out
}

// Upload is a local file that an apply script needs on the host.
type Upload struct {
	Path   string // on the control node
	Size   int64  // in bytes
	SHA256 string // 64 hexadecimal digits; the upload fails if the file no longer matches
}

// Differ adds a step unless was equals want. Its Op follows from the values; see
// [Step.Operation].
func (c *Change) Differ(field, was, want string, do sh.Script) {
	c.Add(Step{Field: field, Was: was, Want: want, Do: do})
}

// Add is like [Change.Differ], for a step with further fields.
func (c *Change) Add(s Step) {
	if s.Was != s.Want {
		s.Op = s.Operation()
		c.Steps = append(c.Steps, s)
	}
}

// Empty reports whether nothing has to change.
func (c Change) Empty() bool { return len(c.Steps) == 0 }

// Script joins the apply scripts in order, stopping at the first failure. Each
// runs in its own subshell, so it may call exit.
func (c Change) Script() sh.Script {
	var s []sh.Script
	for i, st := range c.Steps {
		if i == 0 || st.Do != ":" { // a tree may have thousands that do nothing
			s = append(s, sh.Subshell(st.Do))
		}
	}
	return errexit.Lines(s...)
}

// Upload returns what the change uploads, or nil.
func (c Change) Upload() *Upload {
	for _, s := range c.Steps {
		if s.Upload != nil {
			return s.Upload
		}
	}
	return nil
}

// Validate returns an error if a step has no apply script, if there is more
// than one upload, or if Always is combined with Reboots or Waits.
func (c Change) Validate() error {
	if c.Always && (c.Reboots > 0 || c.Waits) {
		return errors.New("a change that always runs can neither reboot nor wait")
	}
	first := c.Upload()
	for _, s := range c.Steps {
		if s.Do == "" {
			return fmt.Errorf("%s differs (%q, want %q) but has no apply script", s.Field, s.Was, s.Want)
		}
		if s.Upload != nil && s.Upload != first {
			return fmt.Errorf("%s uploads %s, but only one step of a change may upload a file", s.Field, s.Upload.Path)
		}
	}
	return nil
}
