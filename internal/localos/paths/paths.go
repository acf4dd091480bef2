// Package paths resolves paths on the control node.
package paths

import (
	"os"
	"path/filepath"
)

// Abs returns the absolute path if possible.
func Abs(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		return absolute
	}
	return path
}

// Real returns the absolute path without symbolic links, as far as possible.
func Real(path string) string {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return Abs(path)
	}
	if filepath.IsAbs(target) {
		return target
	}
	dir, err := filepath.EvalSymlinks(Abs("."))
	if err != nil {
		return Abs(path)
	}
	return filepath.Join(dir, target)
}

// FirstExisting returns the first path that exists, or "".
func FirstExisting(paths []string) string {
	for _, path := range paths {
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	return ""
}

// FirstDir returns the first path that exists or, if that is a file, its directory. It
// returns "" if none exists.
func FirstDir(paths []string) string {
	path := FirstExisting(paths)
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return filepath.Dir(path)
	}
	return path
}

// Repository returns the top of the git repository that has an absolute path.
func Repository(dir string) (top string, found bool) {
	for top = dir; ; top = filepath.Dir(top) {
		_, err := os.Lstat(filepath.Join(top, ".git"))
		if err == nil || top == filepath.Dir(top) {
			return top, err == nil
		}
	}
}
