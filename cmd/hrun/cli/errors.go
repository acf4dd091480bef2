package cli

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/runner"
)

// UsageError reports an invalid command line.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *UsageError) Unwrap() error { return e.Err }

func usagef(format string, args ...any) error { return &UsageError{fmt.Errorf(format, args...)} }

// PendingError reports hosts that are not in the desired state.
type PendingError struct {
	Hosts  []string
	Second bool // found by the second pass of --assert-idempotent
}

func (e *PendingError) Error() string {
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

// FactError reports that a fact's output cannot be parsed.
type FactError = runner.FactError
