package convertcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
)

// checkTarget returns why a package may not be written to a directory, or nil. Real is that directory as
// [write] gets it.
func checkTarget(dir, real string, force bool) error {
	found, err := os.ReadDir(real)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case isRole(real):
		return fmt.Errorf("%s is an Ansible role; choose another directory", dir)
	case len(found) > 0 && !force:
		return fmt.Errorf("%s is not empty; choose another directory, overwrite its files with --force, or only compare with --compare", dir)
	}
	return nil
}

// write puts the files into a directory, and then calls finish. After an error, or once the context
// is canceled, all is as it was. The files are first written in full to a hidden directory there,
// which the go command ignores, and then renamed. No link in the directory is followed.
func write(ctx context.Context, dir string, files []convert.File, finish func() error) (err error) {
	var w writer
	defer func() {
		if err == nil {
			err = os.RemoveAll(w.scratch)
			return
		}
		for _, undo := range slices.Backward(w.undo) {
			if failed := undo(); failed != nil { // the scratch directory may hold what was overwritten
				err = errors.Join(err, failed)
				return
			}
		}
	}()
	if err := w.mkdirAll(dir); err != nil {
		return err
	}
	w.scratch, err = os.MkdirTemp(dir, ".hrun-convert-")
	if err != nil {
		return err
	}
	w.undo = append(w.undo, func() error { return os.RemoveAll(w.scratch) })
	staged := filepath.Join(w.scratch, "new")
	if err := stage(ctx, staged, files); err != nil {
		return err
	}
	if err := w.merge(staged, dir); err != nil {
		return err
	}
	return finish()
}

// writer makes changes that it can undo.
type writer struct {
	scratch string
	undo    []func() error
}

func (w *writer) mkdirAll(dir string) error {
	if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := w.mkdirAll(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o777); err != nil {
		return err
	}
	w.undo = append(w.undo, func() error { return os.Remove(dir) })
	return nil
}

// stage writes the files to a new directory, which neither their names nor links can lead out of.
func stage(ctx context.Context, dir string, files []convert.File) error {
	if err := os.Mkdir(dir, 0o777); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	for _, f := range files {
		if err := errors.Join(ctx.Err(), root.MkdirAll(filepath.Dir(f.Name), 0o777)); err != nil {
			return err
		}
		if f.Mode&fs.ModeSymlink != 0 {
			err = root.Symlink(string(f.Data), f.Name)
		} else if err = root.WriteFile(f.Name, f.Data, f.Mode.Perm()); err == nil {
			err = root.Chmod(f.Name, f.Mode.Perm()) // whatever the umask: "mode: preserve" passes it on to hosts
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// merge moves what one directory holds into another, and sets aside what it replaces.
func (w *writer) merge(from, to string) error {
	staged, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range staged {
		source, target := filepath.Join(from, e.Name()), filepath.Join(to, e.Name())
		switch old, missing := os.Lstat(target); {
		case missing != nil:
			err = w.rename(source, target)
		case old.IsDir() && e.IsDir():
			err = w.merge(source, target)
		case old.IsDir():
			err = fmt.Errorf("%s is a directory; remove it, since the package has a file of that name", target)
		default:
			if err = w.rename(target, filepath.Join(w.scratch, strconv.Itoa(len(w.undo)))); err == nil {
				err = w.rename(source, target)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	w.undo = append(w.undo, func() error { return os.Rename(to, from) })
	return nil
}
