package failover

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/tasks/outage"
)

// Parameters configure a failover test. Zero fields take their defaults.
type Parameters struct {
	// Standby is the longest outage allowed in a graceful failover; default: 5s, plus
	// pacemaker.grace with hapx.
	Standby time.Duration `hrun:"derived"`

	// Crash is the longest outage allowed when the active machine crashes; 12s suits
	// corosync's token timeout of 3s. Default: 12s, and with hapx, plus pacemaker.grace
	// and 3s for the vote of an arbiter.
	Crash time.Duration `hrun:"derived"`

	// CrashMachines enables the crash test: "yes", "no", or "auto" to run it only if
	// hrun created the machines and can restart them. Default "auto".
	CrashMachines string

	// From is the inventory host that sends client requests to the VIP. It needs curl.
	// Default: the last hop that all nodes share, or else the control node.
	From string

	// Path is a URL path, such as /healthz, that the client requests over HTTPS from the
	// first frontend at the VIP, so that the backends are tested too. Only status 200
	// counts; the certificate is not verified. Default: the stats page, or else a TCP
	// connection.
	Path string

	// Return is how long to wait for the service to respond, and then for the nodes to
	// become healthy; default 2m.
	Return time.Duration

	// Both is how long two nodes may appear to hold the VIP at once, to allow for
	// clock skew. Default 200ms.
	Both time.Duration
}

// Whether machines are crashed.
const (
	auto = "auto"
	yes  = "yes"
	no   = "no"
)

// WithDefaults returns a copy with defaults in place of zero fields, except From,
// whose default depends on the inventory.
func (p Parameters) WithDefaults() Parameters {
	p.Standby = cmp.Or(p.Standby, 5*time.Second)
	p.Crash = cmp.Or(p.Crash, 12*time.Second)
	p.CrashMachines = cmp.Or(p.CrashMachines, auto)
	p.Return = cmp.Or(p.Return, 2*time.Minute)
	p.Both = cmp.Or(p.Both, outage.Tolerance)
	return p
}

func (p Parameters) check() error {
	var errs []error
	if p.Standby < 0 || p.Crash < 0 || p.Both < 0 {
		errs = append(errs, fmt.Errorf("failover: standby %v, crash %v and both %v must not be negative", p.Standby, p.Crash, p.Both))
	}
	if p.Return < time.Second || p.Return > time.Hour {
		errs = append(errs, fmt.Errorf("failover: return %v, want 1s to 1h", p.Return))
	}
	if p.Path != "" && p.Path[0] != '/' {
		errs = append(errs, fmt.Errorf("failover: path %q must start with a slash", p.Path))
	}
	if all := []string{auto, yes, no}; !slices.Contains(all, p.CrashMachines) {
		errs = append(errs, fmt.Errorf("failover: crash_machines %q, want one of %q", p.CrashMachines, all))
	}
	return errors.Join(errs...)
}
