package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/procgroup"
	"github.com/hrun-dev/hrun/runner/internal/wire"
	"github.com/hrun-dev/hrun/runner/transport"
)

// shell is one sh process on a host.
type shell struct {
	cfg      *Config
	conn     transport.Conn
	wire     *wire.Session
	lock     Lock        // that it takes with its first batch
	defined  map[int]int // see [Batch.encode]
	login    freshness
	entered  bool // see [wire.Batch.Enter]
	guest    bool
	broken   error     // why it cannot run another batch
	answered time.Time // its last batch
	watch    atomic.Pointer[watchdog]
}

// leastPatience keeps a short dial timeout, meant for hosts that are down, from failing
// those that are busy.
const leastPatience = 10 * time.Second

func newShell(cfg *Config, conn transport.Conn, w *wire.Session, lock Lock) *shell {
	s := &shell{cfg: cfg, conn: conn, wire: w, lock: lock, defined: map[int]int{}}
	w.Patience = wire.Patience{Limit: max(startFactor*cfg.DialTimeout, leastPatience), Arrived: arrival(conn)}
	w.Started = func(k wire.Kind, id int) { s.watch.Load().started(k, id) }
	w.Progress = func(k wire.Kind, id int, line string) { s.watch.Load().printed(k, id, line) }
	return s
}

var errAbandoned = errors.New("an earlier batch was abandoned")

// run sends the batch and passes on its results.
func (s *shell) run(ctx context.Context, host string, b *Batch, chains *atomic.Int64, each func(Result)) error {
	program := &wire.Batch{}
	before := chains.Load()
	if len(b.Chain) > 0 {
		defer chains.Add(1)
	}
	if !s.entered && (b.needsLogin() || slices.ContainsFunc(b.Then, Probe.hasLogin)) {
		program.Enter()
		s.entered = true
	}
	s.login.begin(b, program, s.guest, before)
	b.encode(program, s.defined)
	w := newWatchdog(ctx, s, host, b)
	defer w.stop()
	s.watch.Store(w)
	s.broken = errAbandoned // stays if each panics
	s.broken = s.wire.Do(program, func(r wire.Result) {
		if w.finished() && !b.outdated {
			r.Stderr = s.cfg.Events.Mask.Text(r.Stderr) // before messages quote single lines
			each(b.result(r))
		}
	})
	if s.broken == nil {
		s.login.end(b, before)
		s.answered = time.Now()
	}
	if Stalled(s.broken) {
		s.abandon()
	}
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
	s.terminate(grace, 2*grace)
	select {
	case <-done:
		return true
	case <-time.After(cmp.Or(s.cfg.Timing.KillWait, grace)):
		_ = s.conn.Close()
		return group == 0
	}
}

// abandon gives up a shell that has stalled. It may hold the lock, so it is killed if the
// host still allows that. Other hosts may be waiting, so the attempt is brief.
func (s *shell) abandon() {
	const brief = 3 * time.Second
	s.terminate(brief, brief)
	_ = s.conn.Close()
}

// terminate signals the shell's process group through a second shell. The limits are for
// opening that shell and for its work.
func (s *shell) terminate(open, work time.Duration) {
	group := s.wire.Group()
	if group == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), open)
	defer cancel()
	shell, err := s.conn.Shell(ctx)
	if err != nil {
		return
	}
	stop := time.AfterFunc(work, func() { _ = shell.Close() })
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
	_ = shell.Close()
}

// once runs one batch in a shell that takes no lock, closes that shell, and returns
// the host's boot ID.
func once(ctx context.Context, raw *transport.Shell, o wire.Options, b *wire.Batch) (boot string, err error) {
	w := wire.New(raw, o)
	defer func() { _ = w.Close() }()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	err = w.Do(b, func(wire.Result) {})
	return w.Boot(), err
}
