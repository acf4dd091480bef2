package sshx

import (
	"fmt"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport"
)

// moment is how times are told.
const moment = "2006-01-02 15:04:05 MST"

// CertificateError says that a certificate file has expired or is not valid yet.
type CertificateError struct {
	File        string
	From, Until time.Time // zero if unbounded
	Early       bool      // it does not count yet; otherwise it has expired
}

func (e *CertificateError) Error() string {
	if e.Early {
		return fmt.Sprintf("the certificate %s is not valid before %s", e.File, e.From.Format(moment))
	}
	return fmt.Sprintf("the certificate %s expired on %s", e.File, e.Until.Format(moment))
}

func (e *CertificateError) hint() string {
	if e.Early {
		return "check the control node's clock, or get a new certificate"
	}
	return "get a new certificate"
}

// lapsed returns why the key's certificate does not count, or nil.
func (k *key) lapsed(now time.Time) *CertificateError {
	return lapsed(k.certificate, k.file+"-cert.pub", now)
}

func lapsed(certificate *ssh.Certificate, file string, now time.Time) *CertificateError {
	if certificate == nil {
		return nil
	}
	e := &CertificateError{File: file}
	if seconds := certificate.ValidAfter; seconds > 0 {
		e.From = time.Unix(int64(min(seconds, farFuture)), 0).UTC()
	}
	if seconds := certificate.ValidBefore; seconds != ssh.CertTimeInfinity {
		e.Until = time.Unix(int64(min(seconds, farFuture)), 0).UTC()
	}
	e.Early = now.Before(e.From)
	if e.Early || !e.Until.IsZero() && !now.Before(e.Until) {
		return e
	}
	return nil
}

// farFuture is the year 9999, in seconds. A certificate may say more than a
// calendar can.
const farFuture = 253402300799

// explain adds to the error of a login that was refused which certificates were
// not shown because they do not count.
func (c *contact) explain(err error, now time.Time) error {
	if weak := onlyWeak(err); weak != nil {
		return weak
	}
	if !refused(err) || c.booting {
		return err
	}
	all := []error{err}
	for _, k := range c.keys {
		if e := k.lapsed(now); e != nil {
			all = append(all, e)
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
