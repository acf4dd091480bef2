package interp

import (
	"cmp"
	"errors"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// A task fails its host if it lacks something on the control node; see package unmet. That ends its loop
// and its attempts, and neither ignore_errors, failed_when, rescue nor clear_host_errors applies.
//
// The always sections around it do run, as after any failure, since they put back what their blocks have
// taken away, such as a host's place in a load balancer. Nothing in them makes the host succeed.

// rescues reports whether a rescue follows if a task in the scope fails with an error.
func (sc *scope) rescues(err error) bool { return sc.rescuable && !unmet.Is(err) }

// gravest returns the first of two errors, which may be nil, unless the second is an unmet need.
func gravest(first, second error) error {
	if unmet.Is(second) {
		return second
	}
	return cmp.Or(first, second)
}

// noteUnmet keeps clear_host_errors from clearing the host's failure if that is an unmet need.
func noteUnmet(w *walker, err error) {
	if unmet.Is(err) && w.ahead == nil {
		w.run.with(w.host, func(h *hostState) { h.unmet = true })
	}
}

// markUnsupported marks the inventory's error for a connection or a setting that hrun lacks. Without the
// password of a vault, Ansible fails too.
func markUnsupported(err error) error {
	if value.IsUnsupported(err) && !errors.Is(err, value.ErrVault) && !errors.As(err, new(jinja.Undefined)) && !isUnknown(err) {
		return unmet.Mark(err)
	}
	return err
}
