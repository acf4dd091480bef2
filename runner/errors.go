package runner

import (
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// The errors of hosts.
type (
	// TaskError says that Task failed on Host in Stage. Err is the cause.
	TaskError = fault.TaskError
	// HostError says that Host was unreachable or, if Lost is set, that its connection broke.
	HostError = fault.HostError
	// LockedError says that another run, Holder, holds the lock of Host.
	LockedError = fault.LockedError
	// StoppedError says that the work of Host was skipped because of other hosts.
	StoppedError = fault.StoppedError
	// NotCreatedError says that Host does not exist, because Stage has not created it.
	NotCreatedError = fault.NotCreatedError
	// FactError says that the answer of Host for a fact cannot be parsed.
	FactError = fault.FactError
)

// UnmadeError says that a host has not been created.
//
// Deprecated: Use [NotCreatedError].
type UnmadeError = NotCreatedError

// The causes of a [TaskError], besides what a task's Plan returns.
type (
	// ScriptError has the exit Status and the output of a script that failed.
	ScriptError = fault.ScriptError
	// TimeoutError says that a script ran longer than Limit.
	TimeoutError = fault.TimeoutError
	// DriftError says that a change was applied, and that Left still differs.
	DriftError = fault.DriftError
	// DifferentError says that a read-only stage found the difference Change.
	DifferentError = fault.DifferentError
	// RefusedError says that a change was not approved. None of it was applied.
	RefusedError = fault.RefusedError
	// ChangedFileError says that the local file Path changed after its upload was planned.
	ChangedFileError = fault.ChangedFileError
	// RebootError says that a host did not complete a reboot.
	RebootError = fault.RebootError
	// PanicError has the Value and the Stack of a panic in a task, transport or callback.
	PanicError = fault.PanicError
)

// TooEarlyError says that a play needs a fact of a host in order to create that host.
type TooEarlyError = engine.TooEarlyError

// RebootOutcome says how far a failed reboot got.
type RebootOutcome = fault.RebootOutcome

// The ways in which a reboot fails.
const (
	NeverDown = fault.NeverDown
	NeverBack = fault.NeverBack
	SameBoot  = fault.SameBoot
	OtherHost = fault.OtherHost
)

// NewPanicError returns the error for a value from recover. Call it in the deferred
// function. The value is not masked.
func NewPanicError(recovered any) *PanicError { return fault.NewPanicError(recovered) }

// Hint says what a user of the hrun command can do about an error; it may be empty.
// Programs find hints in their own terms in events and in [Client.Hint].
func Hint(err error) string { return fault.Hint(err, fault.Command) }

// ExitCode returns the code that the hrun command exits with for the error of a run: 2 if
// a task failed or a host is locked, or else 3 if a change was refused, or else 4 if a
// host was unreachable. It is 1 if no host is at fault, and 0 for nil. In place of that 1, the
// command exits with 3 for a plan that is out of date, with 5 for a pattern without a match, and with 2
// if a task has changed a host.
func ExitCode(err error) int { return fault.ExitCode(err) }
