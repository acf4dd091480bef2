// Package localfile tells whether a file or directory on the control node is still as it was read.
package localfile

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// Origin is a path and what was read from it. The zero value is that of data from anywhere else.
type Origin struct{ Path, SHA256 string }

// Read is an origin, and the time at which it was read.
type Read struct {
	Origin
	At time.Time
}

// Digests reads a path only once as long as its metadata stay the same, however many hosts ask.
// It is safe for concurrent use.
type Digests struct{ byStamp sync.Map }

// Changed reports whether the path has other content now. One that cannot be read any more has
// not changed, since a program may remove its temporary files.
func (d *Digests) Changed(o Origin) bool {
	info, err := os.Stat(o.Path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	stamp := fmt.Sprint(info.Sys()) // with the inode and its last change, since a build may keep the modification time
	read, _ := d.byStamp.LoadOrStore(stamp, sync.OnceValues(func() (string, error) { return digest(o.Path) }))
	now, err := read.(func() (string, error))()
	return err == nil && now != o.SHA256
}

// WrittenSince reports whether a regular file was modified between a time and now.
func WrittenSince(path string, since time.Time) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.ModTime().After(since) && info.ModTime().Before(time.Now())
}

// AnyWrittenSince is like [WrittenSince], but also looks at all the files in a directory.
func AnyWrittenSince(path string, since time.Time) bool {
	written := WrittenSince(path, since)
	if path == "" || written {
		return written
	}
	_ = fs.WalkDir(os.DirFS(path), ".", func(name string, _ fs.DirEntry, _ error) error { // what cannot be read is not sent
		written = written || WrittenSince(filepath.Join(path, name), since)
		return nil
	})
	return written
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
