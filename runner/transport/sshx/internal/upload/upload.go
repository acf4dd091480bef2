// Package upload stores files on a host by SFTP.
package upload

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/stall"
	"github.com/hrun-dev/hrun/runner/transport"
)

// uploadDirectory is where uploads go: it exists on every host, and the login
// user may write there.
const uploadDirectory = "/tmp/"

// packetsAhead is how many packets of 32 KiB are on their way at once.
const packetsAhead = 64

// cleanupTimeout is how long a canceled upload is waited for.
const cleanupTimeout = 3 * time.Second

// Uploader stores the files of one connection. It is safe for concurrent use.
type Uploader struct {
	open    Opener
	stall   time.Duration
	uploads transport.Uploads
	sweep   sync.Once // of what earlier connections have uploaded and left
}

// Opener opens a session channel. wait blocks until the program on it has ended, and
// returns how it did.
type Opener func(context.Context) (channel ssh.Channel, wait func() error, err error)

// New returns an uploader for a connection to the host. An upload fails if it makes no
// progress for the stall time; 0 means the default.
func New(h inventory.Host, open Opener, stall time.Duration) *Uploader {
	return &Uploader{open: open, stall: stall, uploads: transport.NewUploads(h)}
}

// Upload stores body in a new private file and returns its path. It leaves
// nothing behind when it fails, unless the connection broke.
func (u *Uploader) Upload(ctx context.Context, body io.Reader) (string, error) {
	ctx, moved, stop := stall.Watch(ctx, u.stall, nil) // SFTP acknowledges each packet
	defer stop()
	channel, wait, err := u.open(ctx)
	if err != nil {
		return "", fmt.Errorf("upload: %w", err)
	}
	defer func() { _ = channel.Close() }() // cancels pending requests; already closed on success
	type answer struct {
		path string
		err  error
	}
	answers := make(chan answer, 1)
	go func() {
		path, err := u.store(subsystem{channel, wait, moved}, contextReader{ctx, body})
		answers <- answer{path, err}
	}()
	select {
	case a := <-answers:
		return a.path, a.err
	case <-ctx.Done():
	}
	why := fmt.Errorf("upload by SFTP: %w", context.Cause(ctx))
	if errors.As(why, new(*stall.Error)) {
		return "", why
	}
	select { // it now exits and cleans up, if the connection still allows
	case a := <-answers:
		return a.path, a.err
	case <-time.After(cleanupTimeout):
		return "", why
	}
}

// store implements Upload. The SFTP server chooses the initial mode of files and
// directories, and anyone could keep a briefly accessible file open. store therefore
// creates the file in a private directory, and moves it out once its mode is correct.
// The first upload concurrently removes leftovers from earlier connections.
func (u *Uploader) store(on subsystem, body io.Reader) (path string, err error) {
	files, err := startSFTP(on)
	if err != nil {
		return "", fmt.Errorf("upload: %w", err)
	}
	defer func() { _ = files.Close() }()
	name := u.uploads.New()
	path = uploadDirectory + name
	private := path + stagingSuffix
	if err := files.Mkdir(private); err != nil {
		return "", fmt.Errorf("upload: make %s: %w", private, explainFull(files, err))
	}
	swept := make(chan struct{})
	go func() {
		defer close(swept)
		u.sweep.Do(func() { u.removeLeftovers(files, name+stagingSuffix) })
	}()
	err = write(files, private, path, body)
	<-swept
	if err = errors.Join(err, files.RemoveDirectory(private)); err != nil {
		_ = files.Remove(path) // it may be there, or not
		return "", fmt.Errorf("upload to %s: %w", path, err)
	}
	return path, nil
}

// minFree is the free space, in bytes, at or below which a disk counts as full: roughly
// the amount in flight when a write fails.
const minFree = packetsAhead * 32 << 10

// explainFull reports a full upload disk if that may be why a request failed. SFTP has no
// error code for it.
func explainFull(files *sftp.Client, err error) error {
	var failed *sftp.StatusError
	if !errors.As(err, &failed) || failed.FxCode() != sftp.ErrSSHFxFailure {
		return err
	}
	disk, unknown := files.StatVFS(uploadDirectory)
	switch {
	case unknown != nil:
		return err
	case disk.Bavail*disk.Frsize < minFree:
		return fmt.Errorf("the disk of %s on the host is full: %w", uploadDirectory, err)
	case disk.Files > 0 && disk.Favail == 0:
		return fmt.Errorf("the disk of %s on the host has no inode left: %w", uploadDirectory, err)
	}
	return err
}

func write(files *sftp.Client, private, path string, body io.Reader) (err error) {
	if err := files.Chmod(private, 0o700); err != nil {
		return err
	}
	inside := private + "/body"
	f, err := files.OpenFile(inside, os.O_WRONLY|os.O_CREATE|os.O_EXCL)
	if err != nil {
		return explainFull(files, err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(explainFull(files, err), files.Remove(inside)) // the disk has room again after that
		}
	}()
	if err := f.Chmod(0o600); err != nil {
		return errors.Join(err, f.Close())
	}
	if _, err := f.ReadFromWithConcurrency(body, packetsAhead); err != nil {
		return errors.Join(err, f.Close())
	}
	if err := f.Close(); err != nil {
		return err
	}
	return files.Rename(inside, path) // the plain one never replaces a file
}

// contextReader is a reader that fails once its context has ended.
type contextReader struct {
	ctx  context.Context
	body io.Reader
}

func (b contextReader) Read(p []byte) (int, error) {
	if err := context.Cause(b.ctx); err != nil {
		return 0, err
	}
	return b.body.Read(p)
}
