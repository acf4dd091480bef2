package callback

import (
	"io"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
)

// native is hrun's own output. The user sees what tasks print on purpose, whereas the log is stored, and so has
// all secrets masked.
type native struct {
	shown, logged format
}

func newNative(s *screen) *native {
	n := &native{shown: formatFor(s), logged: silent{}}
	if s.Log != nil {
		o := s.Options
		o.Stdout = s.Log.Tee(io.Discard)
		o.Stderr = io.Discard // the command logs that stream itself
		n.logged = formatFor(&screen{Options: o})
	}
	return n
}

func formatFor(s *screen) format {
	if s.JSON {
		return &document{screen: s}
	}
	return &text{screen: s}
}

func (n *native) play(p observe.Play, hasHosts bool) {
	n.logged.play(p, hasHosts)
	n.shown.play(p, hasHosts)
}

func (n *native) start(t observe.Task, alone bool) {
	n.logged.start(t, alone)
	n.shown.start(t, alone)
}

func (n *native) retry(t observe.Task, left int) {
	n.logged.retry(t, left)
	n.shown.retry(t, left)
}

func (n *native) item(r result) {
	n.logged.item(r)
	n.shown.item(r.asPrinted())
}

func (n *native) result(r result) {
	n.logged.result(r)
	n.shown.result(r.asPrinted())
}

func (n *native) finish(s *stats) {
	n.logged.finish(s)
	printed := *s
	printed.custom = s.printed
	n.shown.finish(&printed)
}

// asPrinted returns a copy with what the task prints on purpose. A failure has none, since it may go to standard
// error, and from there to the log.
func (r result) asPrinted() result {
	if r.Printed != nil && !r.failed() {
		r.Values = r.AsPrinted()
	}
	r.items = slices.Clone(r.items)
	for i, item := range r.items {
		r.items[i] = item.asPrinted()
	}
	return r
}

func (r result) prints() bool { return r.Printed != nil || slices.ContainsFunc(r.items, result.prints) }
