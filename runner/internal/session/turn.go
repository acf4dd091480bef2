package session

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// A run that waits for its turn at a delegate holds the locks of its own hosts, so runs can wait for each
// other in a circle. To find that, each leaves a note at the lock that it wants, with its own name and the
// names in the notes at the locks that it holds. If the holder of the lock is among those, it is waiting
// for this run, which may then share its lock as a nested run does. Only the run with the smaller name
// does so, and the other goes on waiting.

const (
	longestTry     = 10 * time.Second // of one shell at a lock
	longWait       = 30 * time.Second // is worth a warning, since not every output shows progress
	notesValid     = time.Second      // how long sessions share one reading of the notes
	notesAtOneTime = 16
)

// Yield gives up a lock that is [Lock.Brief]. The shell stays open, and its next batch takes the lock again.
func (s *Session) Yield() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.yield()
}

func (s *Session) yield() {
	if s.lock.want.Brief && s.shell != nil && s.shell.broken == nil {
		s.shell.wire.Yield()
	}
}

// lacksLock reports whether the shell's next batch takes the lock, if it takes one at all.
func (s *shell) lacksLock() bool { return s.wire.Trips == 0 || s.wire.Yielded() }

// onlyWaits reports whether all that the batch does is to wait for something, which another run may bring about.
func (b *Batch) onlyWaits() bool {
	return len(b.Chain) == 1 && b.Chain[0].Change.Waits && b.Probes[0].awaits()
}

// turn is what the next shell needs in order to go on waiting for the lock.
type turn struct {
	wait    time.Duration
	blocked []string // the runs that wait for this one
	shares  []string // those of them whose lock it may share
}

// waitsForTurn reports whether a new shell is to try the lock again after err, and prepares for it.
func (s *Session) waitsForTurn(ctx context.Context, err error, since time.Time) bool {
	locked, ok := errors.AsType[*wire.LockedError](err)
	waited := time.Since(since)
	left := s.lock.want.Patience - waited
	if !ok || left <= 0 || ctx.Err() != nil {
		return false
	}
	for _, run := range locked.Runs {
		if isAncestor(run) && !slices.Contains(s.manager.within, run) {
			return false // it waits for this run, which cannot share its lock
		}
	}
	if waited > longWait {
		s.warnOfHolder(locked)
	}
	next := turn{wait: min(waited, left, longestTry), blocked: s.manager.holdings.blocked(ctx)}
	for _, run := range locked.Runs {
		if s.manager.id < run && slices.Contains(next.blocked, run) {
			next.shares = []string{run}
		}
	}
	s.lock.turn = next
	return true
}

// holdings are the locks that a run keeps. It is safe for concurrent use.
type holdings struct {
	shells sync.Map // *shell to its state directory

	mu   sync.Mutex
	read time.Time
	runs []string
}

// blocked returns the runs that wait for one of the locks, directly or through others.
func (h *holdings) blocked(ctx context.Context) []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.read) < notesValid {
		return h.runs
	}
	var mu sync.Mutex
	runs := map[string]bool{}
	var readers errgroup.Group
	readers.SetLimit(notesAtOneTime)
	for holder, state := range h.shells.Range {
		readers.Go(func() error {
			notes := holder.(*shell).readNotes(ctx, state.(string))
			mu.Lock()
			defer mu.Unlock()
			for line := range strings.Lines(notes) {
				runs[strings.TrimSuffix(line, "\n")] = true
			}
			return nil
		})
	}
	_ = readers.Wait() // none fails
	h.runs = slices.Sorted(maps.Keys(runs))
	h.read = time.Now()
	return h.runs
}

// readNotes runs [wire.ListBlocked] in a second shell. If that fails, the next try reads them again.
func (s *shell) readNotes(ctx context.Context, state string) (notes string) {
	ctx, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	raw, err := s.conn.Shell(ctx)
	if err != nil {
		return ""
	}
	w := wire.New(raw, wire.Options{State: state})
	defer func() { _ = w.Close() }()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	var b wire.Batch
	b.Run(0, wire.ListBlocked)
	_ = w.Do(&b, func(r wire.Result) { notes = r.Stdout })
	return notes
}
