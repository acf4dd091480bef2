package cmderr

import (
	"context"
	"errors"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/diag/errlist"
	"github.com/hrun-dev/hrun/runner"
)

// Flatten returns the individual errors in err, so that each gets a line.
func Flatten(err error) []error {
	var many []error
	switch e := err.(type) {
	case nil:
		return nil
	case *multierror.Error:
		many = e.Errors
	case interface{ Unwrap() []error }:
		many = e.Unwrap()
	default:
		many = errlist.Prefixed(err)
		if many == nil {
			return []error{err}
		}
	}
	var all []error
	for _, e := range many {
		all = append(all, Flatten(e)...)
	}
	return all
}

// Reported reports whether a reporter has already printed the error.
func Reported(err error) bool {
	if stopped, ok := errors.AsType[*runner.StoppedError](err); ok && stopped.Locked != "" {
		return true // as skipped
	}
	return Is[*runner.TaskError](err) || Is[*runner.HostError](err) || Is[*runner.LockedError](err) ||
		Is[*runner.TimeoutError](err) ||
		errors.Is(err, context.Canceled)
}
