package cachedfile

import "github.com/hrun-dev/hrun/internal/localos/paths"

// Change is a file that a run has changed, with its first and its latest version. Those may have secrets.
type Change struct {
	path string
	file watched
}

// ChangeOf returns a watched file as of the last Refresh, or false if it has not changed.
func (w *Watch) ChangeOf(path string) (Change, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	realPath := paths.Real(path)
	for name, f := range w.files {
		if f.changed() && paths.Real(name) == realPath {
			return f.change(name), true
		}
	}
	return Change{}, false
}

func (f *watched) change(name string) Change {
	return Change{paths.Real(name), watched{first: f.first, latest: f.latest, lost: f.lost, gained: f.gained}}
}

// Path returns the real path of the file.
func (c Change) Path() string { return c.path }

// Refreshed returns a change whose latest version is the present one, unless the file is missing.
func (c Change) Refreshed() Change {
	c.file.refresh(c.path, 0)
	return c
}

// IsUndone reports whether the latest version is the same as the first.
func (c Change) IsUndone() bool { return !c.file.changed() }

// OldIn reports whether some texts have any of the first version, and nothing of the latest.
func (c Change) OldIn(texts []string) bool { return c.file.hasOld(texts) && !c.file.hasNew(texts) }

// NewIn reports whether some texts have any of the latest version, and nothing of the first.
func (c Change) NewIn(texts []string) bool { return c.file.hasNew(texts) && !c.file.hasOld(texts) }
