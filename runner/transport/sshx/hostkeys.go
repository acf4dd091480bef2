package sshx

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// hostKeys checks the key of one hop, by the name that was asked for. The
// address that a bastion finds behind that name means nothing here. The
// verdicts are those of ssh(1).
type hostKeys struct {
	pinned     []record // from [Dialer.HostKeys]; if there are any, no policy or file counts
	policy     inventory.HostKeys
	trustNew   bool     // hosts that are new get passwords
	lenient    bool     // a changed key is tolerated if no password is at stake
	hash       bool     // names are recorded as hashes
	printed    []record // by KnownHostsCommand
	known      []record // of this host, before the login
	files      []string // known_hosts files; new keys go to the first
	host, port string
	algorithms []string // in order of preference; nil means the defaults
	now        func() time.Time
	cache      *recordCache
}

func newHostKeys(ctx context.Context, h hop, now func() time.Time, cache *recordCache) (*hostKeys, error) {
	c := h.host.Connection
	k := &hostKeys{policy: c.HostKeys, trustNew: c.TrustNew, lenient: h.lenient, hash: h.settings.Get("hashknownhosts").On(), now: now, cache: cache}
	if k.host, k.port = splitAddress(h.address()); c.HostKeyAlias != "" {
		k.host, k.port = c.HostKeyAlias, "22"
	}
	switch k.policy {
	case inventory.Off:
		return k, nil
	case inventory.Strict, inventory.AcceptNew:
	default:
		return nil, fmt.Errorf("unknown host key policy %q", k.policy)
	}
	if strings.ContainsFunc(k.host, unicode.IsSpace) { // it would write arbitrary lines to the file
		return nil, fmt.Errorf("%q is not a valid name for known_hosts", k.host)
	}
	var err error
	if k.printed, err = printedRecords(ctx, h.settings, recordName(k.host, k.port)); err != nil {
		return nil, err
	}
	if k.files, err = knownHostsFiles(c); err != nil {
		return nil, err
	}
	known, err := k.records()
	if err != nil {
		return nil, err
	}
	k.known, k.algorithms = known, preferred(known)
	return k, nil
}

// knownHostsFiles returns the files that say which key a host has: the user's,
// then those of this machine.
func knownHostsFiles(c inventory.Connection) ([]string, error) {
	user, global := c.KnownHosts, c.GlobalKnownHosts
	if len(user) == 0 {
		home, err := os.UserHomeDir()
		if err != nil {
			return nil, &knownHostsError{fmt.Errorf("known hosts: %w", err)}
		}
		user = []string{filepath.Join(home, ".ssh", "known_hosts"), filepath.Join(home, ".ssh", "known_hosts2")}
	}
	if len(global) == 0 {
		global = []string{"/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"}
	}
	return slices.Concat(user, global), nil
}

// find returns the records for a name.
func (k *hostKeys) find(name string) ([]record, error) {
	known, err := k.cache.find(k.files, name)
	for _, r := range k.printed {
		if r.names.match(name) {
			known = append(known, r)
		}
	}
	return known, err
}

// records returns what is known of the host: under its name with the port, or
// if there is nothing, under its name alone.
func (k *hostKeys) records() ([]record, error) {
	known, err := k.find(recordName(k.host, k.port))
	if err != nil || len(known) > 0 || k.port == "22" {
		return known, err
	}
	return k.find(recordName(k.host, "22"))
}

// compare looks the key up. The error is a [*transport.HostKeyError] if the
// host has another key on record, or, with line 0, none. A key that is on
// record for the name without the port is the host's, too; another key there
// says nothing, since it may be that of another sshd.
func (k *hostKeys) compare(key ssh.PublicKey) error {
	known, err := k.find(recordName(k.host, k.port))
	if err != nil {
		return err
	}
	err = k.judge(known, key)
	var unknown *transport.HostKeyError
	if k.port == "22" || !errors.As(err, &unknown) || unknown.Line != 0 {
		return err
	}
	portless, findErr := k.find(recordName(k.host, "22"))
	if findErr != nil {
		return findErr
	}
	if k.judge(portless, key) == nil {
		return nil
	}
	return err
}

// judge compares the key with the records of the host.
func (k *hostKeys) judge(known []record, key ssh.PublicKey) error {
	certificate, certified := key.(*ssh.Certificate)
	key = plainKey(key)
	var lapsed error
	trusted := false
	for _, r := range known {
		switch {
		case r.marker == revoked && (same(r.key, key) || certified && same(r.key, certificate.SignatureKey)):
			return fmt.Errorf("the host key is revoked in %s:%d", r.file, r.line)
		case r.marker == certAuthority && certified && same(r.key, certificate.SignatureKey):
			trusted = true
		}
	}
	if trusted {
		if lapsed = k.vouches(certificate); lapsed == nil {
			return nil
		}
	}
	err := &transport.HostKeyError{Host: recordName(k.host, k.port), File: k.files[0], Got: ssh.FingerprintSHA256(key)}
	for _, r := range known {
		if r.marker != "" {
			continue
		}
		if same(r.key, key) {
			return nil
		}
		if err.Line == 0 || r.key.Type() == key.Type() {
			err.File, err.Line, err.Want = r.file, r.line, ssh.FingerprintSHA256(r.key)
		}
	}
	if lapsed != nil {
		return fmt.Errorf("host key: %w", lapsed)
	}
	return err
}

// vouches returns why the certificate does not count for the host, or nil.
func (k *hostKeys) vouches(certificate *ssh.Certificate) error {
	if certificate.CertType != ssh.HostCert {
		return errors.New("the host presented a user certificate")
	}
	checker := ssh.CertChecker{Clock: k.now}
	return checker.CheckCert(k.host, certificate)
}

// plainKey returns the key that a certificate is about, or the key itself.
func plainKey(key ssh.PublicKey) ssh.PublicKey {
	if certificate, ok := key.(*ssh.Certificate); ok {
		return certificate.Key
	}
	return key
}
