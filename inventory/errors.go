package inventory

import (
	"errors"
	"fmt"
)

var (
	errVault    = error(unsupported{errors.New("it is encrypted with ansible-vault")})
	errTemplate = error(unsupported{errors.New("it contains a template {{ … }}, which is not evaluated in this place")})
)

// ErrRequired is the cause of a [ParameterError] for a required parameter that is not
// set. See [ParameterRequired].
var ErrRequired = errors.New("it is required")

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
	return fmt.Sprintf("pattern %q matches no host%s", e.Pattern, suggestion(e.Nearest))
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
	return fmt.Sprintf("there is no group %q%s", e.Group, suggestion(e.Nearest))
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
		what = fmt.Sprintf("unknown parameter %q%s", e.Name, suggestion(e.Nearest))
	case e.Name == "":
		what = e.Cause.Error()
	default:
		what = fmt.Sprintf("parameter %q: %v", e.Name, e.Cause)
	}
	return place{file: e.File, line: e.Line}.faultf("%s: %s", e.Variable, what).Error()
}

// Unwrap returns the cause.
func (e *ParameterError) Unwrap() error { return e.Cause }

func suggestion(nearest string) string {
	if nearest == "" {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", nearest)
}
