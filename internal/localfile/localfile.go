// Package localfile tells whether a file on the control node is still as it was read.
package localfile

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"sync"
)

// Origin is a path and what was read from it.
type Origin struct {
	Path, SHA256 string
	Directory    bool // the digest is that of a [Listing]
}

// Digests reads a file only once as long as its metadata stay the same, however many hosts ask.
// It is safe for concurrent use.
type Digests struct{ byStamp sync.Map }

// Changed reports whether the path has other content now. One that cannot be read any more has
// not changed, since a program may remove its temporary files. Nor has a directory that is empty now.
func (d *Digests) Changed(o Origin) bool {
	info, err := os.Stat(o.Path)
	if err == nil && info.IsDir() {
		now, err := List(o.Path)
		return err == nil && now.size > 0 && now.SHA256 != o.SHA256
	}
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	stamp := fmt.Sprint(info.Sys()) // with the inode and its last change, since a build may keep the modification time
	read, _ := d.byStamp.LoadOrStore(stamp, sync.OnceValues(func() (string, error) { return digest(o.Path) }))
	now, err := read.(func() (string, error))()
	return err == nil && now != o.SHA256 && !isOutput(info)
}

// isOutput reports whether this process prints to the file. A tree that holds the run's log could never be sent.
func isOutput(file os.FileInfo) bool {
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		info, err := stream.Stat()
		if err == nil && os.SameFile(info, file) {
			return true
		}
	}
	return false
}

func digest(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }() // it was only read
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}
