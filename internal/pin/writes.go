package pin

import (
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// A command does not say which files it writes. So a file counts as the run's own work if it has changed
// while the run was working on the control node. That goes by the time of the inode's last change, which
// no program can set.

// tick is how far the times of files may lag behind the clock.
const tick = 20 * time.Millisecond

// writes are the periods in which a run may have written on the control node.
type writes struct {
	first   sync.Once
	mu      sync.Mutex
	periods []*period
}

// period has a zero end while it lasts.
type period struct{ start, end time.Time }

// Writing starts a period in which the run may write on the control node, and returns the function that
// ends it. The guard may be nil.
func (g *Guard) Writing() (done func()) {
	if g == nil {
		return func() {}
	}
	w := &g.writes
	w.first.Do(func() { time.Sleep(tick) }) // so that no period reaches back to before the run
	p := &period{start: time.Now().Add(-tick)}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.periods = append(w.periods, p)
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		p.end = time.Now()
	}
}

// include reports whether a path, or the link at it, has changed in one of the periods.
func (w *writes) include(path string) bool {
	var st unix.Stat_t
	if unix.Stat(path, &st) == nil && w.cover(st.Ctim) {
		return true
	}
	for unix.Lstat(path, &st) != nil { // removing a file changes its directory
		if path == filepath.Dir(path) {
			return false
		}
		path = filepath.Dir(path)
	}
	return w.cover(st.Ctim)
}

func (w *writes) cover(changed unix.Timespec) bool {
	at := time.Unix(changed.Unix())
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.periods {
		started := at.After(p.start)
		if at.Nanosecond() == 0 { // the file system may keep only seconds
			started = !at.Before(p.start.Truncate(time.Second))
		}
		if started && (p.end.IsZero() || !at.After(p.end)) {
			return true
		}
	}
	return false
}
