package qdevice

import (
	"cmp"
	"fmt"
	"time"
)

// Credentials configure the certificates that authenticate the arbiter and the
// nodes.
type Credentials struct {
	Authority Authority
	Valid     time.Duration // lifetime of a new certificate; at least an hour, default a year
	Now       time.Time     // default: when the play is built
}

// database returns the database for a purpose. The certificate's date is rounded
// to 1/24 of its lifetime, so that a saved plan applied soon after yields the same
// bytes.
func (c Credentials) database(d database, commonName, purpose string) (database, error) {
	if c.Authority.key == nil {
		return d, fmt.Errorf("qdevice: no CA to sign the certificate of %s: set Credentials.Authority", purpose)
	}
	valid, now := cmp.Or(c.Valid, Settings{}.WithDefaults(0).Valid), c.Now
	if now.IsZero() {
		now = time.Now()
	}
	now = now.UTC().Truncate(time.Second)
	issued := now.Truncate(valid / 24)
	key, err := derive(c.Authority.secret, purpose)
	if err != nil {
		return d, fmt.Errorf("qdevice: %w", err)
	}
	d.Authority, d.Now, d.Least = c.Authority.own, now, now.Add(valid/3)
	d.Certificate, err = c.Authority.issue(commonName, key, issued.Add(-valid/24), issued.Add(valid))
	if err != nil {
		return d, fmt.Errorf("qdevice: %w", err)
	}
	d.Bundle, err = bundle(key, d.Certificate)
	return d, err
}
