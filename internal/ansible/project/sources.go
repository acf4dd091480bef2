package project

import (
	"os"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
)

// sources is all that a load has learned from the file system. The paths that it has only
// tried matter too: a role may gain defaults, or a file that hides another.
type sources struct {
	stamps map[string]filestamp.Stamp // of the files and directories that it has read
	tried  map[string]fileKind
}

type fileKind int

const (
	noFile fileKind = iota
	plainFile
	directory
)

func newSources() sources {
	return sources{stamps: map[string]filestamp.Stamp{}, tried: map[string]fileKind{}}
}

// current reports whether it is all still true.
func (s sources) current() bool {
	for _, stamp := range s.stamps {
		if !stamp.Current() {
			return false
		}
	}
	for path, kind := range s.tried {
		if kindOf(path) != kind {
			return false
		}
	}
	return true
}

func kindOf(path string) fileKind {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return noFile
	case info.IsDir():
		return directory
	}
	return plainFile
}

func (s sources) try(path string) fileKind {
	s.tried[path] = kindOf(path)
	return s.tried[path]
}

func (s sources) isDir(path string) bool  { return s.try(path) == directory }
func (s sources) isFile(path string) bool { return s.try(path) == plainFile }

func (s sources) firstFile(paths []string) string { return firstOf(paths, s.isFile) }
func (s sources) firstDir(paths []string) string  { return firstOf(paths, s.isDir) }

func firstOf(paths []string, matches func(string) bool) string {
	if i := slices.IndexFunc(paths, matches); i >= 0 {
		return paths[i]
	}
	return ""
}

func (s sources) readDir(path string) ([]os.DirEntry, error) {
	s.stamps[path] = filestamp.Take(path)
	return os.ReadDir(path)
}
