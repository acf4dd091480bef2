package openwatch

import (
	"encoding/binary"
	"maps"

	"golang.org/x/sys/unix"
)

// Unread calls a function, and returns those of some files whose earlier content no process has read meanwhile.
// It leaves out any that it cannot watch.
func Unread(files []string, fn func()) map[string]bool {
	if len(files) == 0 {
		fn()
		return nil
	}
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		fn()
		return nil
	}
	defer func() { go release(fd) }()
	watches := map[string]int32{}
	for _, path := range files {
		watch, err := unix.InotifyAddWatch(fd, path, unix.IN_ACCESS|unix.IN_MODIFY|unix.IN_ONESHOT)
		if err == nil {
			watches[path] = int32(watch)
		}
	}
	fn()
	const eventsPerWatch = 2 // the first use, and the end of the watch
	events := make([]byte, eventsPerWatch*unix.SizeofInotifyEvent*len(files))
	size, _ := unix.Read(fd, events) // -1 if there are none
	for at := 0; at < size; at += unix.SizeofInotifyEvent {
		var e unix.InotifyEvent
		_, err := binary.Decode(events[at:], binary.NativeEndian, &e)
		if err != nil || e.Mask&unix.IN_Q_OVERFLOW != 0 {
			return nil
		}
		if e.Mask&unix.IN_ACCESS != 0 {
			maps.DeleteFunc(watches, func(_ string, watch int32) bool { return watch == e.Wd })
		}
	}
	unread := map[string]bool{}
	for path := range watches {
		unread[path] = true
	}
	return unread
}
