package sshx

import (
	"context"
	"fmt"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/hostkey"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/identity"
)

// givenKeys returns the keys that [Dialer.Signers] has for the host.
func (d *Dialer) givenKeys(ctx context.Context, h inventory.Host) ([]*identity.Key, error) {
	if d.Signers == nil {
		return nil, nil
	}
	signers, err := d.Signers(ctx, h)
	if err != nil {
		return nil, fmt.Errorf("private keys: %w", err)
	}
	var keys []*identity.Key
	for _, s := range signers {
		keys = append(keys, identity.FromSigner(s))
	}
	return keys, nil
}

// hostKeys returns the check of a hop's key: against [Dialer.HostKeys] if that is set,
// and otherwise against known_hosts.
func (d *Dialer) hostKeys(ctx context.Context, h hop) (*hostkey.Checker, error) {
	o := hostkey.Options{Address: h.address(), Connection: h.host.Connection, Settings: h.settings, Lenient: h.lenient, Now: d.now, Cache: &d.known}
	if d.HostKeys == nil {
		return hostkey.New(ctx, o)
	}
	keys, err := d.HostKeys(ctx, h.host)
	if err != nil {
		return nil, fmt.Errorf("host keys: %w", err)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("no host key is known for %s", h.host.Name)
	}
	return hostkey.Pinned(o, keys)
}
