package identity

import (
	"fmt"
	"time"

	"golang.org/x/crypto/ssh"
)

// ValidityError says that a certificate file has expired or is not valid yet.
type ValidityError struct {
	File        string
	From, Until time.Time // zero if unbounded
	Early       bool      // it is not valid yet; otherwise it has expired
}

func (e *ValidityError) Error() string {
	if e.Early {
		return fmt.Sprintf("the certificate %s is not valid before %s", e.File, e.From.Format(TimeLayout))
	}
	return fmt.Sprintf("the certificate %s expired on %s", e.File, e.Until.Format(TimeLayout))
}

// Hint says what to do.
func (e *ValidityError) Hint() string {
	if e.Early {
		return "check the control node's clock, or get a new certificate"
	}
	return "get a new certificate"
}

// CheckValidity returns why the key's certificate is not valid now, or nil.
func (k *Key) CheckValidity(now time.Time) *ValidityError {
	return checkValidity(k.certificate, k.File+"-cert.pub", now)
}

func checkValidity(certificate *ssh.Certificate, file string, now time.Time) *ValidityError {
	if certificate == nil {
		return nil
	}
	e := &ValidityError{File: file}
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

// TimeLayout is the format of times in messages.
const TimeLayout = "2006-01-02 15:04:05 MST"
