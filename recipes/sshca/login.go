package sshca

import (
	"cmp"
	"fmt"
	"net/netip"
	"path"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// Login gives a user on a host, such as a bastion, a key and a certificate
// signed by the SSH CA. It creates the .ssh directory with the files that
// ssh(1) looks for: id_ed25519, id_ed25519.pub and id_ed25519-cert.pub.
//
// The certificate is renewed when less than a third of Valid remains, or if the
// key, CA, identity or users change. To keep it valid, leave less than a third
// of Valid between runs.
type Login struct {
	Directory string // absolute path, e.g. /home/debian/.ssh; its parent must exist
	Owner     string // user:group of the directory and its files

	Key       KeyPair // see [DeriveKey]
	Authority CA
	Identity  string   // name that sshd logs for each login; default: the host's name
	Users     []string // names to log in as on other hosts, at least one

	Valid time.Duration // validity of a new certificate; at least a minute; default 90 days
	Now   time.Time     // default: when the play is built

	Sources []netip.Prefix // networks that may use the certificate, see [Certificate]; default: any

	// Absent removes the key and its certificate. Everything else in Directory is
	// kept, including a different key with the same file name. Only Directory and
	// Key are used.
	Absent bool
}

// On adds the directory and the three files.
func (l Login) On(h *recipes.Host) error {
	key := path.Join(l.Directory, "id_ed25519")
	if l.Absent {
		h.Do(newWithdrawn(key, l.Key))
		return nil
	}
	l.Identity = cmp.Or(l.Identity, h.Name)
	l.Valid = cmp.Or(l.Valid, 90*24*time.Hour)
	if l.Now.IsZero() {
		l.Now = time.Now()
	}
	switch {
	case l.Authority.signer == nil:
		return fmt.Errorf("sshca: no SSH CA to sign the certificate of %s; set Login.Authority", l.Identity)
	case l.Valid < time.Minute:
		return fmt.Errorf("sshca: a validity of %v is too short, want at least a minute", l.Valid)
	}
	certificate, err := newRenewal(file.Content{Path: key + "-cert.pub", Mode: 0o644, Owner: l.Owner}, l)
	if err != nil {
		return fmt.Errorf("sshca: %w", err)
	}
	h.Do(
		file.Directory{Path: l.Directory, Mode: 0o700, Owner: l.Owner},
		file.Secret{Path: key, Body: l.Key.Private, Mode: 0o600, Owner: l.Owner},
		file.Content{Path: key + ".pub", Body: l.Key.Public, Mode: 0o644, Owner: l.Owner},
		certificate,
	)
	return nil
}
