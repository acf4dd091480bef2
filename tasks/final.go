package tasks

// FinalError is a Plan error that no other task can fix, because the task does
// not apply to the host, for example one without systemd. It fails the task
// even in check mode, where other errors wait for pending changes.
type FinalError struct{ Err error }

func (e *FinalError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *FinalError) Unwrap() error { return e.Err }
