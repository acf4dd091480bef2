// Package readcount tells whether some code has read a file, from the counters that Linux keeps for a process.
package readcount

import (
	"fmt"
	"syscall"
)

// counts are those of all threads, and of the children that have ended.
type counts struct{ bytesRead, bytesWritten, writes int64 }

// wakeupSize is what Go's scheduler writes and then reads, in bytes, to wake one of its threads.
const wakeupSize = 8

// MayRead calls a function, and reports false if the process has read no data meanwhile. Listing a directory is
// not a read. It reports true on other systems, and if any goroutine has read from a connection.
func MayRead(fn func()) bool {
	before, size := current()
	fn()
	after, sizeAfter := current()
	if size == 0 || sizeAfter == 0 {
		return true
	}
	bytes := after.bytesRead - before.bytesRead - size // a kernel that does not count gives a negative number
	onlyWakeups := bytes == wakeupSize*(after.writes-before.writes) && bytes == after.bytesWritten-before.bytesWritten
	return bytes != 0 && !onlyWakeups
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
	_, err = fmt.Sscanf(string(text[:n]), "rchar: %d\nwchar: %d\nsyscr: %d\nsyscw: %d", &c.bytesRead, &c.bytesWritten, new(int64), &c.writes)
	if err != nil {
		return c, 0
	}
	return c, int64(n)
}
