// Package filestamp tells whether a file has changed since it was read, mostly without reading it again.
package filestamp

import (
	"crypto/sha256"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// tick is the coarsest resolution that the times of a file system may have.
const tick = 2 * time.Second

// MaxLag is how far the times of files may lag behind the clock.
const MaxLag = 20 * time.Millisecond

// Stamp is the state of a file or a directory, which need not exist.
type Stamp struct {
	path   string
	status status

	// A second change within the same tick would leave the status as it is, so a file that has
	// changed recently is compared by its content.
	recent bool
	digest [sha256.Size]byte
}

// status includes the time of the last change of the inode, which no program can set.
type status struct {
	device, inode     uint64
	kind              uint32 // 0 if there is no such file
	size              int64
	modified, changed unix.Timespec
}

// Take returns the stamp of a path. Call it before reading the file.
func Take(path string) Stamp {
	s := Stamp{path: path, status: statusOf(path)}
	s.recent = s.status.isRecent()
	if s.recent {
		s.digest = s.content()
	}
	return s
}

// Current reports whether the file is still as it was.
func (s Stamp) Current() bool {
	return statusOf(s.path) == s.status && (!s.recent || s.content() == s.digest)
}

// Renew is like Current, for a stamp that is tested often. If the file's last change is older than a tick, it
// updates the stamp so that later tests do not read the file.
func (s *Stamp) Renew() (current bool) {
	hasAged := !s.status.isRecent()
	current = s.Current()
	if current && hasAged {
		s.recent = false
	}
	return current
}

func (s status) isRecent() bool { return time.Since(time.Unix(s.changed.Unix())) < tick }

// ChangedSince reports whether a file or its attributes have changed since about some time. It can miss that on
// a file system with coarse times, or with a clock of its own.
func ChangedSince(path string, since time.Time) bool { return ChangedAfter(path, since.Add(-MaxLag)) }

// ChangedAfter is like [ChangedSince], but exact for a time from [Now].
func ChangedAfter(path string, t time.Time) bool {
	s := statusOf(path)
	return time.Unix(s.changed.Unix()).After(t)
}

func statusOf(path string) status {
	var st unix.Stat_t
	err := unix.Stat(path, &st)
	for err == unix.EINTR {
		err = unix.Stat(path, &st)
	}
	if err != nil {
		return status{}
	}
	s := status{device: uint64(st.Dev), inode: st.Ino, kind: uint32(st.Mode) & unix.S_IFMT}
	if s.kind == unix.S_IFREG || s.kind == unix.S_IFDIR { // a pipe can be read only once
		s.size, s.modified, s.changed = st.Size, st.Mtim, st.Ctim
	}
	return s
}

// content returns the digest of a file's bytes or of a directory's names. Whoever reads the file
// reports its errors.
func (s Stamp) content() [sha256.Size]byte {
	sum := sha256.New()
	if s.status.kind == unix.S_IFDIR {
		entries, _ := os.ReadDir(s.path)
		for _, e := range entries {
			_, _ = io.WriteString(sum, e.Name()+"/")
		}
	} else if f, err := os.Open(s.path); err == nil {
		defer f.Close()
		_, _ = io.CopyN(sum, f, s.status.size)
	}
	return [sha256.Size]byte(sum.Sum(nil))
}
