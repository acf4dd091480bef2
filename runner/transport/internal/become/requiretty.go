package become

import (
	"context"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/runner/transport"
)

// Memory is what a connection has learned about sudo, so that the host logs only one refusal
// for the lack of a terminal. The zero value is ready to use.
type Memory struct{ requiresTerminal atomic.Bool }

// lacksTerminal reports whether sudo has refused because of requiretty, and remembers that.
func (s *attempt) lacksTerminal(at stage, said string) bool {
	if s.method != "" || s.terminal || at != asking || classify(said) != transport.TerminalNeeded {
		return false
	}
	s.memory.requiresTerminal.Store(true)
	return true
}

// lingering is how long the outputs of a command that has ended before its shell was ready are
// still read. A program of the login's start-up files may hold them open.
const lingering = 2 * time.Second

// tentative is a shell that takes input before sudo has answered, which saves a round trip. If sudo
// then asks for a terminal, a second attempt gets the same input. The first has read none of it.
type tentative struct {
	first   *transport.Shell
	final   *transport.Shell // valid once settled is closed
	settled chan struct{}
	open    context.Context // ends with Close

	mu    sync.Mutex // held while the input is written
	sent  []byte
	ended bool // the input
}

// tentatively wraps the first attempt of a sudo that must not prompt.
func (s *attempt) tentatively(inner *transport.Shell, start Start) *transport.Shell {
	open, closed := context.WithCancel(context.Background())
	talk := s.converse(inner)
	stdout, stderr := talk.stdout, talk.stderr
	t := &tentative{settled: make(chan struct{}), open: open}
	t.first = &transport.Shell{
		Stdin: &input{WriteCloser: inner.Stdin, first: s.question()}, Stdout: stdout, Wait: inner.Wait,
		Close: talk.close,
	}
	go t.limitLingering()
	go func() {
		for !talk.over() {
			talk.await(context.Background())
		}
		if at := stdout.stage(); !s.lacksTerminal(at, talk.said) || !t.repeat(*s, start) {
			final := *t.first
			final.Stderr = io.MultiReader(strings.NewReader(talk.said), stderr)
			final.Wait = func() error { return s.refusal(inner.Wait(), at, talk.said) }
			t.settle(&final)
		}
	}()
	return &transport.Shell{
		Stdin:  t,
		Stdout: readerFunc(func(p []byte) (int, error) { return t.shell().Stdout.Read(p) }),
		Stderr: readerFunc(func(p []byte) (int, error) { return t.shell().Stderr.Read(p) }),
		Wait:   t.wait,
		Close: func() error {
			closed()
			return t.current().Close()
		},
	}
}

func (t *tentative) limitLingering() {
	_ = t.first.Wait()
	select {
	case <-t.settled:
	case <-time.After(lingering):
		_ = t.first.Close()
	}
}

// repeat makes the attempt again on a terminal, and reports whether that has started.
func (t *tentative) repeat(s attempt, start Start) bool {
	_ = t.first.Close() // this ends a write that is in progress
	t.mu.Lock()
	defer t.mu.Unlock()
	s.terminal = true
	inner, err := start(t.open, s.words())
	if err != nil {
		return false
	}
	second := s.unattended(inner)
	t.settle(second)
	if t.open.Err() != nil {
		_ = second.Close()
	}
	_, _ = second.Stdin.Write(t.sent) // the end of the output tells of a failure
	t.sent = nil
	if t.ended {
		_ = second.Stdin.Close()
	}
	return true
}

func (t *tentative) settle(final *transport.Shell) {
	t.final = final
	close(t.settled)
}

// shell waits for the attempt that counts.
func (t *tentative) shell() *transport.Shell {
	<-t.settled
	return t.final
}

// current returns the latest attempt.
func (t *tentative) current() *transport.Shell {
	select {
	case <-t.settled:
		return t.final
	default:
		return t.first
	}
}

func (t *tentative) wait() error {
	select {
	case <-t.settled:
	case <-t.open.Done():
	}
	return t.current().Wait()
}

func (t *tentative) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if shell := t.current(); shell != t.first || t.ended {
		t.sent = nil
		return shell.Stdin.Write(p)
	}
	t.sent = append(t.sent, p...)
	_, _ = t.first.Stdin.Write(p) // it fails if sudo has refused
	return len(p), nil
}

// Close ends the input.
func (t *tentative) Close() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended = true
	if shell := t.current(); shell != t.first {
		return shell.Stdin.Close()
	}
	_ = t.first.Stdin.Close() // it fails if sudo has refused
	return nil
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }
