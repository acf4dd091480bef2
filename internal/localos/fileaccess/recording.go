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

// Open is an attempt to open a file or a directory, or to start a program.
type Open struct {
	Stack   []xtrace.StackFrame // the innermost call first
	Mark    int                 // the latest before it
	Program bool
}

// Recording is a trace in progress.
type Recording struct {
	pipe  *io.PipeWriter
	done  chan struct{}
	opens []Open
	err   error
}

// Record starts a trace, and [Recording.Stop] must follow. It returns nil if another trace goes on for too long.
func (o *Observer) Record() *Recording {
	from, to := io.Pipe()
	o.start(to)
	if o.blocked {
		return nil
	}
	r := &Recording{pipe: to, done: make(chan struct{})}
	go func() {
		defer close(r.done)
		r.opens, r.err = opensIn(from)
		_, _ = io.Copy(io.Discard, from) // the runtime waits for its writer
	}()
	return r
}

// Mark records the opens of the calling goroutine from now on, and of those that it starts.
func (r *Recording) Mark(mark int) {
	trace.Log(context.Background(), markCategory, strconv.Itoa(mark))
}

// Stop returns the opens in their order. It fails if the trace is in the format of a later release of Go.
func (r *Recording) Stop() ([]Open, error) {
	trace.Stop()
	_ = r.pipe.Close() // never fails
	<-r.done
	return r.opens, r.err
}

func opensIn(recorded io.Reader) (opens []Open, err error) {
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
			opens = appendOpen(opens, slices.Collect(e.Stack().Frames()), mark)
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("cannot read the execution trace: %w", err)
	}
	return opens, nil
}

// goes reports whether an event takes a goroutine from one state to another.
func goes(e xtrace.Event, from, to xtrace.GoState) bool {
	if e.Kind() != xtrace.EventStateTransition || e.StateTransition().Resource.Kind != xtrace.ResourceGoroutine {
		return false
	}
	before, after := e.StateTransition().Goroutine()
	return before == from && after == to
}

// appendOpen ignores any other system call.
func appendOpen(opens []Open, stack []xtrace.StackFrame, mark int) []Open {
	for _, frame := range stack {
		switch frame.Func {
		case "syscall.Open", "syscall.Openat", "internal/syscall/unix.Openat":
			return append(opens, Open{Stack: stack, Mark: mark})
		case "syscall.forkExec":
			return append(opens, Open{Stack: stack, Mark: mark, Program: true})
		}
	}
	return opens
}
