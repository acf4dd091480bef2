// Package ndjson reports a run as one JSON object per line, as described in
// docs/reference/json.md. Within a version, fields may be added, but never renamed or redefined.
package ndjson

import (
	"encoding/json"
	"io"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// Version is the version of the format, "v" in every object.
const Version = report.JSONVersion

// Reporter writes events as they come. It is safe for concurrent use.
type Reporter struct {
	mu      sync.Mutex
	encoder *json.Encoder
	parts   *reporttext.Parts
	err     error
}

// New returns a reporter that writes to w. Nothing else may write to w.
func New(w io.Writer) *Reporter {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false) // diffs of configuration are full of < and &
	return &Reporter{encoder: e, parts: &reporttext.Parts{}}
}

// Report writes the event. Progress events are for live displays and are
// left out. The parts of a task become one object.
func (r *Reporter) Report(e report.Event) {
	switch e.Kind {
	case report.Task:
		r.mu.Lock()
		whole, complete := r.parts.Join(e)
		r.mu.Unlock()
		if complete {
			r.write(whole)
		}
	case report.Skip, report.Host, report.Warning, report.NewHostKey, report.Done:
		r.write(e)
	}
}

// Err returns the first write error, after which nothing more is written.
func (r *Reporter) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}

func (r *Reporter) write(object any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err == nil {
		r.err = r.encoder.Encode(object)
	}
}

// head holds the fields common to all objects.
type head struct {
	V    int       `json:"v"`
	Time time.Time `json:"time"` // RFC 3339 with nanoseconds
	Kind string    `json:"kind"`
}

func newHead(at time.Time, kind string) head { return head{Version, at, kind} }

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
