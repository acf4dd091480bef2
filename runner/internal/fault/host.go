package fault

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/runner/transport"
)

// HostError says that a host was unreachable or lost. The cause is often a
// [*transport.UnreachableError] or a [*transport.BecomeError].
type HostError struct {
	Host string
	Lost bool   // the connection broke during the run; otherwise it was never established
	Task string // the task that was being applied, and is reported as failed; may be empty
	Err  error
}

func (e *HostError) Error() string {
	if e.Task != "" {
		return fmt.Sprintf("%s: %s: %v", e.Host, e.Task, e.Err)
	}
	return fmt.Sprintf("%s: %v", e.Host, e.Err)
}

// Unwrap returns the cause.
func (e *HostError) Unwrap() error { return e.Err }

func (e *HostError) masked(m Masker) error {
	return &HostError{Host: e.Host, Lost: e.Lost, Task: m.Text(e.Task), Err: Masked(e.Err, m)}
}

func (e *HostError) severity() severity {
	if e.Task != "" {
		return failed
	}
	return max(unreachable, severityOf(e.Err))
}

// WithoutHost returns the cause of a [*HostError], for messages that already name
// the host. It returns other errors unchanged.
func WithoutHost(err error) error {
	if e, ok := errors.AsType[*HostError](err); ok {
		return e.Err
	}
	return err
}

func becomeHint(e *transport.BecomeError, a Audience) string {
	given := a.Setting("-K, --become-password-file", "Connection.Become.Password") + " or ansible_become_password"
	password, without := "the sudo password", ", or allow the user NOPASSWD in sudoers"
	allow, terminal := "add the login user to sudoers on the host", "install script(1) from util-linux on the host, or remove requiretty from its sudoers"
	switch e.Method {
	case "su":
		password, without = "the password of "+e.User, ""
		allow, terminal = "see /etc/pam.d/su on the host, which may admit only the group wheel", "install the su of util-linux on the host, or use sudo or doas"
	case "doas":
		password, without = "the login user's password", ", or add nopass to its rule in doas.conf"
		allow, terminal = "permit the login user in doas.conf on the host", "install script(1) from util-linux on the host"+without
	}
	switch e.Reason {
	case transport.PasswordNeeded:
		return "give " + password + " with " + given + without
	case transport.PasswordWrong:
		return "check " + password + " given with " + given
	case transport.NotAllowed:
		return allow
	case transport.ShellReplaced:
		return "the command for " + cmp.Or(e.Method, "sudo") + " was not run: look for exec in the login user's start-up files, which should only be used in interactive shells, and for command= in its authorized_keys or ForceCommand in sshd_config"
	case transport.TerminalNeeded:
		return terminal
	}
	return ""
}

// LockedError says that another run holds a host's lock.
type LockedError struct {
	Host   string
	Holder string // as that run describes itself

	// Lost says that this run had the lock, and that the other one took it after
	// the connection broke.
	Lost bool

	groups string // the holder's process groups, as arguments of kill
}

// Locked returns the error for a lock that shells in these process groups hold.
func Locked(host, holder string, groups []int) *LockedError {
	e := &LockedError{Host: host, Holder: holder}
	for _, group := range groups {
		e.groups += fmt.Sprintf(" -%d", group)
	}
	return e
}

func (e *LockedError) Error() string {
	if e.Lost {
		return fmt.Sprintf("%s: the connection broke, and another run has taken the lock since: %s", e.Host, e.Holder)
	}
	return fmt.Sprintf("%s: another run holds the lock: %s", e.Host, e.Holder)
}

func (e *LockedError) hint(a Audience) string {
	hint := "wait for that run to end, or " + a.Setting("use --lock-wait", "set Options.LockWait")
	if e.groups != "" {
		hint += "; if it is dead, stop its processes on the host: kill --" + e.groups
	}
	return hint
}

func (e *LockedError) masked(m Masker) error {
	return &LockedError{Host: e.Host, Holder: m.Text(e.Holder), Lost: e.Lost, groups: e.groups}
}

func (e *LockedError) severity() severity { return failed }

// StoppedError says that a host's remaining work was skipped, because too many
// other hosts failed (see recipes.Stage.MaxFail) or because another run holds the
// lock of one of them. Its pending handlers stay pending.
type StoppedError struct {
	Host, Stage string
	Locked      string // the host whose lock another run holds, if that is the reason
}

func (e *StoppedError) Error() string {
	if e.Locked != "" {
		return fmt.Sprintf("%s: %s: skipped because another run holds the lock of %s", e.Host, e.Stage, e.Locked)
	}
	return fmt.Sprintf("%s: %s: skipped because another host failed", e.Host, e.Stage)
}

func (e *StoppedError) hint(Audience) string {
	if e.Locked != "" {
		return "run again once that run has ended, or leave that host out"
	}
	return "fix the failed host and run again; pending handlers on this host will run then"
}

func (e *StoppedError) masked(m Masker) error {
	return &StoppedError{Host: e.Host, Stage: m.Text(e.Stage), Locked: e.Locked}
}

func (e *StoppedError) severity() severity { return blocked }

// NotCreatedError says that a host does not exist, because the stage that creates it
// (see recipes.Stage.Creates) was only checked, or failed.
type NotCreatedError struct {
	Host, Stage string

	// Failed says that the stage failed, and the host's tasks were skipped.
	// Otherwise this is check mode, and they are waiting.
	Failed bool
}

func (e *NotCreatedError) Error() string {
	if e.Failed {
		return e.Host + ": not created, because stage " + e.Stage + " failed"
	}
	return e.Host + " does not exist yet: stage " + e.Stage + " will create it"
}

func (e *NotCreatedError) hint(Audience) string {
	if e.Failed {
		return "fix the host that should have created it, and run again"
	}
	return ""
}

func (e *NotCreatedError) masked(m Masker) error {
	return &NotCreatedError{Host: e.Host, Stage: m.Text(e.Stage), Failed: e.Failed}
}

func (e *NotCreatedError) severity() severity { return blocked }
