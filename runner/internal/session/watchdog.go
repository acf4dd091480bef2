package session

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/report"
)

const (
	// startFactor times the dial timeout is how long a new shell has to respond:
	// sudo may have to query a directory service.
	startFactor = 3

	// slowProbe is how long a probe runs before it is reported as progress.
	slowProbe = time.Second
)

// watchdog ends a batch if the shell never responds, a script exceeds its timeout,
// or the run is canceled. All other waits are bounded by [wire.WaitLimits].
type watchdog struct {
	shell   *shell
	batch   *Batch
	ctx     context.Context
	done    chan struct{} // closed when the batch is over
	stop    func()        // waits for all that the watchdog started; idempotent
	workers sync.WaitGroup

	mu       sync.Mutex
	deadline *time.Timer // of the running script; nil if it has no timeout
	slow     *time.Timer
	line     string // the last one that it printed

	// Read these after stop.
	late   *Result // of the script that timed out
	silent error
}

func newWatchdog(ctx context.Context, s *shell, host string, b *Batch) *watchdog {
	w := &watchdog{shell: s, batch: b, ctx: ctx, done: make(chan struct{})}
	w.stop = sync.OnceFunc(func() {
		w.finished()
		close(w.done)
		w.workers.Wait()
	})
	w.workers.Go(func() { w.guard(host) })
	if s.cfg.StopIfKilled {
		w.workers.Go(func() { s.standBy(w.done) })
	}
	return w
}

func (w *watchdog) guard(host string) {
	within := startFactor * w.shell.cfg.DialTimeout
	startup := time.After(within)
	for {
		select {
		case <-w.done:
			return
		case <-startup:
			if !w.shell.wire.Greeted() {
				w.silent = &fault.SilentError{Within: within}
				_ = w.shell.conn.Close()
			}
		case <-w.ctx.Done():
			ended := w.shell.interrupt(host, w.batch.job(), w.done)
			if !ended {
				w.shell.cfg.Events.Warn(warning.UnkilledScript.Label(host + ": a script could not be killed: it may still be running, and holding the lock"))
			}
			return
		}
	}
}

// started starts the clock for a script.
func (w *watchdog) started(k wire.Kind, id int) {
	w.arm(k, id)
	if k == Applied && w.batch.Applying != nil {
		w.batch.Applying(id)
	}
}

func (w *watchdog) arm(k wire.Kind, id int) {
	what, timeout := w.batch.describe(k, id)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.disarm()
	if (k == Probed || k == Guarded) && w.batch.Slow != nil {
		w.slow = time.AfterFunc(slowProbe, func() {
			defer fault.Recover(new(error)) // progress is not worth a crash
			w.batch.Slow(id)
		})
	}
	if timeout <= 0 || w.late != nil {
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(timeout, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.deadline != timer { // the script has just finished
			return
		}
		err := &fault.TimeoutError{What: what, Limit: timeout, Line: report.Excerpt(w.shell.cfg.Events.Mask.Text(w.line))}
		w.late = &Result{Kind: k, ID: id, Took: timeout, Err: err}
		w.workers.Go(func() { err.Running = !w.shell.kill(w.batch.job(), w.done) })
	})
	w.deadline = timer
}

func (w *watchdog) disarm() {
	if w.slow != nil {
		w.slow.Stop()
	}
	if w.deadline != nil {
		w.deadline.Stop()
		w.deadline = nil
	}
}

func (w *watchdog) printed(k wire.Kind, id int, line string) {
	w.mu.Lock()
	w.line = cmp.Or(strings.TrimSpace(line), w.line)
	killing := w.late != nil || w.ctx.Err() != nil // its buffered lines must not delay its end
	w.mu.Unlock()
	if k == Applied && w.batch.Printed != nil && !killing {
		defer fault.Recover(new(error)) // progress is not worth a crash
		w.batch.Printed(id, line)
	}
}

// finished stops the clock, and reports whether all scripts so far were in time.
func (w *watchdog) finished() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.disarm()
	w.line = "" // not in started: a script's first line may arrive before its start mark
	return w.late == nil
}
