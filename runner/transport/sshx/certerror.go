package sshx

import (
	"time"

	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/algorithms"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/identity"
)

// CertificateError says that a certificate file has expired or is not valid yet.
type CertificateError struct {
	File        string
	From, Until time.Time // zero if unbounded
	Early       bool      // it is not valid yet; otherwise it has expired
}

func (e *CertificateError) Error() string { return (*identity.ValidityError)(e).Error() }

// explain adds to the error of a login that was refused which certificates were
// not shown because they are not valid.
func (c *contact) explain(err error, now time.Time) error {
	if weak := algorithms.SHA1Only(err); weak != nil {
		return weak
	}
	if !refused(err) || c.booting {
		return err
	}
	all := append([]error{err}, c.skipped...)
	for _, k := range c.keys {
		if e := k.CheckValidity(now); e != nil {
			all = append(all, (*CertificateError)(e))
		}
	}
	return &refusedError{all}
}

// refusedError is a refused login and what may be the cause.
type refusedError struct{ causes []error }

func (e *refusedError) Error() string {
	text := e.causes[0].Error()
	for _, cause := range e.causes[1:] {
		text += "; " + cause.Error()
	}
	return text
}

func (e *refusedError) Is(target error) bool { return target == transport.ErrLoginRefused }

func (e *refusedError) Unwrap() []error { return e.causes }
