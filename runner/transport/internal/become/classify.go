package become

import (
	"strings"

	"github.com/hrun-dev/hrun/runner/transport"
)

// failedAfterAuthentication reports whether the output has a message that only follows a right password.
func (s *attempt) failedAfterAuthentication(output string) bool {
	const noLogin = "This account is currently not available"
	return s.method == "" && classify(output) == transport.NotAllowed || strings.Contains(output, noLogin)
}

// classify tells from sudo's messages why it refused. They are those of the C
// locale, from sudo's sources (src/sudo.c, plugins/sudoers/auth/sudo_auth.c,
// plugins/sudoers/check.c, plugins/sudoers/logging.c) of 1.8 and 1.9, and of
// sudo-rs (src/common/error.rs), followed by those of su and doas. The order
// matters: sudo may mention a password in the message about a terminal.
func classify(stderr string) transport.BecomeReason {
	reasons := []struct {
		reason transport.BecomeReason
		says   []string
	}{
		{transport.TerminalNeeded, []string{"you must have a tty to run sudo", "must be run from a terminal", "a tty is required"}},
		{transport.PasswordWrong, []string{
			"Sorry, try again.", "incorrect password attempt", "incorrect authentication attempt",
			"su: Authentication failure", "su: incorrect password", "doas: Authentication failed", "doas: Authorization failed",
		}},
		{transport.NotAllowed, []string{
			"is not in the sudoers file", "is not allowed to execute", "is not allowed to run sudo",
			"may not run ", "is not allowed to preserve", "I'm afraid I can't do that",
			"su: Permission denied", "doas: Operation not permitted",
		}},
		{transport.PasswordNeeded, []string{
			"a password is required", "a terminal is required to read the password", "no password was provided",
			"no askpass program specified", "no tty present",
			"interactive authentication is required", "terminal is required to authenticate",
			"doas: Authentication required", "doas: Authorization required",
		}},
	}
	for _, r := range reasons {
		for _, s := range r.says {
			if strings.Contains(stderr, s) {
				return r.reason
			}
		}
	}
	return transport.BecomeFailed
}
