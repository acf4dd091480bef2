package writeback

import (
	"io/fs"
	"os"
)

// Version is a local file at some moment. It shows a write-back that no task declares.
type Version struct {
	File
	info fs.FileInfo // nil if it is missing
}

// VersionOf reads a local file. One of more than 1 MiB is empty.
func VersionOf(path string) Version {
	info, _ := os.Stat(path) // the file is then empty too
	return Version{read(path, maxSize), info}
}

// IsRewritten reports whether something has written the same content to the file since.
func (v Version) IsRewritten() bool {
	if v.IsEmpty() || v.info == nil {
		return false
	}
	now, err := os.Stat(v.Path)
	if err != nil {
		return false
	}
	untouched := os.SameFile(now, v.info) && now.ModTime().Equal(v.info.ModTime())
	return !untouched && v.IsCurrent()
}
