package local

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/connect/stall"
)

// tidying is how long an upload that was called off is waited for: no signal
// ends what waits for a disk.
const tidying = 3 * time.Second

// upload stores body in a new file of mode 0600 below the directory for
// temporary files. It leaves nothing behind when it fails, unless the disk hangs.
func (c *conn) upload(ctx context.Context, body io.Reader) (path string, err error) {
	ctx, moved, stop := stall.Watch(ctx, c.stall, nil)
	defer stop()
	over := make(chan struct{})
	var stored string
	var failed error
	go func() {
		defer close(over)
		stored, failed = c.store(ctx, bounded{ctx, body, moved})
	}()
	select {
	case <-over:
	case <-ctx.Done():
		select {
		case <-over:
		case <-time.After(tidying):
			return "", fmt.Errorf("upload: %w", context.Cause(ctx))
		}
	}
	if failed != nil {
		return "", fmt.Errorf("upload: %w", failed)
	}
	return stored, nil
}

func (c *conn) store(ctx context.Context, body io.Reader) (path string, err error) {
	directory, err := filepath.Abs(os.TempDir()) // $TMPDIR may be relative
	if err != nil {
		return "", err
	}
	c.sweep.Do(func() { c.removeLeft(directory) })
	f, err := os.OpenFile(filepath.Join(directory, c.uploads.New()), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	_, err = io.Copy(f, body)
	if closeErr := f.Close(); err == nil {
		err = cmp.Or(closeErr, context.Cause(ctx)) // the caller may have stopped waiting
	}
	if err != nil {
		_ = os.Remove(f.Name())
	}
	return f.Name(), err
}

// removeLeft removes uploads left on this host by killed runs. It ignores errors, which
// must not block the upload.
func (c *conn) removeLeft(directory string) {
	entries, err := os.ReadDir(directory)
	if err != nil {
		return
	}
	for _, e := range entries {
		if c.uploads.Left(e.Name()) {
			_ = os.Remove(filepath.Join(directory, e.Name()))
		}
	}
}

// bounded is a reader that fails once its context ends. It reports progress on each
// read, since the previous chunk has been stored by then.
type bounded struct {
	ctx   context.Context
	body  io.Reader
	moved func()
}

func (b bounded) Read(p []byte) (int, error) {
	if err := context.Cause(b.ctx); err != nil {
		return 0, err
	}
	b.moved()
	return b.body.Read(p)
}
