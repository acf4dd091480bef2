package lockout

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Outcome is what is known of a host that has not been disarmed.
type Outcome int

// The outcomes.
const (
	Unknown Outcome = iota // it has not answered
	Cut                    // likewise, and its watcher needs the open login
	Undoing
	Nothing // it has tried, and all changes stay
	Partial // it has undone what it could
	Undone
)

// restoredPrefix starts each line of an undo's output that names something which it has reversed.
const restoredPrefix = "restored "

// isDone reports whether a line of that output says what the undo has done, and not what it has left.
func isDone(line string) bool {
	return isRestored(line) || line == restartedSSHD || strings.HasPrefix(line, "pending: ")
}

func isRestored(line string) bool { return strings.HasPrefix(line, restoredPrefix) }

func linesOf(output string) []string {
	return strings.FieldsFunc(output, func(r rune) bool { return r == '\n' })
}

// outcomeOf judges an undo that has ended.
func outcomeOf(output string, failed bool) Outcome {
	lines := linesOf(output)
	switch {
	case !failed && !slices.ContainsFunc(lines, func(line string) bool { return !isDone(line) }):
		return Undone
	case len(lines) == 0 || slices.ContainsFunc(lines, isRestored): // a full disk takes no output
		return Partial
	}
	return Nothing
}

// summarize returns each line once. What stays comes last, since a report shows the end of a long output.
func summarize(output string) string {
	var done, left []string
	seen := map[string]bool{}
	for _, line := range linesOf(output) {
		switch {
		case seen[line]:
		case isDone(line):
			done = append(done, line)
		default:
			left = append(left, line)
		}
		seen[line] = true
	}
	return strings.Join(slices.Concat(done, left), "\n")
}

// Error says that a host does not keep the changes of a run, or that hrun cannot tell.
type Error struct {
	Scope   Scope
	Outcome Outcome
	Cause   error // why a new login has failed; nil if the lease has expired before one was tried
	After   error // why one fails even after the undo; may be nil
	Within  time.Duration
	Run     string

	Rejected bool // the Cause is that sshd does not work with the changed files
}

func (e *Error) Error() string {
	if e.Cause == nil {
		return fmt.Sprintf("hrun was out of contact for %s, %s", e.Within, e.consequence())
	}
	if e.Rejected {
		return fmt.Sprintf("sshd does not work with the changed files, %s (%v)", e.consequence(), e.Cause)
	}
	return fmt.Sprintf("a new login failed, %s (the first error: %v)", e.consequence(), e.Cause)
}

func (e *Error) consequence() string {
	verb, doing, did := "undo", "undoing", "undone"
	if e.Scope != WholeRun {
		verb, doing, did = "take back", "taking back", "taken back"
	}
	done := fmt.Sprintf("so the host has %s the %s", did, e.Scope)
	switch e.Outcome {
	case Unknown:
		return fmt.Sprintf("and the host has not confirmed that it keeps the changes; it is set to %s the %s %s after the last contact", verb, e.Scope, e.Within)
	case Cut:
		return fmt.Sprintf("and the open connection has broken, so the host may not %s the %s", verb, e.Scope)
	case Undoing:
		return fmt.Sprintf("so the host is %s the %s; it has not reported the end", doing, e.Scope)
	case Nothing:
		done = fmt.Sprintf("but the host could %s no part of the %s", verb, e.Scope)
	case Partial:
		done = fmt.Sprintf("so the host has %s a part of the %s", did, e.Scope)
	}
	if e.After != nil {
		return fmt.Sprintf("%s; a new login still fails: %v", done, e.After)
	}
	return done + "; a new login works again"
}

// Hint implements [tasks.Hinter].
func (e *Error) Hint() string {
	if e.Outcome < Nothing || e.After != nil {
		return "if you cannot log in, use the host's console; the state and the output of the undo are in /var/lib/hrun/lockout/" + e.Run + "-*, or below the account's own state directory"
	}
	if e.Rejected {
		return "these changes would keep sshd from starting: put the configuration that you want in your code, and apply that instead"
	}
	if e.Scope != WholeRun {
		return fmt.Sprintf("the %s removes what this login needs: connect in a way that it leaves working, or add --no-login-test if you have another way in", e.Scope)
	}
	return "correct what keeps hrun out, and run again; if the run changes the port or the user on purpose, let a later task connect in the new way"
}
