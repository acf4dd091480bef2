package runner

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/errlist"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Result is the outcome of a run. Secrets in it are masked.
type Result struct {
	Check    bool // the counts are those of a check
	Elapsed  time.Duration
	Hosts    map[string]HostResult // by inventory name
	Warnings []string

	// Incomplete says that an error that belongs to no host, such as a deadline, has ended the run early.
	// It may be false if Hosts is empty.
	Incomplete bool
}

// HostResult is the outcome of a run on one host.
type HostResult struct {
	report.Counts

	// Err is a [*RunError] with this host's failures. It is nil for an unreachable host
	// that the recipe can do without, and for one that was only interrupted.
	Err error
}

// ExecResult is what a command did on Host: its exit Status, Stdout, Stderr and how long
// it Took. Err is a [*HostError] or a [*TimeoutError] if it did not run to its end.
type ExecResult = engine.ExecResult

func newResult(s report.Summary, warnings []string, err error) Result {
	failures := map[string][]error{}
	for _, e := range splitError(err) {
		host := failedHost(e)
		failures[host] = append(failures[host], e)
	}
	r := Result{Check: s.Check, Elapsed: s.Elapsed, Hosts: map[string]HostResult{}, Warnings: warnings}
	r.Incomplete = len(failures[""]) > 0
	for name, counts := range s.Hosts {
		r.Hosts[name] = HostResult{Counts: counts, Err: newRunError(failures[name]...)}
	}
	return r
}

// Changed returns the sorted names of the hosts that were changed.
func (r Result) Changed() []string {
	return r.names(func(h HostResult) bool { return h.Changed > 0 })
}

// Pending returns the sorted names of the hosts on which a check found work.
func (r Result) Pending() []string {
	return r.names(func(h HostResult) bool { return h.Planned+h.Waiting > 0 })
}

// Drift tells whether a check has found the hosts in sync, has planned a change, or could not
// tell. It is "" for any other run.
func (r Result) Drift() report.Drift {
	s := report.Summary{Check: r.Check, Failed: r.Incomplete, Hosts: map[string]report.Counts{}}
	for name, h := range r.Hosts {
		s.Hosts[name], s.Failed = h.Counts, s.Failed || h.Err != nil
	}
	return s.Drift()
}

// Failed returns the sorted names of the hosts that have an error.
func (r Result) Failed() []string {
	return r.names(func(h HostResult) bool { return h.Err != nil })
}

func (r Result) names(match func(HostResult) bool) []string {
	var names []string
	for name, h := range r.Hosts {
		if match(h) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// RunError lists what went wrong in a run. Its text is one line, and [errors.Is] and
// [errors.As] look at every element. The errors of hosts are [*TaskError], [*HostError],
// [*LockedError], [*StoppedError], [*NotCreatedError] and [*FactError].
type RunError struct{ Errors []error }

// newRunError returns nil if all errors are. It drops repeated ones, as those of a
// password that hosts share.
func newRunError(errs ...error) error {
	seen := map[string]bool{}
	all := slices.DeleteFunc(splitError(errors.Join(errs...)), func(err error) bool {
		repeated := seen[err.Error()]
		seen[err.Error()] = true
		return repeated
	})
	if len(all) == 0 {
		return nil
	}
	return &RunError{Errors: all}
}

func (e *RunError) Error() string {
	texts := make([]string, len(e.Errors))
	for i, err := range e.Errors {
		texts[i] = oneLine(err.Error())
	}
	return strings.Join(texts, "; ")
}

var (
	lineBreaks = lazyregexp.New(`\s*[\r\n]\s*`)
	beforeItem = lazyregexp.New(`([^\s.,:;!?(\[{])\s*\n[ \t]+`)
)

// oneLine joins the lines of a text. An indented one is an item of a list, so it follows a semicolon.
func oneLine(text string) string {
	text = beforeItem().ReplaceAllString(strings.TrimSpace(text), "$1; ")
	return lineBreaks().ReplaceAllString(text, " ")
}

// Unwrap returns the elements.
func (e *RunError) Unwrap() []error { return e.Errors }

// MarshalText returns the text, so that the error survives encoding/json.
func (e *RunError) MarshalText() ([]byte, error) { return []byte(e.Error()), nil }

// splitError returns the single errors in a list of errors, however it is nested.
func splitError(err error) []error {
	var parts []error
	switch e := err.(type) {
	case nil:
		return nil
	case *fault.CanceledError:
	case *RunError:
		parts = e.Errors
	case interface{ Unwrap() []error }:
		parts = errlist.Elements(err)
	default:
		parts = errlist.Elements(err)
		if parts == nil && failedHost(err) == "" {
			parts = errlist.Prefixed(err)
		}
	}
	if parts == nil {
		return []error{err}
	}
	var all []error
	for _, part := range parts {
		all = append(all, splitError(part)...)
	}
	return all
}

// failedHost returns the host that a single error belongs to, or "". The outermost name
// counts: a delegated task fails with the error of another host.
func failedHost(err error) string {
	for ; err != nil; err = errors.Unwrap(err) {
		switch e := err.(type) {
		case *fault.CanceledError:
			return ""
		case *TaskError:
			return e.Host
		case *HostError:
			return e.Host
		case *LockedError:
			return e.Host
		case *StoppedError:
			return e.Host
		case *NotCreatedError:
			return e.Host
		case *FactError:
			return e.Host
		}
	}
	return ""
}
