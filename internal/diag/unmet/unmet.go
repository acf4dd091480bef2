// Package unmet marks the errors that say that the control node, or hrun itself, lacks something.
//
// Playbooks and recipes handle a failure as news about the host: "the file cannot be read, so create
// it". These errors say nothing about the host, so nothing may ignore, rescue or retry them.
package unmet

import (
	"errors"
	"fmt"
)

// Err is what [errors.Is] finds in a marked error.
var Err = errors.New("the control node lacks something that the task needs")

// Mark returns a marked error with the same text, or nil for nil.
func Mark(err error) error {
	if err == nil {
		return nil
	}
	return &marked{err}
}

// Errorf is like [fmt.Errorf] for a marked error.
func Errorf(format string, args ...any) error { return Mark(fmt.Errorf(format, args...)) }

// Is reports whether an error, or one that it wraps, is marked.
func Is(err error) bool { return errors.Is(err, Err) }

type marked struct{ error }

func (m *marked) Unwrap() error      { return m.error }
func (*marked) Is(target error) bool { return target == Err }
