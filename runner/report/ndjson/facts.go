package ndjson

import (
	"encoding/json"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
)

// facts holds the facts gathered from one host.
type facts struct {
	head
	Host  string                     `json:"host"`
	Facts map[string]json.RawMessage `json:"facts"`
}

// Facts writes a host's facts, keyed by name.
func (r *Reporter) Facts(at time.Time, f report.Facts) {
	all := map[string]json.RawMessage{}
	for _, fact := range f.Facts {
		all[fact.Name] = fact.Value
	}
	r.write(facts{newHead(at, "facts"), f.Host, all})
}
