package compile

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/stable"
)

// sources maps directories to patterns of the files that a program is built from. Unlike
// a list of files, patterns also reveal new ones, without the cost of starting go.
type sources map[string][]string

func (s sources) add(dir string, patterns ...string) {
	for _, p := range patterns {
		p = strings.TrimPrefix(p, "all:")
		if !slices.Contains(s[dir], p) {
			s[dir] = append(s[dir], p)
		}
	}
}

// addFiles ignores what is not an absolute path, such as "off".
func (s sources) addFiles(paths ...string) {
	for _, path := range paths {
		if filepath.IsAbs(path) {
			s.add(filepath.Dir(path), filepath.Base(path))
		}
	}
}

// addModules adds the files that decide which modules a directory is compiled with.
func (s sources) addModules(dir string) {
	for last := ""; dir != last; last, dir = dir, filepath.Dir(dir) {
		s.add(dir, "go.mod", "go.sum", "go.work", "vendor/modules.txt")
	}
}

// digest hashes the names and the content of all matching files, except tests.
func (s sources) digest() (string, error) {
	sum, buffer := sha256.New(), make([]byte, 32<<10)
	for _, dir := range slices.Sorted(maps.Keys(s)) {
		root := os.DirFS(dir)
		visit := func(name string, entry fs.DirEntry, err error) error {
			var f fs.File
			if err == nil && !entry.IsDir() {
				f, err = root.Open(name)
			}
			if f != nil {
				defer f.Close()
				size, _ := io.CopyBuffer(sum, struct{ io.Reader }{f}, buffer) // go reports files that it cannot read
				fmt.Fprintf(sum, "\n%s %s %d\n", stable.Quote(dir), stable.Quote(name), size)
			}
			if errors.Is(err, fs.ErrNotExist) { // such as an editor's lock, which is a dangling link
				return nil
			}
			return err
		}
		for _, pattern := range s[dir] {
			names, err := fs.Glob(root, pattern)
			for _, name := range names {
				if pattern != "*.go" || !strings.HasSuffix(name, "_test.go") {
					err = errors.Join(err, fs.WalkDir(root, name, visit))
				}
			}
			if err != nil {
				return "", fmt.Errorf("%s: %w", dir, err)
			}
		}
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}
