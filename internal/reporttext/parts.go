package reporttext

import (
	"cmp"
	"encoding/hex"
	"slices"

	"github.com/hrun-dev/hrun/runner/report"
)

// Parts joins the events of a task that does its work in several parts, so that it is shown once.
// The zero value is ready for use.
type Parts struct {
	first map[string]report.Event // by host
}

// Join returns the event with the earlier parts of its task, and false if more parts follow.
func (p *Parts) Join(e report.Event) (whole report.Event, complete bool) {
	if e.Kind != report.Task {
		return e, true
	}
	if first, ok := p.first[e.Host]; ok {
		delete(p.first, e.Host)
		e.ID, e.Steps, e.Took = first.ID, append(first.Steps, e.Steps...), first.Took+e.Took
		e.Found, e.Tries = cmp.Or(e.Found, first.Found), max(e.Tries, first.Tries)
		e.Opaque, e.Provisional = e.Opaque || first.Opaque, e.Provisional || first.Provisional
		e.Edits = slices.Compact(slices.Concat(first.Edits, e.Edits))
		if first.Digest != "" {
			both := DigestOf(first.Digest, e.Digest)
			e.Digest = hex.EncodeToString(both[:])
		}
	} else if e.Continued {
		e.Steps = slices.Clone(e.Steps) // other reporters share them
	}
	if e.Continued {
		if p.first == nil {
			p.first = map[string]report.Event{}
		}
		p.first[e.Host] = e
	}
	return e, !e.Continued
}
