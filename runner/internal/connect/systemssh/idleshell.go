package systemssh

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/runner/transport"
)

// grace is how long ssh has to end by itself, and to finish its messages.
const grace = time.Second

// idleShell is the shell that keeps a login open.
type idleShell struct {
	*transport.Shell
	ended chan struct{}
	exit  error // valid once it has ended

	pings   atomic.Int64
	pending sync.Map // channels, by the line that closes them

	keyChanged atomic.Bool // ssh has warned of that

	mu   sync.Mutex
	said []byte // the end of its standard error
}

func newIdleShell(shell *transport.Shell) *idleShell {
	s := &idleShell{Shell: shell, ended: make(chan struct{})}
	go s.readReplies()
	silent := make(chan struct{})
	go func() {
		defer close(silent)
		_, _ = io.Copy(s, s.Stderr)
	}()
	go func() {
		defer close(s.ended)
		s.exit = s.Wait()
		select {
		case <-silent:
		case <-time.After(grace): // a proxy may keep the output open
		}
	}()
	return s
}

func (s *idleShell) readReplies() {
	lines := bufio.NewReader(s.Stdout)
	for {
		line, _, err := lines.ReadLine()
		if err != nil {
			return
		}
		if replied, ok := s.pending.LoadAndDelete(string(line)); ok {
			close(replied.(chan struct{}))
		}
	}
}

// Write receives the messages of ssh.
func (s *idleShell) Write(p []byte) (int, error) {
	const kept = 8 << 10
	s.mu.Lock()
	defer s.mu.Unlock()
	s.said = append(s.said, p...)
	if strings.Contains(string(s.said), "REMOTE HOST IDENTIFICATION HAS CHANGED") {
		s.keyChanged.Store(true)
	}
	s.said = s.said[max(0, len(s.said)-kept):]
	return len(p), nil
}

func (s *idleShell) messages() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.TrimSpace(strings.ReplaceAll(string(s.said), "\r", ""))
}

// ping makes a round trip. The error is [errLost] or the context's.
func (s *idleShell) ping(ctx context.Context) error {
	line, replied := fmt.Sprint("hrun-ping-", s.pings.Add(1)), make(chan struct{})
	s.pending.Store(line, replied)
	defer s.pending.Delete(line)
	_, _ = io.WriteString(s.Stdin, "echo; echo "+line+"\n") // it fails if ssh has ended
	select {
	case <-replied:
		return nil
	case <-s.ended:
		return errLost
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (s *idleShell) running() bool {
	select {
	case <-s.ended:
		return false
	default:
		return true
	}
}

// close waits for ssh to end, so that the next login finds its forwarded ports free.
func (s *idleShell) close() {
	_ = s.Close()
	select {
	case <-s.ended:
	case <-time.After(grace):
	}
}
