package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
)

// exitCodes documents exitStatus, for --help and the reference.
const exitCodes = `Exit codes:
    0  success: every host is in the desired state, or the check completed
    1  invalid inventory, recipe or parameters, or you declined a destructive
       run; nothing was changed
    2  a task or command failed on a host, or another run holds its lock
    3  changes are pending (--check --exit-code), a second run would make
       changes (--assert-idempotent), or a saved plan is stale or untrusted
    4  a required host was unreachable, and no task failed
    5  a host pattern, tag, stage or recipe name matches nothing
   64  invalid command line
   74  the run succeeded, but its output could not be written (full disk or
       closed pipe)
  129  interrupted by SIGHUP
  130  interrupted by SIGINT
  143  interrupted by SIGTERM; on all three signals, the run first stops the
       running tasks, releases the locks and prints the recap`

// exitStatus maps an error, which may wrap those of many hosts, to an exit status. The
// first matching case wins.
func exitStatus(err error) int {
	var interrupted *SignalError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &interrupted):
		return 128 + int(interrupted.Signal) // shell convention
	case is[*UsageError](err):
		return 64
	case is[*CommandError](err):
		return 2
	case runner.ExitCode(err) != 1:
		return runner.ExitCode(err)
	case is[*PendingError](err), is[*plan.DriftError](err), is[*UntrustedError](err):
		return 3
	case is[*inventory.NoMatchError](err), is[*UnknownRecipeError](err), is[*PathRecipeError](err), is[*NoHostError](err),
		is[*sourceError](err), is[*recipes.FilterError](err):
		return 5
	case !slices.ContainsFunc(flatten(err), func(e error) bool { return !is[*ReportError](e) }):
		return 74 // EX_IOERR in sysexits.h
	default:
		return 1
	}
}

func is[E error](err error) bool {
	var target E
	return errors.As(err, &target)
}

// reported reports whether a reporter has already printed the error.
func reported(err error) bool {
	if stopped, ok := errors.AsType[*runner.StoppedError](err); ok && stopped.Locked != "" {
		return true // as skipped; see [lockedOut]
	}
	return is[*runner.TaskError](err) || is[*runner.HostError](err) || is[*runner.LockedError](err) ||
		is[*runner.TimeoutError](err) ||
		errors.Is(err, context.Canceled)
}

// flatten returns the individual errors in err, so that each gets a line.
func flatten(err error) []error {
	var many []error
	var inner *multierror.Error
	switch e := err.(type) {
	case nil:
		return nil
	case *multierror.Error:
		many = e.Errors
	case interface{ Unwrap() []error }:
		many = e.Unwrap()
	default:
		if errors.As(err, &inner) { // a prefix such as "recipe hapx: " before several errors
			if prefix, ok := strings.CutSuffix(err.Error(), inner.Error()); ok {
				for _, e := range inner.Errors {
					many = append(many, fmt.Errorf("%s%w", prefix, e))
				}
				break
			}
		}
		return []error{err}
	}
	var all []error
	for _, e := range many {
		all = append(all, flatten(e)...)
	}
	return all
}
