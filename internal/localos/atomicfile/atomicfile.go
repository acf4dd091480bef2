// Package atomicfile replaces a file on the control node, so that a reader sees either the old
// content or all of the new.
//
// It writes a temporary file in the same directory and renames it. So the new file has mode 0600
// and inherits nothing from the old one, and a symbolic link is replaced, not followed.
package atomicfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// Options say how a file is replaced.
type Options struct {
	// Prefix starts the name of the temporary file, which a killed process leaves behind.
	Prefix string

	// Sync flushes the content to disk before the rename, so that a power failure cannot leave a
	// partial file. It may still bring back the old one, unless the caller syncs the directory.
	Sync bool
}

// Write creates or replaces the file at path. If it fails, the old file is unchanged.
func Write(path string, data []byte, o Options) error {
	return WriteFunc(path, o, func(f *os.File) error {
		_, err := f.Write(data)
		return err
	})
}

// WriteFunc is like [Write], but passes the temporary file to fill, which must not close it.
func WriteFunc(path string, o Options, fill func(*os.File) error) error {
	f, err := os.CreateTemp(filepath.Dir(path), o.Prefix+"*")
	if err != nil {
		return err
	}
	err = fill(f)
	if err == nil && o.Sync {
		err = f.Sync()
	}
	err = errors.Join(err, f.Close())
	if err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return discard(f.Name(), err)
	}
	return nil
}

// discard removes a temporary file. Its result wraps only the cause, which callers inspect.
func discard(name string, cause error) error {
	err := os.Remove(name)
	if err != nil {
		return fmt.Errorf("%w; %v", cause, err)
	}
	return cause
}
