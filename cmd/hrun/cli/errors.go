package cli

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/runner"
)

// UsageError reports an invalid command line.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return (*cmderr.UsageError)(e).Error() }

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

func (e *PendingError) Error() string { return (*cmderr.PendingError)(e).Error() }

// CommandError reports the hosts on which a command exited non-zero.
type CommandError struct{ Hosts []string }

func (e *CommandError) Error() string { return (*cmderr.CommandError)(e).Error() }

// NoHostError reports that a run has no hosts.
type NoHostError struct {
	Limit string // the pattern that excludes all hosts; empty if the recipes have none
	Hosts []string
}

func (e *NoHostError) Error() string {
	if e.Limit == "" {
		return "the recipe has no host to work on"
	}
	return fmt.Sprintf("--limit %q matches none of the recipe's hosts: %s", e.Limit, strings.Join(e.Hosts, ", "))
}

// UnknownRecipeError reports an unknown recipe name, and the closest match if there is
// one.
type UnknownRecipeError struct {
	Name, Nearest string
}

func (e *UnknownRecipeError) Error() string { return (*cmderr.UnknownRecipeError)(e).Error() }

// PathRecipeError reports that a path was given to a program that does not compile recipes.
type PathRecipeError struct{ Path string }

func (e *PathRecipeError) Error() string { return (*cmderr.PathRecipeError)(e).Error() }

// FactError reports that a fact's output cannot be parsed.
//
// Deprecated: Use [runner.FactError].
type FactError = runner.FactError

// ReportError means that the output could not be written, for example because the disk
// is full or the pipe was closed.
type ReportError struct{ Err error }

func (e *ReportError) Error() string { return (*cmderr.ReportError)(e).Error() }

// Unwrap returns the cause.
func (e *ReportError) Unwrap() error { return e.Err }

// UntrustedError reports that a plan was rejected because another user may have written
// or altered it.
type UntrustedError struct{ Why string }

func (e *UntrustedError) Error() string { return (*cmderr.UntrustedError)(e).Error() }
