package sshx

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/hostkey"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/identity"
)

// Check inspects the files used to log in to h and its bastions, and passes any
// problems to Warn. It does not connect, and always returns nil: only the host can
// tell whether a login succeeds.
func (d *Dialer) Check(h inventory.Host) error {
	d.Prepare(context.Background(), h)
	return nil
}

// matchLimit is how many commands of Match exec run at once.
const matchLimit = 16

// Prepare is like Check for many hosts. It also runs the Match commands of ssh_config, so
// that they do not count against the timeout of a login.
func (d *Dialer) Prepare(ctx context.Context, hosts ...inventory.Host) {
	hosts = slices.DeleteFunc(slices.Clone(hosts), func(h inventory.Host) bool { return h.Connection.Kind != inventory.SSH })
	var group errgroup.Group
	group.SetLimit(matchLimit)
	for _, h := range hosts {
		if chain, err := d.inventoryRoute(h); err == nil {
			group.Go(func() error {
				_, err := d.configure(ctx, chain, h.Connection.SSHConfig)
				return err
			})
		}
	}
	_ = group.Wait() // Dial reports the errors, here and below
	for _, h := range hosts {
		if route, err := d.route(ctx, h); err == nil && d.Warn != nil {
			for _, h := range route {
				d.warn(h)
			}
		}
	}
}

// warnings are those that were given.
type warnings struct {
	mu    sync.Mutex
	given map[string]bool
}

// warn gives the warnings about the files that a connection uses. What cannot
// be read is left to Dial: it may still be made.
func (d *Dialer) warn(h hop) {
	c := h.host.Connection
	_, ofKeys, _ := d.keys.Configured(h.settings)
	_, ofCertificates, _ := identity.Certificates(h.settings, d.now())
	all := slices.Concat(h.settings.Warnings, ofKeys, ofCertificates)
	if files, err := hostkey.Files(c); err == nil && c.HostKeys != inventory.Off && d.HostKeys == nil {
		all = append(all, d.known.Warnings(files)...)
	}
	for _, file := range c.KeyFiles {
		k, err := d.keys.Read(strings.TrimSuffix(file, ".pub"))
		if err != nil {
			continue
		}
		if e := k.CheckValidity(d.now()); e != nil {
			all = append(all, fmt.Sprintf("%v; its key is tried without it", e))
		}
	}
	d.warnings.mu.Lock()
	defer d.warnings.mu.Unlock()
	for _, warning := range all {
		if d.warnings.given[warning] {
			continue
		}
		if d.warnings.given == nil {
			d.warnings.given = map[string]bool{}
		}
		d.warnings.given[warning] = true
		d.Warn(warning)
	}
}

func (d *Dialer) now() time.Time {
	if d.Now != nil {
		return d.Now()
	}
	return time.Now()
}
