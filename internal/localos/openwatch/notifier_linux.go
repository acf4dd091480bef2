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
	// The kernel merges equal events in a row, so two closes need the open between them.
	watch, err := unix.InotifyAddWatch(n.fd, dir, unix.IN_OPEN|unix.IN_CLOSE_NOWRITE|unix.IN_ONLYDIR)
	if err == nil {
		n.dirs[int32(watch)] = dir
	}
	return !errors.Is(err, unix.ENOSPC)
}

// queued returns the size of the events so far.
func (n *notifier) queued() (size int) {
	if n.dirs != nil {
		size, _ = unix.IoctlGetInt(n.fd, unix.TIOCINQ) // cannot fail for inotify
	}
	return size
}

func (n *notifier) stop(marks []mark) []Read {
	if n.dirs == nil {
		return nil
	}
	events := make([]byte, n.queued()) // others may go on opening files
	fd, dirs := n.fd, n.dirs
	*n = notifier{}
	defer func() { go release(fd) }()
	if len(events) == 0 {
		return nil
	}
	size, err := unix.Read(fd, events)
	if err != nil {
		return nil
	}
	return readsIn(events[:size], dirs, marks)
}

// release closes an inotify instance, which takes tens of milliseconds.
func release(fd int) { _ = unix.Close(fd) } // nothing was written

func readsIn(events []byte, dirs map[int32]string, marks []mark) (all []Read) {
	latest, openedAt := 0, map[string]int{}
	for at := 0; at < len(events); {
		for len(marks) > 0 && marks[0].queued <= at {
			latest, marks = marks[0].value, marks[1:]
		}
		var e unix.InotifyEvent
		size, err := binary.Decode(events[at:], binary.NativeEndian, &e)
		if err != nil || e.Mask&unix.IN_Q_OVERFLOW != 0 {
			return nil
		}
		name := bytes.TrimRight(events[at+size:][:e.Len], "\x00")
		at += size + int(e.Len)
		path := filepath.Join(dirs[e.Wd], string(name))
		if _, isOpen := openedAt[path]; !isOpen {
			openedAt[path] = latest
		}
		if e.Mask == unix.IN_CLOSE_NOWRITE {
			all = append(all, Read{path, openedAt[path]})
			delete(openedAt, path)
		}
	}
	return all
}
