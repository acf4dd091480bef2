package history

import (
	"compress/gzip"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
)

// A record's name is TIME-ID and a suffix, so names sort by age.
const (
	timeLayout    = "20060102T150405.000000Z"
	suffix        = ".json.gz"
	partialSuffix = ".partial" + suffix // after a write has failed
)

// NewID returns an ID for a run.
func NewID() string {
	var id [4]byte
	_, _ = rand.Read(id[:]) // it never fails
	return hex.EncodeToString(id[:])
}

// File is a record that has not been read.
type File struct {
	ID      string
	Started time.Time

	path string
}

// Files returns the records, newest first. It ignores other files in the directory.
func (s Store) Files() ([]File, error) {
	dir, err := os.Open(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer func() { _ = dir.Close() }() // it was only read
	names, err := dir.Readdirnames(0)
	slices.Sort(names)
	files := make([]File, 0, len(names))
	for _, name := range slices.Backward(names) {
		stamp, rest, _ := strings.Cut(name, "-")
		id, _, _ := strings.Cut(rest, ".")
		if started, err := time.Parse(timeLayout, stamp); err == nil && strings.HasSuffix(name, suffix) {
			files = append(files, File{id, started, s.Dir + string(filepath.Separator) + name})
		}
	}
	return files, err
}

// Read reads the record. The error wraps [fs.ErrNotExist] if it has been pruned meanwhile.
func (f File) Read() (*record.Run, error) {
	file, err := os.Open(f.path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	running := inUse(file)              // first, or a run that ends just now would seem killed
	var run *record.Run
	text, err := gzip.NewReader(file)
	if err == nil {
		run, err = record.Read(text)
	}
	switch {
	case err != nil && running: // nothing is written yet
		return nil, fs.ErrNotExist
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF): // a crash has left only the name
		run = &record.Run{Head: record.Head{ID: f.ID, Started: f.Started}, State: record.Killed}
	case err != nil:
		return nil, fmt.Errorf("cannot read %s: %w", f.path, err)
	case run.State == record.Ended, run.Detached:
	case strings.HasSuffix(f.path, partialSuffix):
		run.State = record.Incomplete
	case running:
		run.State = record.Running
	}
	return run, nil
}

// inUse reports whether a run is still writing the record. The kernel releases its lock however
// it ends, and unlike a process ID, a lock is not reused.
func inUse(file *os.File) bool {
	return errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
