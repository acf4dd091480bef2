package pool_test

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/runner/transport/pool"
	"github.com/hrun-dev/hrun/runner/transport/transporttest"
)

// link is a connection whose shells end when they are closed, unless it hangs.
type link struct {
	transport.Conn
	broken, hangs bool
	closed        context.Context
	close         context.CancelFunc
}

func (l *link) Close() error { l.close(); return nil }

func (l *link) Shell(ctx context.Context) (*transport.Shell, error) {
	if l.hangs {
		<-ctx.Done()
	}
	if l.broken || l.hangs {
		return nil, io.ErrUnexpectedEOF
	}
	r, w := io.Pipe()
	context.AfterFunc(l.closed, func() { _ = w.Close() })
	return &transport.Shell{Stdout: r, Stderr: r, Close: func() error {
		if l.hangs {
			return nil
		}
		return w.Close()
	}}, nil
}

// scene is a pool after its first Dial.
type scene struct {
	pool.Pool
	host  inventory.Host
	links []*link
	run   transport.Dialer
	conn  transport.Conn
}

func (s *scene) Dial(context.Context, inventory.Host) (transport.Conn, error) {
	l := &link{}
	l.closed, l.close = context.WithCancel(context.Background())
	s.links = append(s.links, l)
	return l, nil
}

func (s *scene) open(t *testing.T) transport.Conn {
	conn, err := s.run.Dial(t.Context(), s.host)
	if err == nil {
		_, err = conn.Shell(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

// nextRun ends the first run.
func (s *scene) nextRun() {
	_ = s.conn.Close()
	synctest.Wait()
	s.run = s.Dialer(s, nil)
}

func TestReuse(t *testing.T) {
	for name, c := range map[string]struct {
		between func(*scene)
		logins  int
	}{
		"the next run":       {func(s *scene) { s.nextRun(); time.Sleep(9 * time.Minute) }, 1},
		"the same run":       {func(s *scene) { _ = s.conn.Close() }, 2},
		"an overlapping run": {func(s *scene) { s.run = s.Dialer(s, nil) }, 2},
		"another password":   {func(s *scene) { s.nextRun(); s.host.Connection.Password = "new" }, 2},
		"broken while idle":  {func(s *scene) { s.nextRun(); s.links[0].broken = true }, 2},
		"hanging while idle": {func(s *scene) { s.nextRun(); s.links[0].hangs = true }, 2},
		"a shell that stays": {func(s *scene) { s.links[0].hangs = true; s.nextRun(); s.links[0].hangs = false }, 2},
		"expired while idle": {func(s *scene) { s.nextRun(); time.Sleep(11 * time.Minute) }, 2},
		"expired in use":     {func(s *scene) { time.Sleep(11 * time.Minute); s.nextRun() }, 2},
		"a closed pool":      {func(s *scene) { _ = s.Close(); s.nextRun() }, 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &scene{}
				s.run = s.Dialer(s, nil)
				s.conn = s.open(t)
				c.between(s)
				if err := errors.Join(s.open(t).Close(), s.conn.Close(), s.Close()); err != nil || len(s.links) != c.logins {
					t.Errorf("%d logins, want %d; %v", len(s.links), c.logins, err)
				}
				for i, l := range s.links {
					if l.closed.Err() == nil {
						t.Errorf("connection %d is still open", i)
					}
				}
			})
		})
	}
}

// runs makes each Dial a run of its own.
type runs struct{ pool.Pool }

func (r *runs) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	return r.Dialer(local.Dialer{}, nil).Dial(ctx, h)
}

func TestConformance(t *testing.T) {
	transporttest.Run(t, func(t *testing.T) transporttest.Subject {
		d := &runs{}
		t.Cleanup(func() { _ = d.Close() })
		return transporttest.Subject{
			Dialer: d, Host: inventory.Host{Name: t.TempDir()}, RemoveFile: os.Remove,
			ReadFile: func(path string) ([]byte, fs.FileMode, error) {
				info, err := os.Stat(path)
				if err != nil {
					return nil, 0, err
				}
				body, err := os.ReadFile(path)
				return body, info.Mode(), err
			},
		}
	})
}
