package report

import "time"

// Leftover says why work is pending that no task of this run has asked for: an earlier run has
// notified it, and has ended before it was done. Its fields are zero if the host has no record of them.
type Leftover struct {
	Since  time.Time `json:"since,omitzero"`   // when it was first notified
	Task   string    `json:"task,omitempty"`   // that notified it; a playbook's name is as written, without its values
	Source string    `json:"source,omitempty"` // of that task, as FILE:LINE
}
