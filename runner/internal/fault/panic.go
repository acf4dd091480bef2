package fault

import (
	"fmt"
	"runtime"
	"strings"
)

// PanicError says that code which the runner called has panicked: a task, or the
// transport, reporter or function of the program that started the run.
type PanicError struct {
	Value string // what it was called with, as text
	Stack string // functions with file and line, innermost first, without any argument
}

func (e *PanicError) Error() string { return "panic: " + e.Value }

func (e *PanicError) hint(Audience) string {
	return "this is a bug in the program, not a problem on the host"
}

func (e *PanicError) masked(m Masker) error {
	return &PanicError{Value: m.Text(e.Value), Stack: m.Text(e.Stack)}
}

// NewPanicError returns the error for what recover has returned. It is called
// in the deferred function. Its Value is not masked.
func NewPanicError(recovered any) *PanicError {
	return &PanicError{Value: fmt.Sprint(recovered), Stack: stack()}
}

// Recover, if deferred, turns a panic into a [*PanicError] in *err. The engine calls
// the program's code in goroutines of its own, where the program cannot recover.
func Recover(err *error) {
	if recovered := recover(); recovered != nil {
		*err = NewPanicError(recovered)
	}
}

// Protect calls f, and turns a panic into a [*PanicError].
func Protect(f func() error) (err error) {
	defer Recover(&err)
	return f()
}

// stack returns the calls that led to a panic. debug.Stack would show their
// arguments, and the text of the panic as it is.
func stack() string {
	counters := make([]uintptr, 64)
	frames := runtime.CallersFrames(counters[:runtime.Callers(0, counters)])
	var b strings.Builder
	panicked := false
	for {
		frame, more := frames.Next()
		if panicked && !strings.HasPrefix(frame.Function, "runtime.") && !strings.HasSuffix(frame.Function, "/recipes.catchMust") { // that only passes it on
			fmt.Fprintf(&b, "%s\n\t%s:%d\n", frame.Function, frame.File, frame.Line)
		}
		panicked = panicked || frame.Function == "runtime.gopanic"
		if !more {
			return b.String()
		}
	}
}
