package sshca

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// renewal keeps a certificate in a file: the one in its body, or an equivalent
// one that is not about to expire. The time is a field, so that Plan is pure
// and does not depend on the host's clock. The workers of a distributed run need
// not agree on it.
type renewal struct {
	file.Content `digest:"-"` // its body is the replacement certificate

	Now   time.Time `digest:"-"`
	Least time.Time `digest:"-"` // a certificate that expires earlier is replaced

	terms terms `definition:"-"` // saved plans have them in the body
}

// terms are the parts of a renewal that do not depend on the clock. Workers must agree on them.
type terms struct {
	file        file.Content // without a body
	certificate Certificate  // without dates and a serial number
	valid       time.Duration
	authority   string // its fingerprint
}

var (
	_ tasks.Task    = renewal{}
	_ tasks.Sampler = renewal{}
)

// newRenewal signs the replacement certificate. Its dates are rounded to 1/24
// of the validity, so that a saved plan still matches if it is applied soon
// after.
func newRenewal(f file.Content, l Login) (renewal, error) {
	unit := l.Valid / 24
	issued := l.Now.UTC().Truncate(unit)
	c := Certificate{Key: l.Key.Public, Identity: l.Identity, Users: l.Users, Sources: l.Sources}
	fixed := terms{file: f, certificate: c, valid: l.Valid, authority: ssh.FingerprintSHA256(l.Authority.signer.PublicKey())}
	c.From, c.Until, c.Serial = issued.Add(-unit), issued.Add(l.Valid), uint64(issued.Unix())
	var err error
	f.Body, err = l.Authority.Certify(c)
	next := l.Now.UTC().Add(unit - 1).Truncate(unit) // rounded up, so that no renewal is late
	return renewal{Content: f, Now: issued, Least: next.Add(l.Valid / 3), terms: fixed}, err
}

func (r renewal) String() string { return "certificate " + r.Path }

// Probe prints the file's owner and mode, and its content if that differs.
func (r renewal) Probe() sh.Script { return r.Content.Probe() }

// Plan keeps an acceptable certificate. Otherwise it shows the difference in
// decoded form.
func (r renewal) Plan(got string) (tasks.Change, error) {
	c, err := r.Content.Plan(got)
	i := slices.IndexFunc(c.Steps, func(s tasks.Step) bool { return s.Field == "content" })
	if i < 0 {
		return c, err
	}
	want, broken := parseCertificate(r.Body)
	if broken != nil {
		return tasks.Change{}, broken
	}
	step := &c.Steps[i]
	if was, unreadable := parseCertificate(step.Was); unreadable == nil {
		if r.does(was, want) {
			c.Steps = slices.Delete(c.Steps, i, i+1)
			return c, err
		}
		step.Was = describe(was)
	}
	step.Field, step.Want = "certificate", describe(want)
	return c, err
}

// does reports whether was is an acceptable substitute for want.
func (r renewal) does(was, want *ssh.Certificate) bool {
	checker := ssh.CertChecker{Clock: func() time.Time { return r.Now }, SupportedCriticalOptions: []string{sourceAddress}}
	return slices.Equal(was.ValidPrincipals, want.ValidPrincipals) &&
		checker.CheckCert(want.ValidPrincipals[0], was) == nil && // checks the signature and the validity period
		was.CertType == want.CertType && was.KeyId == want.KeyId &&
		bytes.Equal(was.Key.Marshal(), want.Key.Marshal()) &&
		bytes.Equal(was.SignatureKey.Marshal(), want.SignatureKey.Marshal()) &&
		maps.Equal(was.Extensions, want.Extensions) && maps.Equal(was.CriticalOptions, want.CriticalOptions) &&
		was.ValidBefore >= uint64(r.Least.Unix()) && was.ValidBefore <= want.ValidBefore
}

// Sample simulates a file that does not exist at first.
func (r renewal) Sample() (before, after string) { return r.Content.Sample() }

func parseCertificate(line string) (*ssh.Certificate, error) {
	key, _, _, _, err := ssh.ParseAuthorizedKey([]byte(line))
	if err != nil {
		return nil, err
	}
	cert, ok := key.(*ssh.Certificate)
	if !ok {
		return nil, fmt.Errorf("%s is not a certificate", key.Type())
	}
	return cert, nil
}

// describe formats a certificate for a diff.
func describe(c *ssh.Certificate) string {
	sources := ""
	if at := c.CriticalOptions[sourceAddress]; at != "" {
		sources = fmt.Sprintf("only at %s\n", at)
	}
	return fmt.Sprintf("key %s\nidentity %q\nusers %q\nfrom %s\nuntil %s\n%ssigned by %s\n",
		ssh.FingerprintSHA256(c.Key), c.KeyId, c.ValidPrincipals,
		moment(c.ValidAfter), moment(c.ValidBefore), sources, ssh.FingerprintSHA256(c.SignatureKey))
}

// moment formats a certificate's timestamp, which may be infinite.
func moment(seconds uint64) string {
	if seconds > 1<<40 {
		return "for ever"
	}
	return stamp(time.Unix(int64(seconds), 0))
}
