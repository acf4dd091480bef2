package history

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
)

// pause is the time between writes, so that a busy run writes in batches.
const pause = 10 * time.Millisecond

// Journal writes a record while its run is in progress, so that a run that is killed leaves one.
// All I/O happens in the background: a run never waits for the disk.
type Journal struct {
	*record.Recorder
	ending       chan struct{}
	done         chan error
	closeTimeout time.Duration // for the disk, once the run has ended
}

// Begin starts to write what the recorder gets, and prunes the history.
func (s Store) Begin(head record.Head, r *record.Recorder) *Journal {
	j := &Journal{Recorder: r, ending: make(chan struct{}), done: make(chan error, 1), closeTimeout: 2 * time.Second}
	go func() { j.done <- j.write(s, head) }()
	return j
}

// Close ends the record, and returns why it is missing or incomplete.
func (j *Journal) Close(at time.Time, how record.Ending) error {
	j.End(at, how)
	close(j.ending)
	select {
	case err := <-j.done:
		return err
	case <-time.After(j.closeTimeout):
		return errors.New("the disk does not respond")
	}
}

func (j *Journal) write(s Store, head record.Head) error {
	path := filepath.Join(s.Dir, head.Started.UTC().Format(timeLayout)+"-"+head.ID+suffix)
	w, err := create(path)
	if err == nil {
		if err = cmp.Or(json.NewEncoder(w.zip).Encode(head), w.put(j.Take())); err != nil {
			_ = os.Remove(path)
		}
		defer func() { _ = w.file.Close() }() // every write has been checked
	}
	// Small records cannot exceed the limit on bytes, so only a large one adds up the sizes, below.
	// A few others do too, because the large ones may have been killed.
	s.prune(head.Started, err != nil || rand.N(20) == 0)
	if err != nil {
		return err
	}
	if err := j.follow(w); err != nil {
		_ = os.Rename(path, strings.TrimSuffix(path, suffix)+partialSuffix) // or else it seems killed
		return err
	}
	if info, err := w.file.Stat(); err == nil && info.Size()*int64(s.Keep.Runs) > s.Keep.Bytes {
		s.prune(head.Started, true)
	}
	return nil
}

// follow writes each batch, up to the last one.
func (j *Journal) follow(w *writer) error {
	for !w.ended {
		<-j.Updated()
		if err := w.put(j.Take()); err != nil {
			return err
		}
		select {
		case <-j.ending:
		case <-time.After(pause):
		}
	}
	return nil
}

// writer appends to a record. After each batch, the file can be read up to there.
type writer struct {
	file   *os.File
	buffer *bufio.Writer
	zip    *gzip.Writer
	ended  bool
}

func create(path string) (*writer, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	_ = syscall.Flock(int(file.Fd()), syscall.LOCK_EX) // without locks, a run in progress seems killed
	w := &writer{file: file, buffer: bufio.NewWriter(file)}
	w.zip, _ = gzip.NewWriterLevel(w.buffer, gzip.BestSpeed) // the level is valid
	return w, nil
}

func (w *writer) put(b record.Batch) error {
	if err := json.NewEncoder(w.zip).Encode(b); err != nil {
		return err
	}
	flush := w.zip.Flush
	w.ended = b.End != nil
	if w.ended {
		flush = w.zip.Close
	}
	if err := flush(); err != nil {
		return err
	}
	return w.buffer.Flush()
}
