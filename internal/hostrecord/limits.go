package hostrecord

import (
	"fmt"
	"time"
)

// The limits of a record. The manual states them.
const (
	MaxAge       = 30 * 24 * time.Hour
	MaxRuns      = 100
	LeastFree    = 16 << 20  // bytes that its disk must have left
	maxLogBytes  = 4 << 20   // of the logs of earlier runs
	maxCopyBytes = 256 << 20 // of the copies of earlier runs
)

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
