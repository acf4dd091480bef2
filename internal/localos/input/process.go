package input

import (
	"context"
	"os/exec"
)

// MayRun returns an error if the context's [Watch] forbids the program.
func MayRun(ctx context.Context, args ...string) error {
	if allowed := WatchOf(ctx).Program; allowed != nil {
		return allowed(args)
	}
	return nil
}

// Process is a running program whose streams the caller handles.
type Process struct {
	started *processes
	ended   chan error
	err     error // valid once ended is closed
}

// Start starts a program that may prompt on the terminal.
func Start(cmd *exec.Cmd) (*Process, error) {
	started, err := start(cmd)
	if err != nil {
		return nil, err
	}
	p := &Process{started: started, ended: make(chan error)}
	go func() { p.err = cmd.Wait(); close(p.ended) }()
	return p, nil
}

// Wait returns the program's error. If the context ends first, Wait kills the program and
// its descendants, and returns the context's cause.
func (p *Process) Wait(ctx context.Context) error {
	select {
	case <-p.ended:
		return p.err
	case <-ctx.Done():
		stop(p.started, p.ended)
		return context.Cause(ctx)
	}
}
