package credentials

import (
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// PrepareLogins reads the passwords and SSH CAs that the hosts and their bastions need, and
// lets the dialer warn about the files of those that it serves. Doing that before the first event
// keeps a prompt from appearing in the middle of a report.
func PrepareLogins(ctx context.Context, inv *inventory.Inventory, names []string, d *sshx.Dialer, builtIn func(inventory.Host) bool) error {
	hosts := withBastions(inv, names)
	var errs []error
	for _, h := range hosts {
		if connkind.Unsupported(string(h.Connection.Kind)) != nil && h.Supported() != nil {
			continue // it fails alone, if a task connects to it
		}
		_, err := h.WithPasswords()
		errs = append(errs, err)
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	read := map[string]bool{"": true}
	for _, h := range hosts {
		if ca := h.Connection.Authority; h.Connection.Kind == inventory.SSH && !read[ca] {
			read[ca] = true
			_, _ = d.Authority(ca) // an error is that of the hosts that need the key
		}
	}
	var targets []inventory.Host
	for _, name := range names {
		if h, ok := inv.Host(name); ok && builtIn(h) {
			targets = append(targets, h)
		}
	}
	d.Prepare(ctx, targets...)
	return nil
}

// withBastions returns the named hosts of the inventory, each after its bastions.
func withBastions(inv *inventory.Inventory, names []string) []inventory.Host {
	named, seen := map[string]bool{}, map[string]bool{}
	for _, name := range names {
		named[name] = true
	}
	var hosts []inventory.Host
	for _, name := range names {
		target, _ := inv.Host(name)
		for _, hop := range append(slices.Clip(target.Connection.Via), name) {
			h, ok := inv.Host(hop)
			if !ok || seen[hop] {
				continue
			}
			seen[hop] = true
			if !named[hop] {
				h.Connection.Become = inventory.Become{} // nothing runs on a bastion
			}
			hosts = append(hosts, h)
		}
	}
	return hosts
}
