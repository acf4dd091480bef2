package secret

// MaskError returns err with the secrets masked in its message.
func (s *Set) MaskError(err error) error { return Reword(err, s.Text(err.Error())) }

// Reword returns an error with a masked message, or err itself if the message is the same.
// Unwrapping it yields err.
func Reword(err error, masked string) error {
	if masked == err.Error() {
		return err
	}
	return &maskedError{masked, err}
}

type maskedError struct {
	text string
	err  error
}

func (e *maskedError) Error() string { return e.text }
func (e *maskedError) Unwrap() error { return e.err }
