package input

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"time"
)

// Program is a command to run on the control node.
type Program struct {
	Args  []string      // the program and its arguments
	Dir   string        // working directory; empty means the current one
	Env   []string      // added to the environment
	Limit int           // maximum bytes per output stream
	Time  time.Duration // timeout; 0 means none

	TimeHint string            // ends the error after a timeout; may be empty
	Stdin    []byte            // nil means none
	Stderr   func(text string) // gets what the program has printed there, unless the error has that; may be nil

	// Confidential says that its stdout is a secret, which is kept out of what is shown of its stderr.
	Confidential bool
	Live         io.Writer // gets the stderr of such a program while it runs; may be nil
}

// Patience is the timeout for programs that print a secret or an inventory.
const Patience = time.Minute

// grace is how long a program has to exit after a signal.
const grace = time.Second

// Output runs the program and returns its stdout. The program may
// prompt on the terminal. If the context ends, Output kills it and its descendants and
// returns the context's cause. If it fails, the error includes its stderr.
func (p Program) Output(ctx context.Context) ([]byte, error) {
	if err := MayRun(ctx, p.Args...); err != nil {
		return nil, err
	}
	run, end := context.WithCancelCause(ctx)
	defer end(nil)
	if p.Time > 0 {
		timer := time.AfterFunc(p.Time, func() { end(fmt.Errorf("timed out after %s%s", p.Time, p.TimeHint)) })
		defer timer.Stop()
	}
	tooLong := func() { end(&TooLongError{"its output", p.Limit}) }
	printed, complaint := &output{limit: p.Limit, over: tooLong}, &output{limit: p.Limit, over: tooLong}
	cmd := exec.Command(p.Args[0], p.Args[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.Dir, printed, complaint
	if p.Live != nil {
		live := &messages{to: p.Live, secret: printed.String}
		defer live.release(true)
		cmd.Stderr = io.MultiWriter(complaint, live)
	}
	cmd.Env = append(cmd.Environ(), p.Env...)
	if p.Stdin != nil {
		cmd.Stdin = bytes.NewReader(p.Stdin)
	}
	if run.Err() != nil {
		return nil, context.Cause(run)
	}
	started, err := start(cmd)
	if err != nil {
		return nil, err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait(); close(ended) }()
	select {
	case err := <-ended:
		if run.Err() != nil { // it exited after exceeding the output limit
			return nil, context.Cause(run)
		}
		if err != nil {
			return nil, failed(ctx, cmd, err, p.shown(complaint, printed))
		}
		p.passOn(p.shown(complaint, printed))
		return printed.Bytes(), nil
	case <-run.Done():
		stop(started, ended)
		if !errors.As(context.Cause(run), new(*TooLongError)) {
			p.passOn(p.shown(complaint, printed))
		}
		return nil, context.Cause(run)
	}
}

func (p Program) passOn(stderr string) {
	if text := strings.TrimSpace(stderr); text != "" && p.Stderr != nil {
		p.Stderr(text)
	}
}

// stop kills the program and its descendants. It does not wait for detached processes
// that keep the output open.
func stop(started *processes, ended <-chan error) {
	started.terminate()
	select {
	case <-ended:
	case <-time.After(grace):
	}
	started.kill()
	select {
	case <-ended:
	case <-time.After(grace):
	}
}

// failed returns the error for a failed program.
func failed(ctx context.Context, cmd *exec.Cmd, err error, said string) error {
	if interrupted(cmd) {
		// The terminal has sent the signal to both: the context is about to end.
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(grace):
		}
	}
	said = strings.TrimSpace(said)
	if said != "" {
		err = fmt.Errorf("%w\n%s", err, said)
	}
	return err
}

// output keeps up to limit bytes, and calls over when there are more.
type output struct {
	limit int
	over  func()

	mu   sync.Mutex // orphaned processes may still write
	text bytes.Buffer
}

var errOver = errors.New("output limit exceeded")

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.text.Len()+len(p) > o.limit {
		o.over()
		return 0, errOver
	}
	return o.text.Write(p)
}

func (o *output) Bytes() []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Bytes()
}

func (o *output) String() string { return string(o.Bytes()) }
