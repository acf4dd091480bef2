package localfile

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Listing is what a directory holds, at any depth. Its digest covers the names, the types, the targets of
// links and which files are executable, but no file's content.
type Listing struct {
	Origin
	size int
}

// List reads a directory.
func List(dir string) (*Listing, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	fsys, sum, size := os.DirFS(dir), sha256.New(), 0
	err = fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		target := ""
		if d.Type() == fs.ModeSymlink {
			target, err = fs.ReadLink(fsys, name)
		}
		size++
		_, _ = fmt.Fprintf(sum, "%q %d %q\n", name, info.Mode()&(fs.ModeType|0o100), target) // writing to a hash never fails
		return err
	})
	if err != nil {
		return nil, err
	}
	return &Listing{Origin{dir, fmt.Sprintf("%x", sum.Sum(nil))}, size}, nil
}

// ListFS returns nil unless the file system is a local directory that can be read.
func ListFS(fsys fs.FS) *Listing {
	root, err := fsys.Open(".")
	if err != nil {
		return nil
	}
	defer func() { _ = root.Close() }() // it was only opened
	local, ok := root.(*os.File)
	if !ok {
		return nil
	}
	l, _ := List(local.Name())
	return l
}

// Hook returns the hook for one entry. The listing may be nil. A file is the origin of the body only if it
// holds just that, unlike one in /proc, or one that the program's own file system has decrypted.
func (l *Listing) Hook(name, body string) Hook {
	if l == nil {
		return Hook{}
	}
	r, path := &reading{within: l}, filepath.Join(l.Path, name)
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() != int64(len(body)) {
		return hookOf(r)
	}
	held, err := os.ReadFile(path)
	if err == nil && string(held) == body {
		r.origins = []Origin{{path, fmt.Sprintf("%x", sha256.Sum256(held))}}
	}
	return hookOf(r)
}
