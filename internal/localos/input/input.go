// Package input reads files, FIFOs, devices, stdin and program output. Every read has a
// size limit and can be canceled.
package input

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
)

// Size limits per file or program, in bytes.
const (
	Inventory = 256 << 20 // inventories, variables and lists of hosts
	UserData  = 16 << 20  // cloud-init data
	Secret    = 1 << 20   // passwords, keys and other secrets
)

// TooLongError reports input that exceeds its limit.
type TooLongError struct {
	Name  string // of the file or program
	Limit int    // in bytes
}

func (e *TooLongError) Error() string {
	return fmt.Sprintf("%s exceeds the limit of %s", e.Name, size(e.Limit))
}

// size formats a byte count.
func size(bytes int) string {
	if bytes >= 1<<20 && bytes%(1<<20) == 0 {
		return fmt.Sprintf("%d MiB", bytes>>20)
	}
	return fmt.Sprintf("%d bytes", bytes)
}

// File returns a file's contents. If the context ends while it waits for a FIFO, it
// returns the context's cause.
func File(ctx context.Context, path string, limit int) ([]byte, error) {
	data, err := waitFor(ctx, func() ([]byte, error) {
		f, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		info, err := f.Stat()
		if err != nil {
			return nil, err
		}
		return read(f, path, limit, int(min(info.Size(), int64(limit))))
	})
	if seen := WatchOf(ctx).File; err == nil && seen != nil && limit == Inventory {
		seen(path, data)
	}
	return data, err
}

// All is like [File] for a reader. The name appears in errors.
func All(ctx context.Context, r io.Reader, name string, limit int) ([]byte, error) {
	return waitFor(ctx, func() ([]byte, error) { return read(r, name, limit, 0) })
}

// Line returns the next line without its terminator, or [io.EOF].
func Line(ctx context.Context, r *bufio.Reader, name string, limit int) ([]byte, error) {
	return waitFor(ctx, func() ([]byte, error) {
		var line []byte
		for {
			part, err := r.ReadSlice('\n')
			line = append(line, part...)
			switch {
			case len(line) > limit:
				return nil, &TooLongError{name, limit}
			case errors.Is(err, bufio.ErrBufferFull):
			case errors.Is(err, io.EOF) && len(line) > 0, err == nil:
				return bytes.TrimRight(line, "\r\n"), nil
			default:
				return nil, err
			}
		}
	})
}

// read reads r to the end; expected is a size hint.
func read(r io.Reader, name string, limit, expected int) ([]byte, error) {
	var data bytes.Buffer
	data.Grow(expected + bytes.MinRead) // ReadFrom reallocates unless MinRead bytes are free
	_, err := data.ReadFrom(io.LimitReader(r, int64(limit)+1))
	if err == nil && data.Len() > limit {
		return nil, &TooLongError{name, limit}
	}
	return data.Bytes(), err
}

// waitFor returns the result of read, or the context's cause. A blocked read cannot be
// interrupted, so it is abandoned.
func waitFor(ctx context.Context, read func() ([]byte, error)) ([]byte, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if ctx.Done() == nil {
		return read()
	}
	type result struct {
		data []byte
		err  error
	}
	results := make(chan result, 1)
	go func() {
		data, err := read()
		results <- result{data, err}
	}()
	select {
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case r := <-results:
		return r.data, r.err
	}
}
