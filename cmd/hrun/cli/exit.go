package cli

import (
	"errors"
	"fmt"
	"slices"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
)

// ExitError is the error of a mounted command. Its message has been printed already.
type ExitError struct {
	Status int // the exit status that hrun would have
	Err    error
}

func (e *ExitError) Error() string { return fmt.Sprintf("exit status %d", e.Status) }

// Unwrap returns the cause, whose text may hold secrets.
func (e *ExitError) Unwrap() error { return e.Err }

// afterChanges marks the error of a command that has changed hosts, or has tried to.
type afterChanges struct{ error }

func (e *afterChanges) Unwrap() []error { return []error{e.error} }

// exitStatus maps an error, which may wrap those of many hosts, to an exit status.
// [cmderr.ExitCodes] documents the result.
func exitStatus(err error) int {
	status := statusOfCause(err)
	deniesChanges := status == 1 || status == 5 || status == 64 // as docs/operate/ci.md promises
	if deniesChanges && cmderr.Is[*afterChanges](err) {
		return 2
	}
	return status
}

// statusOfCause returns the status of the first matching case.
func statusOfCause(err error) int {
	onlyOutput := !slices.ContainsFunc(cmderr.Flatten(err), func(e error) bool { return !cmderr.Is[*ReportError](public(e)) })
	err = public(err)
	var interrupted *SignalError
	var pending *PendingError
	var given *cmderr.StatusError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &interrupted):
		return 128 + int(interrupted.Signal) // shell convention
	case errors.Is(err, durable.ErrCanceled):
		return 128 + int(syscall.SIGINT)
	case errors.Is(err, durable.ErrIncomplete), errors.Is(err, durable.ErrUnobserved):
		return 2
	case errors.As(err, &given):
		return given.Status
	case cmderr.Is[*UsageError](err):
		return 64
	case cmderr.Is[*CommandError](err):
		return 2
	case runner.ExitCode(err) != 1:
		return runner.ExitCode(err)
	case errors.As(err, &pending) && pending.Unknown:
		return 6
	case pending != nil, cmderr.Is[*plan.StaleError](err), cmderr.Is[*plan.UnreachedError](err), cmderr.Is[*UntrustedError](err):
		return 3
	case cmderr.Is[*inventory.NoMatchError](err), cmderr.Is[*UnknownRecipeError](err), cmderr.Is[*PathRecipeError](err), cmderr.Is[*NoHostError](err),
		cmderr.Is[*cmderr.SourceError](err), cmderr.Is[*recipes.FilterError](err):
		return 5
	case onlyOutput:
		return 74 // EX_IOERR in sysexits.h
	default:
		return 1
	}
}
