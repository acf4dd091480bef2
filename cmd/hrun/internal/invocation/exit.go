package invocation

import "github.com/hrun-dev/hrun/runner/report"

// Observe takes the events of the command's runs.
func (in *Invocation) Observe(e report.Event) {
	if e.Kind == report.Task && (e.Result == report.Changed || e.Result == report.Failed || e.Result == report.Rescued) {
		in.changed.Store(true)
	}
}

// MayHaveChanged reports whether a task has changed a host, or has failed and may have.
func (in *Invocation) MayHaveChanged() bool { return in.changed.Load() }

// AtExit sets the function that [Invocation.Exit] calls.
func (in *Invocation) AtExit(f func(err error, status func(error) int) error) { in.atExit = f }

// Exit ends the command with its error, which may be nil, and returns its final error. status
// maps an error to the exit status. Only the first call has an effect.
func (in *Invocation) Exit(err error, status func(error) int) error {
	f := in.atExit
	in.atExit = nil
	if f == nil {
		return err
	}
	return f(err, status)
}
