// Package hostkey verifies host keys against known_hosts files, and records new ones.
package hostkey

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

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshkey"
)

// Checker checks the key of one hop, by the name that was asked for. The
// address that a bastion finds behind that name means nothing here. The
// verdicts are those of ssh(1).
type Checker struct {
	rules      hostRules
	pinned     []record // if there are any, no policy or file counts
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
	cache      *Cache
	shared     *password.Unconfirmed // with the system's ssh; may be nil
}

// Options describe the host whose key is checked.
type Options struct {
	Address    string // host:port
	Connection inventory.Connection
	Settings   *sshconfig.Settings
	Lenient    bool // ssh_config has StrictHostKeyChecking no
	Now        func() time.Time
	Cache      *Cache
}

// Pinned returns a checker that accepts only the given keys, of which there must be some.
// It uses no known_hosts file.
func Pinned(o Options, keys []ssh.PublicKey) (*Checker, error) {
	rules, err := newHostRules(o.Settings)
	if err != nil {
		return nil, err
	}
	k := &Checker{rules: rules}
	k.host, k.port = splitAddress(o.Address)
	for _, key := range keys {
		k.pinned = append(k.pinned, record{key: sshkey.Plain(key)})
	}
	k.known, k.algorithms = k.pinned, preferred(k.pinned)
	return k, nil
}

// New returns a checker that follows the connection's policy and known_hosts files.
func New(ctx context.Context, o Options) (*Checker, error) {
	rules, err := newHostRules(o.Settings)
	if err != nil {
		return nil, err
	}
	c := o.Connection
	k := &Checker{
		rules: rules, policy: c.HostKeys, trustNew: c.TrustNew, lenient: o.Lenient,
		hash: o.Settings.Get("hashknownhosts").On(), now: o.Now, cache: o.Cache, shared: password.UnconfirmedOf(ctx),
	}
	k.host, k.port = splitAddress(o.Address)
	if c.HostKeyAlias != "" {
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
	k.printed, err = printedRecords(ctx, o.Settings, recordName(k.host, k.port))
	if err != nil {
		return nil, err
	}
	k.files, err = Files(c)
	if err != nil {
		return nil, err
	}
	known, err := k.records()
	if err != nil {
		return nil, err
	}
	k.known, k.algorithms = known, preferred(known)
	return k, nil
}

// Files returns the files that say which key a host has: the user's,
// then those of this machine.
func Files(c inventory.Connection) ([]string, error) {
	user, global := c.KnownHosts, c.GlobalKnownHosts
	if len(user) == 0 {
		home, err := os.UserHomeDir()
		if err != nil {
			return nil, &FileError{fmt.Errorf("known hosts: %w", err)}
		}
		user = []string{filepath.Join(home, ".ssh", "known_hosts"), filepath.Join(home, ".ssh", "known_hosts2")}
	}
	if len(global) == 0 {
		global = []string{"/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"}
	}
	return slices.Concat(user, global), nil
}

// find returns the records for a name.
func (k *Checker) find(name string) ([]record, error) {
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
func (k *Checker) records() ([]record, error) {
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
func (k *Checker) compare(key ssh.PublicKey) error {
	known, err := k.find(recordName(k.host, k.port))
	if err != nil {
		return err
	}
	err = k.match(known, key)
	var unknown *transport.HostKeyError
	if k.port == "22" || !errors.As(err, &unknown) || unknown.Line != 0 {
		return err
	}
	portless, findErr := k.find(recordName(k.host, "22"))
	if findErr != nil {
		return findErr
	}
	if k.match(portless, key) == nil {
		return nil
	}
	return err
}

// match compares the key with the records of the host.
func (k *Checker) match(known []record, key ssh.PublicKey) error {
	certificate, certified := key.(*ssh.Certificate)
	key = sshkey.Plain(key)
	var invalid error
	trusted := false
	for _, r := range known {
		switch {
		case r.marker == revoked && (sshkey.Equal(r.key, key) || certified && sshkey.Equal(r.key, certificate.SignatureKey)):
			return fmt.Errorf("the host key is revoked in %s:%d", r.file, r.line)
		case r.marker == certAuthority && certified && sshkey.Equal(r.key, certificate.SignatureKey):
			trusted = true
		}
	}
	if trusted {
		invalid = k.checkCertificate(certificate)
		if invalid == nil {
			return nil
		}
	}
	err := &transport.HostKeyError{Host: recordName(k.host, k.port), File: k.files[0], Got: ssh.FingerprintSHA256(key)}
	for _, r := range known {
		if r.marker != "" {
			continue
		}
		if sshkey.Equal(r.key, key) {
			return nil
		}
		if err.Line == 0 || r.key.Type() == key.Type() {
			err.File, err.Line, err.Want = r.file, r.line, ssh.FingerprintSHA256(r.key)
		}
	}
	if invalid != nil {
		return fmt.Errorf("host key: %w", invalid)
	}
	return err
}

// checkCertificate returns why the certificate does not count for the host, or nil.
func (k *Checker) checkCertificate(certificate *ssh.Certificate) error {
	if certificate.CertType != ssh.HostCert {
		return errors.New("the host presented a user certificate")
	}
	checker := ssh.CertChecker{Clock: k.now}
	return checker.CheckCert(k.host, certificate)
}

// comparePinned returns a [*transport.HostKeyError] unless the key is a pinned one.
func (k *Checker) comparePinned(key ssh.PublicKey) error {
	if slices.ContainsFunc(k.pinned, func(r record) bool { return sshkey.Equal(r.key, key) }) {
		return nil
	}
	return &transport.HostKeyError{Host: recordName(k.host, k.port), Got: ssh.FingerprintSHA256(key), Want: ssh.FingerprintSHA256(k.pinned[0].key)}
}
