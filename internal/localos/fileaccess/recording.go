package fileaccess

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/trace"
	"slices"
	"strconv"

	xtrace "golang.org/x/exp/trace"
)

// markCategory is that of the log events of [Recording.Mark].
const markCategory = "hrun"

// Call is a system call through which a program may get outside data. Reads and writes of an open file are left out.
type Call struct {
	Action Action
	Stack  []xtrace.StackFrame // the innermost call first
	Mark   int                 // the latest before it
}

// Action is what a [Call] does.
type Action int

const (
	Other  Action = iota // such as a test for a file, or a connection
	Opens                // a file or a directory, or tries to
	Starts               // a program
)

// Kind classifies the call by the functions on its stack.
func (c Call) Kind() Kind { return kindBy(c.Within) }

// Writes reports whether the call only serves to make, empty or remove a file or a directory.
func (c Call) Writes() bool {
	return c.Within("os.Chmod", "os.Create", "os.CreateTemp", "os.Mkdir", "os.MkdirAll", "os.Remove", "os.RemoveAll", "os.Truncate", "os.WriteFile")
}

// Creates reports whether the call is known to open a file in order to replace its content.
func (c Call) Creates() bool {
	return c.Action == Opens && c.Within("os.Create", "os.CreateTemp", "os.WriteFile", "os.(*Root).Create", "os.(*Root).WriteFile")
}

// MayWrite reports whether the call starts a program, or opens a file with flags of the caller's choice.
func (c Call) MayWrite() bool {
	hasFlags := c.Within("os.OpenFile", "os.(*Root).OpenFile") && !c.Within("os.(*Root).Open")
	return c.Action == Starts || hasFlags && !c.OnlyReads()
}

// OnlyReads reports whether the call is known to leave all files as they are.
func (c Call) OnlyReads() bool {
	return !c.Writes() && c.Action != Starts && c.Within("os.Lstat", "os.Open", "os.ReadDir", "os.ReadFile", "os.Readlink", "os.Stat",
		"os.(*File).ReadDir", "os.(*File).Readdir", "os.(*File).Readdirnames", "os.(*File).Seek", "os.(*File).Stat",
		"github.com/hrun-dev/hrun/tasks/file.Local")
}

// Within reports whether its stack has one of some functions.
func (c Call) Within(functions ...string) bool {
	return slices.ContainsFunc(c.Stack, func(f xtrace.StackFrame) bool { return slices.Contains(functions, f.Func) })
}

// Recording is a trace in progress.
type Recording struct {
	pipe  *io.PipeWriter
	done  chan struct{}
	calls []Call
	err   error
}

// Record starts a trace, and [Recording.Stop] must follow. It returns nil if it cannot; see [Observer.Observe].
func (o *Observer) Record() *Recording {
	from, to := io.Pipe()
	o.start(to)
	if o.blocked {
		return nil
	}
	r := &Recording{pipe: to, done: make(chan struct{})}
	go func() {
		defer close(r.done)
		r.calls, r.err = callsIn(from)
		_, _ = io.Copy(io.Discard, from) // the runtime waits for its writer
	}()
	return r
}

// Mark records the calls of the calling goroutine from now on, and of those that it starts.
func (r *Recording) Mark(mark int) {
	trace.Log(context.Background(), markCategory, strconv.Itoa(mark))
}

// Stop returns the calls in their order. It fails if the trace is in the format of a later release of Go.
func (r *Recording) Stop() ([]Call, error) {
	trace.Stop()
	_ = r.pipe.Close() // never fails
	<-r.done
	return r.calls, r.err
}

func callsIn(recorded io.Reader) (calls []Call, err error) {
	defer func() {
		if problem := recover(); problem != nil { // the parser panics at events that it does not expect
			err = fmt.Errorf("cannot read the execution trace: %v", problem)
		}
	}()
	events, err := xtrace.NewReader(recorded)
	followed, mark := map[xtrace.GoID]bool{}, 0
	for err == nil {
		var e xtrace.Event
		e, err = events.ReadEvent()
		switch {
		case err != nil:
		case e.Kind() == xtrace.EventLog && e.Log().Category == markCategory:
			followed[e.Goroutine()] = true
			mark, err = strconv.Atoi(e.Log().Message)
		case !followed[e.Goroutine()]:
		case goes(e, xtrace.GoNotExist, xtrace.GoRunnable):
			followed[e.StateTransition().Resource.Goroutine()] = true
		case goes(e, xtrace.GoRunning, xtrace.GoSyscall):
			calls = appendCall(calls, Call{Stack: slices.Collect(e.Stack().Frames()), Mark: mark})
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("cannot read the execution trace: %w", err)
	}
	return calls, nil
}

// goes reports whether an event takes a goroutine from one state to another.
func goes(e xtrace.Event, from, to xtrace.GoState) bool {
	if e.Kind() != xtrace.EventStateTransition || e.StateTransition().Resource.Kind != xtrace.ResourceGoroutine {
		return false
	}
	before, after := e.StateTransition().Goroutine()
	return before == from && after == to
}

// appendCall sets the action of a call and appends it, unless it is one that [Call] leaves out.
func appendCall(calls []Call, c Call) []Call {
	switch {
	case c.Within("syscall.Open", "syscall.Openat", "internal/syscall/unix.Openat"):
		c.Action = Opens
	case c.Within("syscall.forkExec"):
		c.Action = Starts
	case c.Within("os.ReadFile", "os.newFile", "os.(*File).Read", "os.(*File).Write", "os.(*File).Close", "os.Getwd", "crypto/internal/sysrand.Read"):
		return calls
	}
	return append(calls, c)
}
