// Package qdevice sets up a quorum device (QDevice), whose vote prevents
// split-brain by choosing the half of a partitioned cluster that continues. The
// arbiter, a host outside the cluster, runs corosync-qnetd; each node runs
// corosync-qdevice.
//
// Their TLS certificates are derived from one secret, so no host waits for another
// to issue them. A run renews them, one node at a time, once less than a third of
// their lifetime remains, so at least one run must fall within the last third of
// [Settings].Valid.
//
// An arbiter serves the clusters of only one CA; its previous certificates are
// replaced, and kept in nssdb.~N~.
package qdevice

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/recipes/corosync"
)

// Settings are the quorum device parameters that a recipe exposes. Zero fields
// take their defaults.
type Settings struct {
	// Valid is the lifetime of a new certificate, at least an hour; default: a year.
	Valid time.Duration

	// Timeout is the device's heartbeat timeout, in whole milliseconds; default: the
	// token timeout. With corosync's own 10s, an isolated node would not notice before
	// its peer takes over.
	Timeout time.Duration `hrun:"follows"`

	// SyncTimeout is how long corosync waits for the device's vote after a membership
	// change, in whole milliseconds; default: Timeout plus 2s. With corosync's
	// own 30s, the peer would have to wait for the arbiter to notice.
	SyncTimeout time.Duration `hrun:"follows"`
}

// The limits of both timeouts; see corosync-qdevice(8).
const (
	minTimeout = 2 * time.Second
	maxTimeout = 2 * time.Minute
)

// WithDefaults returns a copy with defaults in place of zero fields. token is
// corosync's token timeout. The default timeouts stay within the limits of
// [Settings.Validate].
func (s Settings) WithDefaults(token time.Duration) Settings {
	s.Valid = cmp.Or(s.Valid, 365*24*time.Hour)
	s.Timeout = cmp.Or(s.Timeout, max(min(token, cmp.Or(s.SyncTimeout, maxTimeout)), minTimeout))
	s.SyncTimeout = cmp.Or(s.SyncTimeout, min(s.Timeout+2*time.Second, maxTimeout))
	return s
}

// Validate checks the lifetime, and the timeouts against the limits of
// corosync-qdevice(8).
func (s Settings) Validate() error {
	switch {
	case s.Valid < time.Hour:
		return fmt.Errorf("a certificate lifetime of %v is too short, want at least an hour", s.Valid)
	case s.Timeout < minTimeout, s.SyncTimeout < s.Timeout, s.SyncTimeout > maxTimeout:
		return fmt.Errorf("timeouts of %v and %v: want 2s <= timeout <= sync_timeout <= 2m", s.Timeout, s.SyncTimeout)
	}
	return nil
}

// Device returns the device's corosync settings.
func (s Settings) Device() corosync.Device {
	return corosync.Device{Timeout: s.Timeout, SyncTimeout: s.SyncTimeout}
}
