package cachedfile

// Snapshot has the contents of some files, by path.
type Snapshot map[string]Content

// SnapshotOf reads the files.
func SnapshotOf(paths []string) Snapshot {
	s := Snapshot{}
	for _, path := range paths {
		if _, seen := s[path]; !seen {
			s[path] = ContentOf(path)
		}
	}
	return s
}

// Compare returns the paths without a new content, and whether there are others. A file that is
// now missing or large has no new content.
func (s Snapshot) Compare() (unchanged map[string]bool, changed bool) {
	unchanged = map[string]bool{}
	for path, old := range s {
		now := ContentOf(path)
		if !now.Known() || now == old {
			unchanged[path] = true
		}
	}
	return unchanged, len(unchanged) < len(s)
}
