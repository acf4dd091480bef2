package wire

import "strings"

// Hint suggests a fix.
func (e *NoLockError) Hint() string {
	if strings.Contains(e.Stderr, "must run Linux") {
		return "if the host does run Linux, mount /proc or install flock"
	}
	if e.Missing == "" {
		return "check the state directory on the host, or choose another one with hrun_state"
	}
	return "install coreutils, which has " + e.Missing
}

// Hint suggests a fix; it may be empty.
func (e *EndedError) Hint() string {
	if e.Unstarted() {
		return "try ssh with a command, such as true: the login user may have no shell (nologin, SFTP only), or start-up files that end it"
	}
	return ""
}

// Hint suggests a fix.
func (e *DisorderError) Hint() string {
	return "check the host: something there alters the shell's output, so its results cannot be trusted"
}
