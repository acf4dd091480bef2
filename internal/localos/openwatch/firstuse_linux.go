package openwatch

import (
	"encoding/binary"
	"maps"

	"golang.org/x/sys/unix"
)

// FirstUse watches whether files are read before they are written. It takes no function to call, since a trace
// would then attribute that function's system calls to this package.
type FirstUse struct {
	fd      int
	watches map[string]int32 // nil unless fd is open
}

// WatchFirstUse starts to watch some files. [FirstUse.Stop] must follow.
func WatchFirstUse(files []string) FirstUse {
	if len(files) == 0 {
		return FirstUse{}
	}
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return FirstUse{}
	}
	u := FirstUse{fd, map[string]int32{}}
	for _, path := range files {
		watch, err := unix.InotifyAddWatch(fd, path, unix.IN_ACCESS|unix.IN_MODIFY|unix.IN_ONESHOT)
		if err == nil {
			u.watches[path] = int32(watch)
		}
	}
	return u
}

// Stop returns the files whose earlier content no process has read. It leaves out any that it could not watch.
func (u FirstUse) Stop() (unread map[string]bool) {
	if u.watches == nil {
		return nil
	}
	defer func() { go release(u.fd) }()
	const eventsPerWatch = 2 // the first use, and the end of the watch
	events := make([]byte, eventsPerWatch*unix.SizeofInotifyEvent*len(u.watches))
	size, _ := unix.Read(u.fd, events) // -1 if there are none
	for at := 0; at < size; at += unix.SizeofInotifyEvent {
		var e unix.InotifyEvent
		_, err := binary.Decode(events[at:], binary.NativeEndian, &e)
		if err != nil || e.Mask&unix.IN_Q_OVERFLOW != 0 {
			return nil
		}
		if e.Mask&unix.IN_ACCESS != 0 {
			maps.DeleteFunc(u.watches, func(_ string, watch int32) bool { return watch == e.Wd })
		}
	}
	unread = map[string]bool{}
	for path := range u.watches {
		unread[path] = true
	}
	return unread
}
