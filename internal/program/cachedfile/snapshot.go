package cachedfile

import (
	"os"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
)

// Snapshot has the state of some files, by path.
type Snapshot map[string]state

type state struct {
	stamp   filestamp.Stamp
	content Content
}

// SnapshotOf reads the files. It leaves out a directory, whose state says nothing about the files in it.
func SnapshotOf(paths []string) Snapshot {
	s := Snapshot{}
	for _, path := range paths {
		_, seen := s[path]
		info, err := os.Stat(path)
		if !seen && (err != nil || info.Mode().IsRegular()) {
			s[path] = state{filestamp.Take(path), ContentOf(path)}
		}
	}
	return s
}

// Unchanged returns the paths that are known to have the same content, or that are still missing.
func (s Snapshot) Unchanged() map[string]bool {
	unchanged := map[string]bool{}
	for path, old := range s {
		if old.stamp.Current() || old.content.Known() && ContentOf(path) == old.content {
			unchanged[path] = true
		}
	}
	return unchanged
}
