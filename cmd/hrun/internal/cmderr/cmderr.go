// Package cmderr has the errors that commands return. Package cli converts them to its
// public types, and maps those to exit codes.
package cmderr

import (
	"errors"
	"fmt"
	"strings"
)

// UsageError reports an invalid command line.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *UsageError) Unwrap() error { return e.Err }

// PendingError reports hosts that are not in the desired state.
type PendingError struct {
	Hosts  []string
	Second bool // found by the second pass of --assert-idempotent

	// Unknown is set by --detailed-exit-code if no change is planned, but the hosts could not be
	// checked completely.
	Unknown bool
}

func (e *PendingError) Error() string {
	if e.Unknown {
		return "could not tell whether changes are pending on " + strings.Join(e.Hosts, ", ")
	}
	if e.Second {
		return "a second run would change something on " + strings.Join(e.Hosts, ", ")
	}
	return "changes are pending on " + strings.Join(e.Hosts, ", ")
}

// CommandError reports the hosts on which a command exited non-zero.
type CommandError struct{ Hosts []string }

func (e *CommandError) Error() string {
	return "the command failed on " + strings.Join(e.Hosts, ", ")
}

// UnknownRecipeError reports an unknown recipe name, and the closest match if there is
// one.
type UnknownRecipeError struct {
	Name, Nearest string
}

func (e *UnknownRecipeError) Error() string {
	if e.Nearest != "" {
		return fmt.Sprintf("unknown recipe %q (did you mean %q?)", e.Name, e.Nearest)
	}
	return fmt.Sprintf("unknown recipe %q; \"hrun recipes\" lists them", e.Name)
}

// PathRecipeError reports that a path was given to a program that does not compile recipes.
type PathRecipeError struct{ Path string }

func (e *PathRecipeError) Error() string {
	return fmt.Sprintf(`recipe %q: this program can only run recipes that are compiled into it ("hrun recipes" lists them).
Add it to main with cli.Of("site", "our servers", site.Recipe{}), or use hrun itself`, e.Path)
}

// ReportError means that the output could not be written, for example because the disk
// is full or the pipe was closed.
type ReportError struct{ Err error }

func (e *ReportError) Error() string {
	return fmt.Sprintf("the report could not be written: %v", e.Err)
}

// Unwrap returns the cause.
func (e *ReportError) Unwrap() error { return e.Err }

// UntrustedError reports that a plan was rejected because another user may have written
// or altered it.
type UntrustedError struct{ Why string }

func (e *UntrustedError) Error() string {
	return e.Why + "; nothing was changed. If you trust the plan, --unsigned applies it"
}

// Usagef formats a [*UsageError].
func Usagef(format string, args ...any) error { return &UsageError{fmt.Errorf(format, args...)} }

// SourceError reports a path that does not hold a recipe.
type SourceError struct{ Path, Why string }

func (e *SourceError) Error() string { return fmt.Sprintf("recipe %s: %s", e.Path, e.Why) }

// StatusError sets the exit status, such as that of a remote command.
type StatusError struct {
	Status int
	Err    error // to print; may be nil
}

func (e *StatusError) Error() string { return fmt.Sprintf("exit status %d", e.Status) }

// Unwrap returns the errors to print.
func (e *StatusError) Unwrap() []error {
	if e.Err == nil {
		return nil
	}
	return []error{e.Err}
}

// Is reports whether err has an error of type E in its tree.
func Is[E error](err error) bool {
	var target E
	return errors.As(err, &target)
}
