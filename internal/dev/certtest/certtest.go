// Package certtest issues TLS certificates for tests.
package certtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"testing"
	"time"
)

// Pair is a certificate with its key, valid for a day.
type Pair struct {
	Certificate, Key string // in PEM format
	TLS              tls.Certificate
}

// NewCA returns a self-signed CA.
func NewCA(t testing.TB) Pair {
	t.Helper()
	return Pair{}.sign(t, &x509.Certificate{Subject: pkix.Name{CommonName: "test CA"}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign})
}

// Issue returns a certificate for servers and clients, with a name and IP addresses.
func (ca Pair) Issue(t testing.TB, name string, addresses ...string) Pair {
	t.Helper()
	c := &x509.Certificate{Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}}
	for _, a := range addresses {
		c.IPAddresses = append(c.IPAddresses, net.ParseIP(a))
	}
	return ca.sign(t, c)
}

// Trust returns a client configuration that trusts only this CA.
func (ca Pair) Trust() *tls.Config {
	pool := x509.NewCertPool()
	pool.AddCert(ca.TLS.Leaf)
	return &tls.Config{RootCAs: pool}
}

func (ca Pair) sign(t testing.TB, c *x509.Certificate) (p Pair) {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(err)
	issuer := ca.TLS
	if c.IsCA {
		issuer = tls.Certificate{Leaf: c, PrivateKey: key}
	}
	c.NotBefore, c.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour)
	signed, err := x509.CreateCertificate(rand.Reader, c, issuer.Leaf, key.Public(), issuer.PrivateKey)
	must(err)
	private, err := x509.MarshalECPrivateKey(key)
	must(err)
	p.Certificate = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}))
	p.Key = string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: private}))
	p.TLS, err = tls.X509KeyPair([]byte(p.Certificate), []byte(p.Key))
	must(err)
	return p
}
