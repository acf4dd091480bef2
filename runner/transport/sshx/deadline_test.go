package sshx_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
)

// expiring is a context whose deadline passes when the test says so.
type expiring struct {
	context.Context
	done chan struct{}
}

func (e expiring) Done() <-chan struct{} { return e.done }

func (e expiring) Err() error {
	select {
	case <-e.done:
		return context.DeadlineExceeded
	default:
		return nil
	}
}

func untilExpired(t *testing.T) (ctx context.Context, expire func()) {
	e := expiring{context.WithoutCancel(t.Context()), make(chan struct{})}
	return e, sync.OnceFunc(func() { close(e.done) })
}

// silenceThat returns the address of a server that never answers, and calls greeted once a client has spoken.
func silenceThat(t *testing.T, greeted func()) string {
	l := porttest.Listen(t)
	go func() {
		if c, err := l.Accept(); err == nil {
			defer c.Close()
			_, _ = c.Read(make([]byte, 1))
			greeted()
			_, _ = io.Copy(io.Discard, c)
		}
	}()
	return l.Addr().String()
}

// TestDeadline has something on the way not answer: the bastion's sshd, the
// host's sshd, or the whole network behind the bastion.
func TestDeadline(t *testing.T) {
	tests := []struct{ name, bastion, hop string }{
		{"silent bastion", "mute", "mute"},
		{"silent bastion behind another", "mute-inside", "mute-inside"},
		{"silent host", "bastion", "node"},
		{"tunnel that does not come about", "stuck", "node"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			w := newWorld(t)
			ctx, expire := untilExpired(t)
			mute := silenceThat(t, expire)
			bastion := w.bastion(t, map[string]string{"node:22": mute, "mute-inside:22": mute})
			never := make(chan struct{})
			stuck := newServer(t, func(s *server) {
				w.authorize(s)
				s.names = func(string) string {
					expire()
					<-never
					return mute
				}
			})
			t.Cleanup(func() { close(never) }) // before the server is waited for
			w.outside["bastion:22"], w.outside["stuck:22"], w.outside["mute:22"] = bastion.address, stuck.address, mute
			w.host("bastion")
			w.host("stuck")
			w.host("mute")
			w.host("mute-inside", "bastion")

			_, err := w.dialer.Dial(ctx, w.host("node", tt.bastion))
			if !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("got %v, want the deadline", err)
			}
			if !strings.HasSuffix(err.Error(), ": timed out") {
				t.Errorf("%v: speaks of contexts", err)
			}
			if hop := unreachable(t, err).Hop; hop != tt.hop {
				t.Errorf("%v: blames %q, want %q", err, hop, tt.hop)
			}
		})
	}
}
