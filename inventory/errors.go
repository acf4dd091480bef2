package inventory

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// ErrRequired is the cause of a [ParameterError] for a required parameter that is not
// set. See [ParameterRequired].
var ErrRequired = decode.ErrRequired

// NoMatchError reports that a pattern matches no host.
type NoMatchError struct {
	Pattern string
	Nearest string // the most similar host or group name, if any

	// Of is how many hosts the subscript had to choose from; 0 if the pattern
	// matches nothing without its subscript.
	Of int
}

func (e *NoMatchError) Error() string {
	if e.Of > 0 {
		return fmt.Sprintf("pattern %q matches no host: the subscript selects none of the %d hosts", e.Pattern, e.Of)
	}
	return fmt.Sprintf("pattern %q matches no host%s", e.Pattern, spelling.Suggestion(e.Nearest))
}

// EmptyGroupError reports a missing or empty group.
type EmptyGroupError struct {
	Group   string
	Exists  bool   // the group exists, but holds no host
	Nearest string // the most similar group name, if any
}

func (e *EmptyGroupError) Error() string {
	if e.Exists {
		return fmt.Sprintf("group %q has no hosts", e.Group)
	}
	return fmt.Sprintf("there is no group %q%s", e.Group, spelling.Suggestion(e.Nearest))
}

// ParameterError reports an unknown or invalid recipe parameter, or part of another
// variable.
type ParameterError struct {
	File     string // "" if the variable was set by a program
	Line     int    // 1-based; 0 if there is none, as with -e
	Variable string // the recipe's name
	Name     string // path such as "servers[0].port"; empty for the whole variable
	Nearest  string // the most similar name, for an unknown parameter
	Cause    error  // why the value is invalid; nil if the parameter is unknown
}

func (e *ParameterError) Error() string {
	var what string
	switch {
	case e.Cause == nil:
		what = fmt.Sprintf("unknown parameter %q%s", e.Name, spelling.Suggestion(e.Nearest))
	case e.Name == "":
		what = e.Cause.Error()
	default:
		what = fmt.Sprintf("parameter %q: %v", e.Name, e.Cause)
	}
	return value.Place{File: e.File, Line: e.Line}.Errorf("%s: %s", e.Variable, what).Error()
}

// Unwrap returns the cause.
func (e *ParameterError) Unwrap() error { return e.Cause }

// Nearest returns the candidate that name is most likely a typo for, or "" if none is
// close.
func Nearest(name string, candidates []string) string { return spelling.Nearest(name, candidates) }
