package sshx

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/principal"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/identity"
)

// tolerance is for how long before and after now the certificate of a login
// counts, because clocks differ. It need not outlast the handshake.
const tolerance = 10 * time.Minute

// AuthorityError says that the key of the SSH CA is not available to sign a login
// certificate.
type AuthorityError struct {
	Name string // of the SSH CA; see [inventory.Connection]
	Err  error
}

func (e *AuthorityError) Error() string {
	return fmt.Sprintf("the SSH CA %q: %v", e.Name, e.Err)
}

// Is matches [transport.ErrLoginRefused].
func (e *AuthorityError) Is(target error) bool { return target == transport.ErrLoginRefused }

// Unwrap returns the cause, which is [fs.ErrNotExist] if there is none yet.
func (e *AuthorityError) Unwrap() error { return e.Err }

func (e *AuthorityError) hint() string {
	if !errors.Is(e.Err, fs.ErrNotExist) {
		return ""
	}
	return fmt.Sprintf("create it together with the machines (hrun apply recipes/vm), or store the key that the host trusts: hrun secret set %s", e.Name)
}

// authority is the SSH CA that signs certificates for one hop.
type authority struct {
	name   string
	signer ssh.Signer
}

// authority returns the named SSH CA, or nil if the name is empty.
func (d *Dialer) authority(name string) (*authority, error) {
	if name == "" {
		return nil, nil
	}
	if d.Authority == nil {
		return nil, &AuthorityError{name, errors.New("Dialer.Authority is not set")}
	}
	signer, err := d.Authority(name)
	if err != nil {
		return nil, &AuthorityError{name, err}
	}
	return &authority{name, signer}, nil
}

// issue returns a key that has never been used, with a certificate for this login. Both
// are only ever in memory. hrun needs forwarded ports on bastions alone.
func (a *authority) issue(l *login, now time.Time) (ssh.Signer, error) {
	_, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, &AuthorityError{a.name, err}
	}
	key, err := ssh.NewSignerFromKey(private)
	if err != nil {
		return nil, &AuthorityError{a.name, err}
	}
	var serial [8]byte
	_, _ = rand.Read(serial[:]) // never fails
	extensions := map[string]string{"permit-pty": ""}
	if l.bastion {
		extensions["permit-port-forwarding"] = ""
	}
	certificate := &ssh.Certificate{
		Key:             key.PublicKey(),
		CertType:        ssh.UserCert,
		Serial:          binary.BigEndian.Uint64(serial[:]),
		KeyId:           "hrun of " + l.operator,
		ValidPrincipals: []string{l.user, principal.Hrun(l.user)},
		ValidAfter:      uint64(now.Add(-tolerance).Unix()),
		ValidBefore:     uint64(now.Add(tolerance).Unix()),
		Permissions:     ssh.Permissions{Extensions: extensions},
	}
	if err := certificate.SignCert(rand.Reader, a.signer); err != nil {
		return nil, &AuthorityError{a.name, err}
	}
	return ssh.NewCertSigner(certificate, key)
}

// operator returns the user and the host of this process, as ann@control.
func operator() string {
	name, host := "unknown", "unknown"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	if h, err := os.Hostname(); err == nil {
		host = h
	}
	return name + "@" + host
}

// hint says what to check if the host refused the certificate.
func (a *authority) hint(user string, now time.Time) string {
	return fmt.Sprintf("the host refused a certificate of the SSH CA %q (%s) for user %s: does its sshd trust it (TrustedUserCAKeys), and is its clock right? The control node's time is %s, and the certificate is valid within %d minutes of that",
		a.name, ssh.FingerprintSHA256(a.signer.PublicKey()), user, now.UTC().Format(identity.TimeLayout), tolerance/time.Minute)
}
