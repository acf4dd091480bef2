package program

import (
	"errors"
	"fmt"
)

// ErrIncomplete is recorded for a host whose role has used a value that depends on an unknown
// fact. The build drops it with the host's work, and with the later errors that may follow from it.
var ErrIncomplete = errors.New("a fact has yet to be gathered; return this error as it is, or wrap it with %w")

// ErrGuessed is an [ErrIncomplete] after which the role has continued with a zero value. Any later
// error may follow from that, and so may a panic.
var ErrGuessed = fmt.Errorf("%w", ErrIncomplete)

// InputError is an error in a variable or a template, which [ErrIncomplete] cannot have caused.
type InputError struct{ Err error }

func (e *InputError) Error() string { return e.Err.Error() }
func (e *InputError) Unwrap() error { return e.Err }
