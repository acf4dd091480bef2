package cli

import (
	"errors"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/runner"
)

// The commands cannot import this package, so they return the errors of package cmderr.
// The public types are not aliases of those, because go doc would not show their fields.

// public returns an error in whose tree [errors.As] finds this package's types.
func public(err error) error {
	if converted := convert(err); converted != nil {
		return converted
	}
	if found := convertCauses(err); found != nil {
		return &convertedError{err, found}
	}
	return err
}

// convert returns the public form of an error of package cmderr, and nil for any other.
func convert(err error) error {
	switch e := err.(type) {
	case *cmderr.UsageError:
		return &UsageError{public(e.Err)}
	case *cmderr.PendingError:
		return (*PendingError)(e)
	case *cmderr.CommandError:
		return (*CommandError)(e)
	case *cmderr.UnknownRecipeError:
		return (*UnknownRecipeError)(e)
	case *cmderr.PathRecipeError:
		return (*PathRecipeError)(e)
	case *cmderr.ReportError:
		return (*ReportError)(e)
	case *cmderr.UntrustedError:
		return (*UntrustedError)(e)
	}
	return nil
}

// convertCauses returns the public forms of the errors that err wraps, at any depth.
func convertCauses(err error) (found []error) {
	var causes []error
	switch e := err.(type) {
	case *multierror.Error:
		causes = e.Errors
	case interface{ Unwrap() []error }:
		causes = e.Unwrap()
	case interface{ Unwrap() error }:
		causes = []error{e.Unwrap()}
	}
	for _, cause := range causes {
		if converted := convert(cause); converted != nil {
			found = append(found, converted)
		} else {
			found = append(found, convertCauses(cause)...)
		}
	}
	return found
}

// convertedError is an error with the public forms of its causes.
type convertedError struct {
	error
	causes []error
}

func (e *convertedError) Unwrap() []error { return append([]error{e.error}, e.causes...) }

// rewordedError is an error with another text.
type rewordedError struct {
	cause error
	text  string
}

func (e *rewordedError) Error() string { return e.text }
func (e *rewordedError) Unwrap() error { return e.cause }

// withFlagNames rewords the client's errors that name its options.
func withFlagNames(err error) error {
	if e, ok := errors.AsType[*runner.ConsentError](err); ok {
		return cmderr.Usagef("this run %s; hrun cannot ask for confirmation without a terminal: to confirm, add --yes", e.Losses[0])
	}
	if e, ok := errors.AsType[*runner.NoHostError](err); ok {
		if len(e.Hosts) == 0 { // the limit is not the cause, and the text may say what is
			return &rewordedError{&NoHostError{}, err.Error()}
		}
		return &NoHostError{Limit: e.Limit, Hosts: e.Hosts}
	}
	return err
}
