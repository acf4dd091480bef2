package vaultcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// change is new content for a file, a device or standard output.
type change struct {
	name string
	data []byte

	private bool // only its owner may use the new file

	guarded bool   // the file must still be as it was
	was     []byte // its content
	absent  bool   // or that it did not exist

	// Set by stage.
	path, staged string
	links        uint64 // to the old file
}

// write stages all files before it replaces any. Each is replaced atomically.
func write(ctx context.Context, in *invocation.Invocation, changes []change) error {
	defer discard(changes)
	var dirs []string
	for i := range changes {
		c := &changes[i]
		if err := c.stage(); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		if c.staged != "" {
			dirs = append(dirs, filepath.Dir(c.path))
		}
	}
	slices.Sort(dirs) // so that two runs never wait for each other
	var locks []*os.File
	for _, dir := range slices.Compact(dirs) {
		if d, err := os.Open(dir); err == nil {
			defer d.Close()
			_ = syscall.Flock(int(d.Fd()), syscall.LOCK_EX) // not every file system can
			locks = append(locks, d)
		}
	}
	err := context.Cause(ctx)
	for _, c := range changes {
		err = errors.Join(err, c.verify())
	}
	if err != nil {
		return err
	}
	for i := range changes {
		if err := changes[i].commit(in); err != nil {
			for _, c := range changes[:i] {
				if c.path != "" {
					_ = in.Note("%s has already been replaced", c.name)
				}
			}
			return err
		}
	}
	for _, d := range locks {
		if err := d.Sync(); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, errors.ErrUnsupported) {
			in.Warn(fmt.Sprintf("the new content may not survive a crash: %v", err))
		}
	}
	return nil
}

func discard(changes []change) {
	for _, c := range changes {
		if c.staged != "" {
			_ = os.Remove(c.staged) // there is a better error to report
		}
	}
}

// resolve follows symbolic links, even to a file that does not exist yet.
func resolve(name string) (string, error) {
	for range 40 {
		dir, base := filepath.Split(name) // Dir would remove ".." without regard to links
		dir, err := filepath.EvalSymlinks(dir + ".")
		if err != nil {
			return "", err
		}
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(paths.Real("."), dir)
		}
		path := filepath.Join(dir, base)
		if name, err = os.Readlink(path); err != nil {
			return path, nil
		}
		if fileowner.WorldWritable(dir) && !fileowner.Trusted(fileowner.Of(path)) { // as the kernel's protected_symlinks
			return "", fmt.Errorf("the link %s belongs to another user, in a directory that anyone can write to", path)
		}
		if !filepath.IsAbs(name) {
			name = dir + "/" + name
		}
	}
	return "", syscall.ELOOP
}

// stage writes the content to a hidden file beside the target, with the target's attributes.
// It does nothing for a stream.
func (c *change) stage() error {
	old, err := os.Stat(c.name)
	switch {
	case c.name == stream, !c.guarded && (c.name == "/dev/stdout" || c.name == "/dev/stderr" || strings.HasPrefix(c.name, "/dev/fd/")):
		return nil
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case !old.Mode().IsRegular() && (c.guarded || old.IsDir()):
		return errors.New("it is not a regular file, so it cannot be replaced")
	case !old.Mode().IsRegular():
		return nil
	}
	c.path, err = resolve(c.name)
	if err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(c.path), ".hrun-vault-*~") // mode 0600
	if err != nil {
		return err
	}
	c.staged = f.Name()
	if _, err = f.Write(c.data); err == nil && old != nil {
		err = c.inherit(f, old)
	}
	return errors.Join(err, f.Sync(), f.Close())
}

// inherit gives f the owner, the mode and the extended attributes of the old file. On Linux,
// those include its ACL.
func (c *change) inherit(f *os.File, old fs.FileInfo) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	want, has := old.Sys().(*syscall.Stat_t), info.Sys().(*syscall.Stat_t)
	c.links = uint64(want.Nlink)
	if want.Uid != has.Uid || want.Gid != has.Gid {
		if err := f.Chown(int(want.Uid), int(want.Gid)); err != nil {
			return fmt.Errorf("cannot keep its owner and group: %w", errors.Unwrap(err))
		}
	}
	names, value := make([]byte, 1<<16), make([]byte, 1<<16)
	if n, err := unix.Listxattr(c.path, names); err == nil {
		for name := range strings.SplitSeq(string(names[:n]), "\x00") {
			if c.private && name == "system.posix_acl_access" {
				continue
			}
			if n, err := unix.Getxattr(c.path, name, value); err == nil {
				_ = unix.Fsetxattr(int(f.Fd()), name, value[:n], 0) // some are the system's to set
			}
		}
	}
	if c.private {
		return f.Chmod(old.Mode() &^ 0o077)
	}
	return f.Chmod(old.Mode())
}

// verify returns an error if something else has written the file since it was read.
func (c change) verify() error {
	if !c.guarded || c.staged == "" {
		return nil
	}
	now, err := os.ReadFile(c.path)
	switch absent := errors.Is(err, fs.ErrNotExist); {
	case err != nil && !absent:
		return err
	case absent != c.absent || !bytes.Equal(now, c.was):
		return fmt.Errorf("%s has been changed by something else in the meantime", c.name)
	}
	return nil
}

func (c *change) commit(in *invocation.Invocation) error {
	switch {
	case c.name == stream:
		if _, err := in.Stdout.Write(c.data); err != nil {
			return &cmderr.ReportError{Err: err}
		}
		return nil
	case c.staged == "":
		f, err := os.OpenFile(c.name, os.O_WRONLY|os.O_APPEND, 0)
		if err != nil {
			return err
		}
		_, err = f.Write(c.data)
		return errors.Join(err, f.Close())
	}
	if err := os.Rename(c.staged, c.path); err != nil {
		return err
	}
	c.staged = ""
	return nil
}
