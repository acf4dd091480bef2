package wire

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/runner/transport"
)

// LockedError says that another run holds the host's lock.
type LockedError struct {
	Holder string   // who holds it, as they wrote it
	Runs   []string // see [Options.Run]; empty for a run that wrote none
	Groups []int    // the process groups of their shells
	Jobs   bool     // the holders are jobs, and not shells; see [Job]
	Lock   string   // see [Session.Lock]
}

func (e *LockedError) Error() string { return "another run holds the lock: " + e.Holder }

// NoLockError says that the lock could not be taken, and that this is not
// because another run holds it.
type NoLockError struct {
	Missing string // a program that the host lacks: sha256sum or tee
	Stderr  string // otherwise: what the command that failed printed
}

func (e *NoLockError) Error() string {
	if e.Missing != "" {
		return e.Missing + " is missing on the host"
	}
	return "cannot take the lock: " + strings.TrimSpace(e.Stderr)
}

// EndedError says that the shell ended in the middle of a batch, or before it
// had answered at all.
type EndedError struct {
	Err            error  // why, as the transport tells; may be nil
	Stood          bool   // the shell had answered
	Stdout, Stderr string // what it printed there last: the beginning of the result that is missing
}

// Unstarted reports whether the login shell ended instead of starting sh.
func (e *EndedError) Unstarted() bool {
	return !e.Stood && (e.Err == nil || errors.As(e.Err, new(*transport.ExitError)))
}

func (e *EndedError) Error() string {
	s, said := "the shell exited unexpectedly", e.Stderr
	switch {
	case e.Unstarted():
		s, said = "the login shell ended without starting sh", e.Stdout+"\n"+e.Stderr
	case e.Err != nil:
		s = e.Err.Error()
	}
	said = strings.TrimSpace(said)
	if said != "" {
		s += ": " + said
	}
	return s
}

// Unwrap returns the cause.
func (e *EndedError) Unwrap() error { return e.Err }

// DisorderError says that a shell has answered something else than it was asked.
// Nothing that it says can be relied upon.
type DisorderError struct{ Mark string } // the first that was not due

func (e *DisorderError) Error() string {
	return fmt.Sprintf("its responses are out of order: unexpected %.40q", e.Mark)
}
