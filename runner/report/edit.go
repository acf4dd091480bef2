package report

import "time"

// Edit is a path that is no longer as hrun has left it, according to the host's record.
type Edit struct {
	Path    string    `json:"path"`
	Removed bool      `json:"removed,omitempty"` // nothing is there now
	Run     string    `json:"run"`               // the ID of the run that last changed the path
	Time    time.Time `json:"time"`              // of that change
}
