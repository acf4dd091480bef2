package session

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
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
	records  bool // see [wire.Batch.DefineRecording]
	oneShot  bool
	broken   error     // why it cannot run another batch
	answered time.Time // its last batch
	watch    atomic.Pointer[watchdog]
}

// minWaitLimit keeps a short dial timeout, meant for hosts that are down, from failing
// those that are busy.
const minWaitLimit = 10 * time.Second

func newShell(cfg *Config, conn transport.Conn, w *wire.Session, lock Lock) *shell {
	s := &shell{cfg: cfg, conn: conn, wire: w, lock: lock, defined: map[int]int{}}
	w.WaitLimits = wire.WaitLimits{Limit: max(startFactor*cfg.DialTimeout, minWaitLimit), Arrived: arrival(conn)}
	w.Started = func(k wire.Kind, id int) { s.watch.Load().started(k, id) }
	w.Progress = func(k wire.Kind, id int, line string) { s.watch.Load().printed(k, id, line) }
	return s
}

var errAbandoned = errors.New("an earlier batch was abandoned")

// run sends the batch and passes on its results.
func (s *shell) run(ctx context.Context, host string, b *Batch, chains *atomic.Int64, each func(Result)) error {
	program := &wire.Batch{}
	if b.unlocked {
		program.Unlocked()
	}
	before := chains.Load()
	if len(b.Chain) > 0 {
		defer chains.Add(1)
	}
	if !s.entered && (b.needsLogin() || slices.ContainsFunc(b.Then, Probe.hasLogin)) {
		program.Enter()
		s.entered = true
	}
	s.login.begin(b, program, s.oneShot, before)
	s.startRecording(b, program)
	b.encode(program, s.defined)
	w := newWatchdog(ctx, s, host, b)
	defer w.stop()
	s.watch.Store(w)
	s.broken = errAbandoned // stays if each panics
	s.broken = s.wire.Do(program, func(r wire.Result) {
		if w.finished() && !b.outdated {
			r.Stderr = s.cfg.Events.Mask.Certain().Text(r.Stderr) // before messages quote single lines
			each(b.result(r))
		}
	})
	refused := s.broken == wire.ErrOutdated || fault.Is[*wire.LockedError](s.broken) // before any script
	if len(b.Chain) > 0 && b.chainSent != nil && !refused {
		*b.chainSent = true
	}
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

// once runs one batch in a shell that takes no lock, closes that shell, and returns
// the host's boot ID.
func once(ctx context.Context, raw *transport.Shell, o wire.Options, b *wire.Batch) (boot string, err error) {
	w := wire.New(raw, o)
	defer func() { _ = w.Close() }()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	err = w.Do(b, func(wire.Result) {})
	return w.Boot(), err
}
