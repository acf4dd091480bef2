package writeback

import (
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

const maxContent = 32 << 20 // bytes that one search keeps in memory

// Watch follows the local files that a run has changed, by their real paths. It shows a write-back that no
// task declares.
type Watch map[string]version

// version is a file at some moment.
type version struct {
	info     fs.FileInfo // nil once it is gone
	body     string      // empty if it is too large, or cannot be read
	unquoted string
}

// versionOf reads a file of up to limit bytes.
func versionOf(path string, limit int) version {
	info, _ := os.Stat(path)
	body := read(path, limit).body
	return version{info, body, unquoted(body)}
}

func (v version) isUnread() bool { return v.info != nil && v.body == "" && v.info.Size() > 0 }

// Find adds the files that have changed since a time, at some paths or below them. The search is
// limited, and starts with the nearest files.
func (w Watch) Find(roots []string, since time.Time) {
	room := maxContent
	for path := range nearby.Files(roots) {
		if filestamp.ChangedSince(path, since) {
			w[path] = versionOf(path, min(maxSize, room))
			room -= len(w[path].body)
		}
	}
}

// Fate is what has happened to a file between two looks.
type Fate int

const (
	Untouched Fate = iota
	Rewritten      // with the same words; for a file that was not read, with the same size
	Edited
	Missing
)

// Refresh looks at the files again, and returns their fates by path.
func (w Watch) Refresh() map[string]Fate {
	fates := map[string]Fate{}
	for path, old := range w {
		limit := maxSize
		if old.isUnread() {
			limit = 0
		}
		now := versionOf(path, limit)
		fates[path] = now.fateOf(old)
		w[path] = now
	}
	return fates
}

func (v version) fateOf(old version) Fate {
	switch {
	case v.info == nil:
		return Missing
	case old.info == nil:
		return Edited
	case old.isUnread() && v.info.Size() != old.info.Size():
		return Edited
	case v.body != old.body && !maps.Equal(countWords(v.body), countWords(old.body)):
		return Edited
	case v.body == old.body && os.SameFile(v.info, old.info) && v.info.ModTime().Equal(old.info.ModTime()):
		return Untouched
	}
	return Rewritten
}

// Among returns the watched files that some paths lead to.
func (w Watch) Among(names []string) (found []string) {
	for _, name := range names {
		resolved := paths.Real(name)
		if _, watched := w[resolved]; watched {
			found = append(found, resolved)
		}
	}
	return found
}

// filter returns the sorted paths of some of the files.
func (w Watch) filter(keep func(path string, v version) bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(w)), func(path string) bool { return !keep(path, w[path]) })
}
