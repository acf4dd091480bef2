package program

import "github.com/hrun-dev/hrun/tasks/sh"

// IsHousekeeping reports whether a task or an action only maintains hrun's own records on a host.
// Its steps do not count as a change. It says so with a method Housekeeping() bool.
func IsHousekeeping(work any) bool {
	h, ok := work.(interface{ Housekeeping() bool })
	return ok && h.Housekeeping()
}

// An Idler is an action that check mode can find needless before it is pending, such as the
// reload of a service that does not run.
type Idler interface {
	// Idle returns a read-only script that prints why the action will not be needed, or nothing.
	Idle() sh.Script
}

// idle returns the preview of a pending handler.
func (m Marker) idle() sh.Script {
	if i, ok := m.Action.(Idler); ok {
		return i.Idle()
	}
	return ""
}
