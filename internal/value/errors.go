package value

import "errors"

// The errors for a value that is used without being decrypted or evaluated.
var (
	ErrVault    = Unsupported(errors.New("it is encrypted with ansible-vault"))
	ErrTemplate = Unsupported(errors.New("it contains a template {{ … }}, which is not evaluated in this place"))
)

// Unsupported marks an error as being about an Ansible feature that hrun lacks. It only
// fails the hosts that use the feature, not the whole inventory.
func Unsupported(err error) error { return unsupportedError{err} }

// IsUnsupported reports whether an error, or one that it wraps, is from [Unsupported].
func IsUnsupported(err error) bool { return errors.As(err, new(unsupportedError)) }

type unsupportedError struct{ error }

func (e unsupportedError) Unwrap() error { return e.error }
