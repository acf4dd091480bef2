package scaffold

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

type file struct{ name, text string }

// create writes new files into dir, and creates directories as needed. If one of them exists or cannot
// be written, it leaves nothing behind. Otherwise undo removes all that it has created.
func create(dir string, files []file) (undo func(), err error) {
	var created []string // parents first
	remove := func() {
		for _, path := range slices.Backward(created) {
			_ = os.Remove(path) // a directory stays if someone else has put a file there
		}
	}
	defer func() {
		if err != nil {
			remove()
		}
	}()
	for _, f := range files {
		path := filepath.Join(dir, f.name)
		created = append(created, missingParents(path)...)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return nil, err
		}
		out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if errors.Is(err, fs.ErrExist) {
			return nil, errors.New(path + " already exists; choose another directory")
		} else if err != nil {
			return nil, err
		}
		created = append(created, path)
		_, err = out.WriteString(f.text)
		if err := errors.Join(err, out.Close()); err != nil {
			return nil, err
		}
	}
	return remove, nil
}

// missingParents returns the outermost one first.
func missingParents(path string) (dirs []string) {
	for dir := filepath.Dir(path); isMissing(dir) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		dirs = slices.Insert(dirs, 0, dir)
	}
	return dirs
}

func isMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}
