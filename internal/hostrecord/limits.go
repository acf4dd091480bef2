package hostrecord

import (
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// The limits of a record. The manual states them.
const (
	MaxAge       = 30 * 24 * time.Hour
	MaxRuns      = 100
	MaxTreePaths = 2000      // below a directory that a change declares as a whole
	LeastFree    = 16 << 20  // bytes that its disk must have left
	maxLogBytes  = 4 << 20   // of the logs of earlier runs
	maxCopyBytes = 256 << 20 // of the copies of earlier runs
)

// ReadFree sets $_rec_x to the KiB that are free in the current directory, and $_rec_y to the inodes if the
// file system has a limit on those. It replaces the positional parameters. It prefers stat(1), since the df(1)
// of BusyBox fails in a chroot.
const ReadFree sh.Script = `set -- $(stat -f -c '%a %S %c %d' .)
case $#:$1$2$3$4 in
  4:*[!0-9]* | [!4]*) set -- $(df -Pk . | tail -n 1); _rec_x=${4-} ;;
  *) _rec_x=$(($1 * $2 / 1024)); [ "$3" = 0 ] || _rec_y=$4 ;;
esac
case $_rec_x in '' | *[!0-9]*) _rec_x=0 ;; esac
`

// Folding replaces the oldest logs with an index.
type Folding struct {
	Number string // of the last run that it drops, as in the names of files
	Index  string // the content of the new index
}

// Fold returns what a run that is about to write has to do to keep the record within its limits, or false.
// The latest run is only dropped for its age, and the one that is being undone never.
func (r *Record) Fold(by Run) (f Folding, needed bool) {
	var logBytes int
	var copyBytes int64
	for _, l := range r.Logs {
		logBytes += l.size
		copyBytes += l.copied
	}
	n := 0
	for ; n < len(r.Logs); n++ {
		l := r.Logs[n]
		left := len(r.Logs) - n
		tooMuch := left >= MaxRuns || left > 1 && (logBytes > maxLogBytes || copyBytes > maxCopyBytes)
		tooOld := by.Time.Sub(l.Time) > MaxAge
		if l.ID == by.ID || l.ID == by.Undoes || !tooMuch && !tooOld {
			break
		}
		logBytes -= l.size
		copyBytes -= l.copied
	}
	for n > 0 && n < len(r.Logs) && r.Logs[n].number == r.Logs[n-1].number { // runs that started together
		n--
	}
	if n == 0 {
		return Folding{}, false
	}
	s := r.index.with(r.Logs[:n])
	return Folding{Number: fmt.Sprintf("%06d", s.number), Index: s.text()}, true
}
