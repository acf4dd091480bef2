// Package readcount tells whether some code has read or written a file, from the counters that Linux keeps for a process.
//
// The counters of a thread would leave out other goroutines, even those that the code starts. They also need
// [runtime.LockOSThread], which crashes a program that resumes an earlier [iter.Pull].
package readcount

import (
	"fmt"
	"math"
	"syscall"
)

// counts are those of all threads, and of the children that have ended.
type counts struct{ bytesRead, bytesWritten, reads, writes int64 }

// wakeupSize is what Go's scheduler writes and then reads, in bytes, to wake one of its threads.
const wakeupSize = 8

// MayRead calls a function, and reports false if the process has read no data meanwhile. Listing a directory is
// not a read. It reports true on other systems, and if any goroutine has read anything. The Go runtime
// also reads occasionally, so a single call can give a false positive.
func MayRead(fn func()) bool {
	return MayReadMore(func() int64 {
		fn()
		return 0
	})
}

// MayReadMore is like MayRead, but the function returns a number of bytes that it has read and that do not count.
func MayReadMore(fn func() (known int64)) bool {
	before, size := current()
	known := fn()
	after, sizeAfter := current()
	if size == 0 || sizeAfter == 0 {
		return true
	}
	during := counts{
		bytesRead:    after.bytesRead - before.bytesRead - size - known, // a kernel that does not count gives a negative number
		bytesWritten: after.bytesWritten - before.bytesWritten,
		reads:        after.reads - before.reads - 1,
		writes:       after.writes - before.writes,
	}
	if known > 0 { // those have taken any number of calls
		during.reads = during.writes
	}
	return during.bytesRead != 0 && !during.onlyWakeups()
}

// MostWritten calls a function, and returns how many bytes the process has written meanwhile. On other systems
// it returns [math.MaxInt64].
func MostWritten(fn func()) int64 {
	before, size := current()
	fn()
	after, sizeAfter := current()
	if size == 0 || sizeAfter == 0 || after.bytesRead == 0 {
		return math.MaxInt64
	}
	return after.bytesWritten - before.bytesWritten
}

// onlyWakeups also compares the numbers of calls, so that it does not mistake an 8-byte file for a wakeup.
func (c counts) onlyWakeups() bool {
	return c.reads == c.writes && c.bytesRead == c.bytesWritten && c.bytesRead == wakeupSize*c.reads
}

// current makes exactly one read, which the counts do not include yet, and returns its size, or 0 on failure.
func current() (c counts, size int64) {
	fd, err := syscall.Open("/proc/self/io", syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return c, 0
	}
	defer func() { _ = syscall.Close(fd) }() // it was only read
	text := make([]byte, 512)
	n, err := syscall.Read(fd, text)
	if err != nil {
		return c, 0
	}
	_, err = fmt.Sscanf(string(text[:n]), "rchar: %d\nwchar: %d\nsyscr: %d\nsyscw: %d", &c.bytesRead, &c.bytesWritten, &c.reads, &c.writes)
	if err != nil {
		return c, 0
	}
	return c, int64(n)
}
