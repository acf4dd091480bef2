package runner

import (
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// accepts reports whether the host accepts a warning. For a name that the inventory does not
// have, such as "", all its hosts must.
func (q *request) accepts(host string, name warning.Name) bool {
	if h, listed := q.inv.Host(host); listed {
		return warning.Accepted(name, h)
	}
	return warning.Accepted(name, roster.Hosts(q.inv)...)
}

// refuses reports whether a warning fails the run.
func (q *request) refuses(name warning.Name) bool {
	return warning.Refused(name, roster.Hosts(q.inv)...)
}
