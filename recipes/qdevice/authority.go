package qdevice

import (
	"crypto/ecdsa"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// AuthoritySecret names the secret from which the CA is derived. Changing it
// replaces all certificates, the arbiter's first; its vote is missing until the
// nodes have theirs.
const AuthoritySecret = "qdevice-authority"

// Authority is the CA for the certificates of the arbiter and the nodes. Its own
// certificate never expires; change the secret to replace it. The zero value
// cannot sign.
type Authority struct {
	secret sh.Secret
	key    *ecdsa.PrivateKey
	own    *x509.Certificate
}

// Kept returns the CA derived from the stored secret, generating the secret if
// needed.
func Kept(secrets recipes.Secrets) (Authority, error) {
	if secrets == nil {
		return Authority{}, errors.New("quorum device CA: there is no secret store for its key")
	}
	secret, err := secrets.Secret(AuthoritySecret, 32)
	if err != nil {
		return Authority{}, err
	}
	return NewAuthority(secret)
}

// NewAuthority deterministically derives a CA from a random secret of at least 16
// bytes.
func NewAuthority(secret sh.Secret) (Authority, error) {
	key, err := derive(secret, "authority")
	if err != nil {
		return Authority{}, fmt.Errorf("quorum device CA: %w", err)
	}
	a := Authority{secret: secret, key: key}
	a.own, err = a.sign(&x509.Certificate{
		SerialNumber:          big.NewInt(1),
		Subject:               pkix.Name{CommonName: caName},
		NotBefore:             time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC),
		NotAfter:              time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC), // no end: RFC 5280, 4.1.2.5
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign,
	}, nil, key)
	return a, err
}

// issue returns a certificate for a key. The serial number is derived from its
// content, because NSS rejects duplicates.
func (a Authority) issue(commonName string, key *ecdsa.PrivateKey, from, until time.Time) (*x509.Certificate, error) {
	point, err := key.PublicKey.Bytes()
	if err != nil {
		return nil, err
	}
	said := sha256.Sum256(fmt.Appendf(nil, "%s %x %d %d", commonName, point, from.Unix(), until.Unix()))
	return a.sign(&x509.Certificate{
		SerialNumber: new(big.Int).SetBytes(said[:16]),
		Subject:      pkix.Name{CommonName: commonName},
		NotBefore:    from,
		NotAfter:     until,
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, a.own, key)
}

// sign self-signs if parent is nil. Without a source of randomness, the signature
// is deterministic (RFC 6979).
func (a Authority) sign(template, parent *x509.Certificate, key *ecdsa.PrivateKey) (*x509.Certificate, error) {
	if parent == nil {
		parent = template
	}
	der, err := x509.CreateCertificate(nil, template, parent, key.Public(), a.key)
	if err != nil {
		return nil, fmt.Errorf("certificate of %q: %w", template.Subject.CommonName, err)
	}
	return x509.ParseCertificate(der)
}
