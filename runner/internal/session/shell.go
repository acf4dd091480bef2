package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/procgroup"
	"github.com/hrun-dev/hrun/runner/internal/wire"
	"github.com/hrun-dev/hrun/runner/transport"
)

// shell is one sh process on a host.
type shell struct {
	cfg     *Config
	conn    transport.Conn
	wire    *wire.Session
	lock    Lock        // that it takes with its first batch
	defined map[int]int // see [Batch.encode]
	broken  error       // why it cannot run another batch
	watch   atomic.Pointer[watchdog]
}

func newShell(cfg *Config, conn transport.Conn, w *wire.Session, lock Lock) *shell {
	s := &shell{cfg: cfg, conn: conn, wire: w, lock: lock, defined: map[int]int{}}
	w.Started = func(k wire.Kind, id int) { s.watch.Load().started(k, id) }
	w.Progress = func(k wire.Kind, id int, line string) { s.watch.Load().printed(k, id, line) }
	return s
}

var errAbandoned = errors.New("an earlier batch was abandoned")

// run sends the batch and passes on its results.
func (s *shell) run(ctx context.Context, host string, b *Batch, each func(Result)) error {
	program := b.encode(s.defined)
	w := newWatchdog(ctx, s, host, b)
	defer w.stop()
	s.watch.Store(w)
	s.broken = errAbandoned // stays if each panics
	s.broken = s.wire.Do(program, func(r wire.Result) {
		if w.finished() {
			r.Stderr = s.cfg.Events.Mask.Text(r.Stderr) // before messages quote single lines
			each(b.result(r))
		}
	})
	w.stop()
	if late := w.late; late != nil {
		if ended, ok := errors.AsType[*wire.EndedError](s.broken); ok {
			late.Stdout, late.Stderr = ended.Stdout, ended.Stderr
		}
		s.broken = late.Err
		each(*late)
		return ErrTimedOut
	}
	if s.broken != nil && w.silent != nil {
		s.broken = w.silent
	}
	return s.broken
}

// grace is how long a script has to exit after SIGTERM, and how long the connection
// then has to confirm it.
const grace = 10 * time.Second

// kill terminates the shell's process group through a second shell, and waits for
// done. If that does not help, it closes the connection, and reports false if a
// script may still be running.
func (s *shell) kill(done <-chan struct{}) bool {
	group := s.wire.Group()
	if group != 0 {
		ctx, cancel := context.WithTimeout(context.Background(), grace)
		defer cancel()
		if second, err := s.conn.Shell(ctx); err == nil {
			terminate(second, group)
		}
	}
	select {
	case <-done:
		return true
	case <-time.After(cmp.Or(s.cfg.Timing.KillWait, grace)):
		_ = s.conn.Close()
		return group == 0
	}
}

// terminate returns after at most twice the grace period.
func terminate(shell *transport.Shell, group int) {
	stop := time.AfterFunc(2*grace, func() { _ = shell.Close() })
	defer stop.Stop()
	go func() { _, _ = io.Copy(io.Discard, shell.Stderr) }()
	_, _ = fmt.Fprintf(shell.Stdin, procgroup.Signal+`signal_group TERM %[1]d
n=0
while [ $n -lt %[2]d ] && signal_group 0 %[1]d; do sleep 0.1 || exit 1; n=$((n+1)); done
signal_group KILL %[1]d
exit
`, group, int(grace.Seconds()*10))
	_ = shell.Stdin.Close()
	_, _ = io.Copy(io.Discard, shell.Stdout)
	_ = shell.Wait()
}

// once runs one batch in a shell that takes no lock, closes that shell, and returns
// the host's boot ID.
func once(ctx context.Context, raw *transport.Shell, state string, b *wire.Batch) (boot string, err error) {
	w := wire.New(raw, wire.Options{State: state})
	defer func() { _ = w.Close() }()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	err = w.Do(b, func(wire.Result) {})
	return w.Boot(), err
}
