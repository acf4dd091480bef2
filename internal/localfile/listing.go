package localfile

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Listing is what a directory holds, at any depth. Its digest covers the names, the types, the targets of
// links and which files are executable, but no file's content, and nothing that is incidental.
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
		size++
		if isIncidental(name) {
			return nil
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		target := ""
		if d.Type() == fs.ModeSymlink {
			target, err = fs.ReadLink(fsys, name)
		}
		_, _ = fmt.Fprintf(sum, "%q %d %q\n", name, info.Mode()&(fs.ModeType|0o100), target) // writing to a hash never fails
		return err
	})
	if err != nil {
		return nil, err
	}
	return &Listing{Origin{dir, fmt.Sprintf("%x", sum.Sum(nil)), true}, size}, nil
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
	h, path := Hook{within: *l, name: name}, filepath.Join(l.Path, name)
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() != int64(len(body)) {
		return h
	}
	held, err := os.ReadFile(path)
	if err == nil && string(held) == body {
		h.file = Origin{Path: path, SHA256: fmt.Sprintf("%x", sha256.Sum256(held))}
	}
	return h
}

// WholeHook is for an entry of a directory that several tasks send, so that none has all its entries.
// The listing may be nil, and the file zero.
func (l *Listing) WholeHook(name string, file Origin) Hook {
	if l == nil {
		return NewHook(file)
	}
	return Hook{file, Listing{l.Origin, 1}, name}
}

// isIncidental reports whether an entry is one that editors, git or tee write while the user waits for a run.
func isIncidental(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		for _, pattern := range []string{".git", ".idea", ".DS_Store", ".*.sw?", ".#*", "#*#", "*~"} {
			matches, _ := filepath.Match(pattern, part) // the patterns are valid
			if matches {
				return true
			}
		}
	}
	return strings.HasSuffix(name, ".log")
}
