package cachedfile

import (
	"os"
	"slices"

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

// Paths returns all of them.
func (s Snapshot) Paths() map[string]bool {
	all := map[string]bool{}
	for path := range s {
		all[path] = true
	}
	return all
}

// Changed returns the paths that are known to have other content, in order. A cleanup does not count.
func (s Snapshot) Changed() (paths []string) {
	for path, old := range s {
		if old.stamp.Current() {
			continue
		}
		if now := ContentOf(path); now.Known() && now != old.content {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return paths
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
