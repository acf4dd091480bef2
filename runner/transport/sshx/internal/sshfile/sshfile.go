// Package sshfile reads key files and known_hosts files, and detects changes to them.
package sshfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

// Inspect returns the files that exist, and a stamp that changes with them.
func Inspect(files []string) (present []string, stamp string, err error) {
	for _, file := range files {
		info, err := os.Stat(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, "", err
		}
		present = append(present, file)
		stamp += Stamp(file, info)
	}
	return present, stamp, nil
}

// Stamp returns the stamp that [Inspect] returns for one file.
func Stamp(file string, info fs.FileInfo) string {
	return fmt.Sprintf("%s\x00%d %d\x00", file, info.Size(), info.ModTime().UnixNano())
}

// Read reads a text file of at most limit bytes, which may be a pipe.
func Read(file string, limit int64) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(text)) > limit {
		return nil, fmt.Errorf("%s has more than %d MiB, which is the limit", file, limit>>20)
	}
	return input.Text(text), nil
}
