package fault

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// TaskError says that a task failed on a host. Its cause may be a
// [*ScriptError], a [*DriftError], a [*TimeoutError], a [*RebootError], a
// [*PanicError], or the error that Plan returned.
type TaskError struct {
	Host, Stage, Task string
	Err               error
}

func (e *TaskError) Error() string {
	return fmt.Sprintf("%s: %s: %s: %v", e.Host, e.Stage, e.Task, e.Err)
}

// Unwrap returns the cause.
func (e *TaskError) Unwrap() error { return e.Err }

func (e *TaskError) masked(m Masker) error {
	return &TaskError{Host: e.Host, Stage: m.Text(e.Stage), Task: m.Text(e.Task), Err: Masked(e.Err, m)}
}

func (e *TaskError) severity() severity {
	if severityOf(e.Err) == refused {
		return refused
	}
	return failed
}

// ScriptError says that a script exited with a non-zero status.
type ScriptError struct {
	What   string // "probe", "remedy", "preview" or "rank"
	Status int    // exit status
	Stdout string // of an apply script or a preview, the last 20 lines
	Stderr string // complete
}

func (e *ScriptError) Error() string {
	s := fmt.Sprintf("%s exited with status %d", scriptName(e.What), e.Status)
	if line := Reason(e.Stderr); line != "" {
		s += ": " + report.Excerpt(line)
	}
	return s
}

// hint explains dash's message for a failed write, which omits the reason.
func (e *ScriptError) hint(Audience) string {
	if strings.Contains(e.Stderr, "printf: I/O error") || strings.Contains(e.Stderr, "echo: I/O error") {
		return "the shell could not write a file, which usually means that a disk is full: check df -h and df -i on the host, free some space, and run again"
	}
	return ""
}

func (e *ScriptError) masked(m Masker) error {
	return &ScriptError{What: e.What, Status: e.Status, Stdout: m.Text(e.Stdout), Stderr: m.Text(e.Stderr)}
}

// scriptName returns what messages call a script. Programs compare the field What.
func scriptName(what string) string {
	if what == "remedy" {
		return "script"
	}
	return what
}

// LoginUserHint is the hint for an error on a host where hrun does not run as
// root. It is empty unless a script was denied permission.
func LoginUserHint(err error, a Audience) string {
	denials := []string{"Permission denied", "cannot look into ", "Operation not permitted", "are you root?", "must be root", "authentication required"}
	if e, ok := errors.AsType[*ScriptError](err); !ok || !slices.ContainsFunc(denials, func(text string) bool { return strings.Contains(e.Stderr, text) }) {
		return ""
	}
	return "hrun runs as the login user: to run as root, set ansible_become: true or " + a.Setting("use --become", "Connection.Become")
}

// Tail returns the last 20 lines.
func Tail(text string) string {
	lines := strings.SplitAfter(text, "\n")
	if lines[len(lines)-1] == "" {
		lines = lines[:len(lines)-1]
	}
	return strings.Join(lines[max(0, len(lines)-20):], "")
}

// RefusedError says that a change was not approved. None of it was applied.
type RefusedError struct{ Err error }

func (e *RefusedError) Error() string { return "refused: " + e.Err.Error() }

// Unwrap returns the cause.
func (e *RefusedError) Unwrap() error { return e.Err }

func (e *RefusedError) masked(m Masker) error { return &RefusedError{Masked(e.Err, m)} }
func (e *RefusedError) severity() severity    { return refused }

// ChangedFileError says that a local file changed after the task that uploads it
// was planned. Nothing was done on the host.
type ChangedFileError struct{ Path string }

func (e *ChangedFileError) Error() string {
	return fmt.Sprintf("%s has changed since the task was planned", e.Path)
}

// UploadError says that a file could not be stored on a host.
type UploadError struct {
	What string
	Err  error
}

func (e *UploadError) Error() string { return fmt.Sprintf("upload of %s: %v", e.What, e.Err) }

// Unwrap returns the cause.
func (e *UploadError) Unwrap() error { return e.Err }

// UnstableError says that a change could not be applied because its guard never
// saw the output that it was planned from.
type UnstableError struct{}

func (*UnstableError) Error() string { return "the probe's output keeps changing" }

func (*UnstableError) hint(Audience) string {
	return "a probe must print the same text for the same state; if this one does, check the user's process limit (ulimit -u)"
}

// FactError says that a host's answer for a fact cannot be parsed.
type FactError struct {
	Host string
	Err  error
}

func (e *FactError) Error() string { return fmt.Sprintf("%s: %v", e.Host, e.Err) }

// Unwrap returns the cause.
func (e *FactError) Unwrap() error { return e.Err }

func (e *FactError) severity() severity { return failed }
