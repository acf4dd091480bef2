package report

import "time"

// Slowest ranks the tasks and the roles of a run by their time, the longest first.
type Slowest struct{ Tasks, Roles []Timing }

// Timing is the time of a task or a role, on the host that has spent the most on it. It
// includes all items of a loop.
type Timing struct {
	Name  string
	Stage string // empty for a role
	Place string // of a playbook's task, as FILE:LINE
	Host  string
	Spent time.Duration
}

// timing is a task or a role in a ranking.
type timing struct {
	Name    string `json:"name"`
	Stage   string `json:"stage,omitempty"`
	Place   string `json:"place,omitempty"`
	Host    string `json:"host"`
	SpentMS int64  `json:"spent_ms"`
}

func newTimings(all []Timing) (objects []timing) {
	for _, t := range all {
		objects = append(objects, timing{t.Name, t.Stage, t.Place, t.Host, t.Spent.Milliseconds()})
	}
	return objects
}
