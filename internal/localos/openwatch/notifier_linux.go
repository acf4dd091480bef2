package openwatch

import (
	"bytes"
	"encoding/binary"
	"errors"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// notifier is an instance of inotify, once it has a directory.
type notifier struct {
	fd   int
	dirs map[int32]string // by the number of their watch
}

// add reports false if the system allows no more watches.
func (n *notifier) add(dir string) bool {
	if n.dirs == nil {
		fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
		if err != nil {
			return false
		}
		n.fd, n.dirs = fd, map[int32]string{}
	}
	// The kernel merges equal events in a row, so two opens need the close between them.
	watch, err := unix.InotifyAddWatch(n.fd, dir, unix.IN_OPEN|unix.IN_CLOSE|unix.IN_ONLYDIR)
	if err == nil {
		n.dirs[int32(watch)] = dir
	}
	return !errors.Is(err, unix.ENOSPC)
}

func (n *notifier) stop() map[string]int {
	if n.dirs == nil {
		return nil
	}
	fd, dirs := n.fd, n.dirs
	*n = notifier{}
	defer func() { go unix.Close(fd) }() // the kernel takes tens of milliseconds

	queued, err := unix.IoctlGetInt(fd, unix.TIOCINQ) // others may go on opening files
	if err != nil || queued == 0 {
		return nil
	}
	events := make([]byte, queued)
	size, err := unix.Read(fd, events)
	if err != nil {
		return nil
	}
	return countOpens(events[:size], dirs)
}

func countOpens(events []byte, dirs map[int32]string) map[string]int {
	counts := map[string]int{}
	for len(events) > 0 {
		var e unix.InotifyEvent
		size, err := binary.Decode(events, binary.NativeEndian, &e)
		if err != nil || e.Mask&unix.IN_Q_OVERFLOW != 0 {
			return nil
		}
		name := bytes.TrimRight(events[size:size+int(e.Len)], "\x00")
		events = events[size+int(e.Len):]
		if e.Mask == unix.IN_OPEN {
			counts[filepath.Join(dirs[e.Wd], string(name))]++
		}
	}
	return counts
}
