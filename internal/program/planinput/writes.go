package planinput

import (
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
)

// A command does not say which files it writes. So a file counts as the run's own work if it has changed
// while the run was working on the control node. That goes by the time of the inode's last change, which
// no program can set.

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
	w.first.Do(func() { time.Sleep(filestamp.MaxLag) }) // so that no period reaches back to before the run
	p := &period{start: time.Now().Add(-filestamp.MaxLag)}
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

// onlyAttributes reports whether a regular file has kept its content and its place since the run began
// to write, as after chmod. A program can set a file's own time, so its directory has to agree.
func (w *writes) onlyAttributes(path string) bool {
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return false
	}
	info, err := os.Stat(resolved)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	return !w.modifiedSinceStart(resolved) && !w.modifiedSinceStart(filepath.Dir(resolved)) && !w.modifiedSinceStart(filepath.Dir(path))
}

// modifiedSinceStart reports whether a path's content is younger than the first period.
func (w *writes) modifiedSinceStart(path string) bool {
	info, err := os.Stat(path)
	w.mu.Lock()
	defer w.mu.Unlock()
	return err == nil && len(w.periods) > 0 && w.periods[0].beganBy(info.ModTime())
}

// beganBy reports whether the period had begun at the time of a file.
func (p *period) beganBy(at time.Time) bool {
	if at.Nanosecond() == 0 { // the file system may keep only seconds
		return !at.Before(p.start.Truncate(time.Second))
	}
	return at.After(p.start)
}

func (w *writes) cover(changed unix.Timespec) bool {
	at := time.Unix(changed.Unix())
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.periods {
		if p.beganBy(at) && (p.end.IsZero() || !at.After(p.end)) {
			return true
		}
	}
	return false
}
