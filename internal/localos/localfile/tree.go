package localfile

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Entry is a file, directory or link as a host would get it.
type Entry struct {
	Mode         fs.FileMode
	Body, Target string
}

// Listing has the entries of a directory at any depth, by their relative paths.
type Listing map[string]Entry

// Tree is one reading of a directory.
type Tree struct {
	Path    string // absolute
	ReadAt  time.Time
	Entries Listing

	// List reads it again in the same way. An entry that cannot be sent is listed as irregular.
	List func() Listing
}

// DirOf returns the absolute path of a file system, or "" if that is not a local directory.
func DirOf(fsys fs.FS) string {
	root, err := fsys.Open(".")
	if err != nil {
		return ""
	}
	defer func() { _ = root.Close() }() // it was only opened
	local, ok := root.(*os.File)
	if !ok {
		return ""
	}
	dir, _ := filepath.Abs(local.Name()) // empty on failure
	return dir
}

// Differing returns the sorted names that are new, gone or different in another listing.
func (l Listing) Differing(other Listing) []string {
	both := Listing{}
	maps.Copy(both, l)
	maps.Copy(both, other)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(name string) bool { return l.Agrees(other, name) })
}

// Agrees reports whether both listings have the same entry for a name, or none.
func (l Listing) Agrees(other Listing, name string) bool {
	own, has := l[name]
	theirs, have := other[name]
	return has == have && own == theirs
}
