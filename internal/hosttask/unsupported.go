package hosttask

import (
	"errors"
	"fmt"
)

// unsupportedError is the error of a call that is valid in Ansible, but that hrun cannot carry out.
type unsupportedError struct{ error }

func (e unsupportedError) Unwrap() error { return e.error }

// Unsupportedf returns an error that says that Ansible accepts the call, but that hrun cannot carry
// it out, at least on this host. If a module returns it, perhaps wrapped, before it has changed
// anything, the call goes to the bridge, or fails with the advice to install ansible-core.
func Unsupportedf(format string, args ...any) error {
	return unsupportedError{fmt.Errorf(format, args...)}
}

// IsUnsupported reports whether an error comes from [Unsupportedf].
func IsUnsupported(err error) bool { return errors.As(err, new(unsupportedError)) }
