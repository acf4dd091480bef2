package transport

import (
	"errors"
	"fmt"
	"strings"
)

// ErrNoSFTP says that a host's SSH server does not offer SFTP. The body was not
// read, and the connection is still usable.
var ErrNoSFTP = errors.New("the host offers no SFTP")

// UnreachableError says that a host could not be reached or logged in to.
// Nothing was changed on it.
type UnreachableError struct {
	Host string // inventory name
	Hop  string // the hop that failed: the host itself or a bastion
	Err  error
	Hint string // what a person can do; may be empty
}

func (e *UnreachableError) Error() string {
	if e.Hop != "" && e.Hop != e.Host {
		return fmt.Sprintf("via %s: %v", e.Hop, e.Err)
	}
	return e.Err.Error()
}

// Unwrap returns the cause.
func (e *UnreachableError) Unwrap() error { return e.Err }

// HostKeyError says that a host presented a key other than the recorded one.
type HostKeyError struct {
	Host string // name the key is on record for
	File string // known_hosts file; empty if the program supplied the keys
	Line int    // of the record; 0 if there is none and none may be added
	Got  string // fingerprint that the host showed, SHA256:...
	Want string // fingerprint on record; empty if none
}

func (e *HostKeyError) Error() string {
	if e.File == "" && e.Want != "" {
		return fmt.Sprintf("host key of %s is %s, expected %s", e.Host, e.Got, e.Want)
	}
	if e.Line == 0 {
		return fmt.Sprintf("host key of %s (%s) is not in %s", e.Host, e.Got, e.File)
	}
	return fmt.Sprintf("host key of %s changed: it presents %s, %s:%d has %s", e.Host, e.Got, e.File, e.Line, e.Want)
}

// UnknownHostError says that a host got no password, because it is not known yet and
// no user has confirmed its key.
type UnknownHostError struct {
	Host string // name that its key would be on record for
	File string // known_hosts file that it would be added to
	Type string // of the key that the host showed, such as ssh-ed25519
	Got  string // its fingerprint, SHA256:...
}

func (e *UnknownHostError) Error() string {
	return fmt.Sprintf("the host is not known yet, so it got no password; its key is %s %s", e.Type, e.Got)
}

// BecomeError says that the shell could not be started as another user.
type BecomeError struct {
	User   string // the user that should have been become
	Reason BecomeReason
	Stderr string // what the method's program printed
	Method string // "su" or "doas"; empty means sudo
	Detail string // qualifies the reason, such as one that is only presumed; may be empty
}

// BecomeReason says why sudo, su or doas failed.
type BecomeReason string

// The reasons.
const (
	PasswordNeeded BecomeReason = "a password is needed and none was given"
	PasswordWrong  BecomeReason = "the password is wrong"
	NotAllowed     BecomeReason = "the login user may not do that"
	TerminalNeeded BecomeReason = "sudo wants a terminal (requiretty)"
	BecomeFailed   BecomeReason = "sudo failed"
	ShellReplaced  BecomeReason = "the login user's shell starts another program"
)

func (e *BecomeError) Error() string {
	reason := string(e.Reason)
	switch {
	case e.Method != "" && e.Reason == TerminalNeeded:
		reason = e.Method + " wants a terminal for the password"
	case e.Method != "" && e.Reason == BecomeFailed:
		reason = e.Method + " failed"
	}
	s := fmt.Sprintf("cannot become %s: %s", e.User, reason)
	if why := strings.TrimSpace(e.Stderr); e.Reason == BecomeFailed && why != "" {
		s += ": " + why
	}
	if e.Detail != "" {
		s += " (" + e.Detail + ")"
	}
	return s
}

// ExitError is the status with which a shell ended.
type ExitError struct {
	Status int    // 128+n for signal n
	Signal string // e.g. "TERM"; empty if it exited
}

func (e *ExitError) Error() string {
	if e.Signal != "" {
		return "shell ended by signal " + e.Signal
	}
	return fmt.Sprintf("shell exited with status %d", e.Status)
}

// ErrLoginRefused matches the error of a login that waiting will not fix: a host or a
// bastion rejected the credentials, or they are unusable.
var ErrLoginRefused = errors.New("the login was refused")
