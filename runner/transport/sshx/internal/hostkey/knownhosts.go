package hostkey

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/crypto/ssh"
	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/runner/transport"
)

// FileError says that there is no place for known_hosts, as in many containers.
type FileError struct{ error }

func (e *FileError) Unwrap() error { return e.error }

// FileHint says what to do about a [*FileError].
const FileHint = "set HOME to a writable directory, or name a file with -o UserKnownHostsFile in ansible_ssh_common_args; a Go program can set HostKeys instead"

// record adds the key to the first file, unless someone else has meanwhile:
// then it must be the same key. The lock keeps out goroutines and processes
// alike, as each has the file open for itself.
func (k *Checker) record(key ssh.PublicKey) (added bool, err error) {
	file := k.files[0]
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return false, &FileError{fmt.Errorf("record the host key: %w", err)}
	}
	f, err := os.OpenFile(file, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return false, &FileError{fmt.Errorf("record the host key: %w", err)}
	}
	defer func() {
		if closeErr := f.Close(); err == nil && closeErr != nil {
			err = fmt.Errorf("record the host key: %w", closeErr)
		}
	}()
	if err := lock(f); err != nil {
		return false, fmt.Errorf("lock %s: %w", file, err)
	}
	err = k.compare(key)
	var unknown *transport.HostKeyError
	if !errors.As(err, &unknown) || unknown.Line != 0 {
		return false, err
	}
	start := make([]byte, 4)
	if n, _ := f.ReadAt(start, 0); input.IsUTF16(start[:n]) {
		return false, fmt.Errorf("record the host key: %s is UTF-16; save it as UTF-8", file)
	}
	line := recordLine(k.host, k.port, key)
	if !k.trustNew {
		k.cache.markNew(file, line)
		k.shared.Add(recordName(k.host, k.port), file, k.refusal(key))
	}
	if k.hash {
		line = k.cache.hashed(recordName(k.host, k.port)) + " " + string(ssh.MarshalAuthorizedKey(key))
	}
	if err := appendLine(f, line); err != nil {
		return false, fmt.Errorf("record the host key: %w", err)
	}
	k.cache.added(file, line)
	return true, nil
}

// isNew reports whether the key is on record only because this run has met
// the host, directly or as a bastion.
func (k *Checker) isNew(key ssh.PublicKey) bool {
	name := recordName(k.host, k.port)
	if own, _ := k.find(name); len(own) == 0 { // see [Checker.compare]
		name = recordName(k.host, "22")
	}
	if k.shared.Refusal(name, k.files...) != nil {
		return true
	}
	return k.cache.isNew(k.files[0], recordLine(k.host, k.port, key)) || k.cache.isNew(k.files[0], recordLine(k.host, "22", key))
}

// recordLine is a line of known_hosts.
func recordLine(host, port string, key ssh.PublicKey) string {
	return recordName(host, port) + " " + string(ssh.MarshalAuthorizedKey(key))
}

// lock waits for the file to be this caller's; closing it gives it back.
func lock(f *os.File) error {
	for {
		err := unix.Flock(int(f.Fd()), unix.LOCK_EX)
		if !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}

// lineFile is what appendLine needs of an [os.File].
type lineFile interface {
	io.Seeker
	io.ReaderAt
	io.Writer
	Truncate(size int64) error
}

// appendLine adds a line in a single write, after ending the last one if an
// editor has left that open. If the disk is full, no part of the line stays.
func appendLine(f lineFile, line string) error {
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	if size > 0 {
		last := make([]byte, 1)
		if _, err := f.ReadAt(last, size-1); err != nil {
			return err
		}
		if last[0] != '\n' {
			line = "\n" + line
		}
	}
	if _, err := f.Write([]byte(line)); err != nil {
		return errors.Join(err, f.Truncate(size))
	}
	return nil
}
