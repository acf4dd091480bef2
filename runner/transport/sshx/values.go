package sshx

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// givenKeys returns the keys that [Dialer.Signers] has for the host.
func (d *Dialer) givenKeys(ctx context.Context, h inventory.Host) ([]*key, error) {
	if d.Signers == nil {
		return nil, nil
	}
	signers, err := d.Signers(ctx, h)
	if err != nil {
		return nil, fmt.Errorf("private keys: %w", err)
	}
	var keys []*key
	for _, s := range signers {
		keys = append(keys, &key{file: "the key " + ssh.FingerprintSHA256(plainKey(s.PublicKey())), signer: s, public: s.PublicKey()})
	}
	return keys, nil
}

// hostKeys returns the check of a hop's key: against [Dialer.HostKeys] if that is set,
// and otherwise against known_hosts.
func (d *Dialer) hostKeys(ctx context.Context, h hop) (*hostKeys, error) {
	if d.HostKeys == nil {
		return newHostKeys(ctx, h, d.now, &d.known)
	}
	keys, err := d.HostKeys(ctx, h.host)
	if err != nil {
		return nil, fmt.Errorf("host keys: %w", err)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("no host key is known for %s", h.host.Name)
	}
	k := &hostKeys{}
	k.host, k.port = splitAddress(h.address())
	for _, key := range keys {
		k.pinned = append(k.pinned, record{key: plainKey(key)})
	}
	k.known, k.algorithms = k.pinned, preferred(k.pinned)
	return k, nil
}

// comparePinned returns a [*transport.HostKeyError] unless the key is a pinned one.
func (k *hostKeys) comparePinned(key ssh.PublicKey) error {
	if slices.ContainsFunc(k.pinned, func(r record) bool { return same(r.key, key) }) {
		return nil
	}
	return &transport.HostKeyError{Host: recordName(k.host, k.port), Got: ssh.FingerprintSHA256(key), Want: ssh.FingerprintSHA256(k.pinned[0].key)}
}
