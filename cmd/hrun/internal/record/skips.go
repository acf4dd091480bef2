package record

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/reporttext"
)

// skips holds the tasks that do not apply. In a run with nothing to do they may be most of the
// events, so they are told apart without being encoded, and are written with the next batch.
type skips struct {
	numbers    map[string]int // of the distinct events
	size, seen int
}

func (r *Recorder) keepSkip(e Entry, host int, at int64) {
	texts := []string{e.Stage, e.ID, e.Task, e.Source, e.Found}
	if c := e.Condition; c != nil {
		texts = append(texts, c.Text)
		for _, v := range c.Values {
			texts = append(texts, v.Name, v.Text)
		}
	}
	all, key := &r.skips, strings.Join(texts, "\x00")
	n, known := all.numbers[key]
	if all.seen >= maxSkips || !known && all.size > maxSkipBytes {
		r.end.OmittedSkips++
		return
	}
	if !known {
		if all.numbers == nil {
			all.numbers = map[string]int{}
		}
		n = r.distinct()
		all.numbers[key], all.size = n, all.size+len(key)
		r.batch.Events = append(r.batch.Events, r.policy.apply(e))
	}
	r.batch.Seen = append(r.batch.Seen, [4]int64{int64(n), int64(host), at, 0})
	all.seen++
}

// SkipNotes tells a reader of the tasks that did not apply if the record lacks some.
func (r *Run) SkipNotes() []string {
	if r.omittedSkips == 0 {
		return nil
	}
	return []string{"The record had no room for " + reporttext.Plural(r.omittedSkips, "skipped task") + ". The counts include them."}
}
