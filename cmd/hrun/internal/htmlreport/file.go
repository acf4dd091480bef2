package htmlreport

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/localos/atomicfile"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

const temporaryPrefix = ".hrun-report-"

// Check returns an error if [Save] could not write to path. It changes nothing.
func Check(path string) error {
	if isStream(path) { // to open a pipe and close it would end its reader
		return nil
	}
	path = paths.Real(path)
	if err := checkWritable(path); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(path), temporaryPrefix)
	if err != nil {
		return about(path, err)
	}
	return cmp.Or(file.Close(), os.Remove(file.Name()))
}

// Save writes the page to a private file, since it has diffs, which then replaces the file at
// path. A device or a pipe is written to directly.
func Save(path string, run *record.Run) error {
	if isStream(path) {
		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return cmp.Or(Write(file, run), file.Close())
	}
	path = paths.Real(path)
	if err := checkWritable(path); err != nil {
		return err
	}
	err := atomicfile.WriteFunc(path, atomicfile.Options{Prefix: temporaryPrefix}, func(f *os.File) error { return Write(f, run) })
	return about(path, err)
}

func isStream(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular() && !info.IsDir()
}

// checkWritable returns an error if path is a directory or is write-protected.
func checkWritable(path string) error {
	old, err := os.OpenFile(path, os.O_WRONLY, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		_ = old.Close() // nothing was written
	}
	return err
}

// about makes an error name the page instead of its temporary file.
func about(path string, err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return &fs.PathError{Op: failed.Op, Path: path, Err: failed.Err}
	}
	return err
}
