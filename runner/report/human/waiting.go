package human

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
)

// waiting is consecutive tasks of one host that wait for the same reason. They share a line.
type waiting struct {
	first report.Event
	names []string // of all tasks
	since time.Time
}

// hold adds a waiting task to its host's series, and reports whether it did.
func (r *Reporter) hold(e report.Event) bool {
	if e.Kind != report.Task || !onlyWaits(e) || r.options.Verbose || r.urgent {
		return false
	}
	if i := r.held(e.Host); i >= 0 {
		r.waiting[i].names = append(r.waiting[i].names, e.Title())
		return true
	}
	r.waiting = append(r.waiting, waiting{e, []string{e.Title()}, time.Now()})
	return true
}

// onlyWaits reports whether there is no more to say about a task than why it waits.
func onlyWaits(e report.Event) bool {
	return e.Result == report.Waiting && len(e.Steps) == 0 && e.Accepted == ""
}

// held returns the index of the host's waiting tasks, or -1.
func (r *Reporter) held(host string) int {
	return slices.IndexFunc(r.waiting, func(w waiting) bool { return w.first.Host == host })
}

// release ends the host's series of waiting tasks, unless the event continues it.
func (r *Reporter) release(e report.Event) string {
	if e.Kind == report.Progress || routine(e) {
		return ""
	}
	i := r.held(e.Host)
	if i < 0 || r.waiting[i].includes(e) {
		return ""
	}
	text := r.waits(r.waiting[i])
	r.waiting = slices.Delete(r.waiting, i, i+1)
	return text
}

func (r *Reporter) releaseDue(now time.Time) string {
	if len(r.waiting) == 0 || now.Sub(r.waiting[0].since) < linger {
		return ""
	}
	return r.releaseAll()
}

func (r *Reporter) releaseAll() string {
	var b strings.Builder
	for _, w := range r.waiting {
		b.WriteString(r.waits(w))
	}
	r.waiting = nil
	return b.String()
}

// includes reports whether the event's task waits for the same reason.
func (w waiting) includes(e report.Event) bool {
	return onlyWaits(e) && e.Err != nil && w.first.Err != nil && e.Err.Error() == w.first.Err.Error()
}

// waits reports the tasks as one result.
func (r *Reporter) waits(w waiting) string {
	if len(w.names) == 1 {
		return r.task(w.first)
	}
	w.first.Task, w.first.Tries, w.first.Unnamed = fmt.Sprintf("%d tasks", len(w.names)), 0, false
	return r.tasks(w.first, w.names)
}
