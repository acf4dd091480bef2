package runner_test

import (
	"bytes"
	"context"
	"io"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/file"
)

// muting loses the output of the first shell that is sent a text, and then ends that shell.
type muting struct {
	transport.Conn
	text string
	used *atomic.Bool
}

func (m muting) Dial(ctx context.Context, h inventory.Host) (_ transport.Conn, err error) {
	m.Conn, err = local.Dialer{}.Dial(ctx, h)
	return m, err
}

func (m muting) Shell(ctx context.Context) (*transport.Shell, error) {
	inner, err := m.Conn.Shell(ctx)
	if err != nil {
		return nil, err
	}
	muted := &mutedShell{muting: m, inner: inner}
	outer := *inner
	outer.Stdin = muted
	outer.Stdout = muted
	outer.Wait = muted.wait
	return &outer, nil
}

type mutedShell struct {
	muting
	inner   *transport.Shell
	isMuted atomic.Bool
}

func (s *mutedShell) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte(s.text)) && s.used.CompareAndSwap(false, true) {
		s.isMuted.Store(true)
	}
	return s.inner.Stdin.Write(b)
}

func (s *mutedShell) Close() error { return s.inner.Stdin.Close() }

func (s *mutedShell) Read(b []byte) (int, error) {
	n, err := s.inner.Stdout.Read(b)
	if s.isMuted.Load() {
		_, _ = io.Copy(io.Discard, s.inner.Stdout) // until the script has ended its shell
		return 0, io.EOF
	}
	return n, err
}

func (s *mutedShell) wait() error {
	err := s.inner.Wait()
	if s.isMuted.Load() {
		return io.ErrUnexpectedEOF
	}
	return err
}

func TestRepeatedScriptDoesNotFollowALostOne(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	start := l.starting()
	start.Script += "; kill -9 $$"
	dialer := muting{text: "echo start", used: &atomic.Bool{}}
	_, err := l.play(t.Context(), false, runner.Options{Dialers: via(dialer)}, everywhere(func(h *recipes.Host) {
		h.Do(start, file.Absent{Path: l.path("a", "service")}, start)
	}))
	if err != nil || !dialer.used.Load() {
		t.Errorf("error: %v; output lost: %v", err, dialer.used.Load())
	}
	l.expectText(l.read("a", "log"), "start\n")
}
