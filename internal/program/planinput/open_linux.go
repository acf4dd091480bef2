package planinput

import (
	"errors"

	"golang.org/x/sys/unix"
)

// hasWriter reports whether a process has a regular file open for writing, in which case Linux grants no lease
// on it. That is not known for another user's file, nor on every file system.
//
// A writer that opens the file during the lease waits for its end, or fails if it uses O_NONBLOCK. So this is
// only for the job's own files. This process then gets SIGIO, which Go ignores.
func hasWriter(path string) (has, known bool) {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return false, false
	}
	defer func() { _ = unix.Close(fd) }() // which ends the lease
	_, err = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_RDLCK)
	has = errors.Is(err, unix.EAGAIN)
	return has, has || err == nil
}
