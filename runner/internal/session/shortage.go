package session

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// warnOfShortage tells the user if the shell does without the state directory.
func (s *Session) warnOfShortage() {
	short := s.shell.wire.Shortage()
	if short == nil || short.Reason == "" {
		return
	}
	effect := "the lock and pending handlers are kept in " + short.Spare + ", and may not survive a reboot"
	if short.Spare == "" {
		effect = "no temporary directory has room either, so pending handlers are not recorded, and another run may not be kept out"
	}
	s.cfg.Events.WarnOf(s.host.Name, warning.UnwritableState.Labelf("%s: cannot write to the state directory (%s); %s", s.host.Name, short.Reason, effect))
}

// recordFilter passes on the results of a batch, unless the shell has failed to update the pending
// handlers. The disk may have become full or read-only since it started, so a new shell, which tests
// that, gets another try. A chain then seems to have ended before the link, none of whose change has run.
type recordFilter struct {
	batch *Batch
	each  func(Result)
	retry bool // another try is allowed

	failed bool     // and so a result is withheld
	link   int      // the index of the link that has failed
	held   []Result // of scripts
}

func (f *recordFilter) take(r Result) {
	switch {
	case !f.retry:
	case r.Kind == Ran && f.batch.onlyRecords():
		f.held = append(f.held, r)
		f.failed = f.failed || r.Err != nil && !r.TimedOut()
		return
	case r.Kind == Applied && r.Err != nil && strings.HasSuffix(r.Stderr, program.Unrecorded+"\n"):
		f.link = slices.IndexFunc(f.batch.Chain, func(l Link) bool { return l.ID == r.ID && len(l.Notify) > 0 })
		f.failed = f.link >= 0
		if f.failed {
			return
		}
	case r.Kind == Stale && f.failed:
		r.ID = f.link
	}
	f.each(r)
}

// finish is called with the error of the batch, and reports whether the batch has to be sent again.
func (f *recordFilter) finish(err error) (again bool) {
	if f.failed && err == nil {
		return len(f.held) > 0
	}
	for _, r := range f.held {
		f.each(r)
	}
	return false
}

// onlyRecords reports whether the batch just reads and writes pending handlers, which is safe to repeat.
func (b *Batch) onlyRecords() bool {
	other := func(s Script) bool { return s.Purpose != Notification && s.Purpose != Listing }
	return len(b.Probes) == 0 && !slices.ContainsFunc(b.Scripts, other)
}
