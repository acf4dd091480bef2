package identity

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshkey"
)

// Offer returns the signers in the order in which ssh(1) offers them: keys that are both
// in a file and in the agent, the agent's others unless keysOnly is set, and the other
// files. A certificate goes before its key. held are the agent's keys.
//
// The error describes the keys that were left out, if there are any.
func Offer(keys []*Key, certificates []*ssh.Certificate, held []ssh.Signer, keysOnly bool, now time.Time) ([]ssh.Signer, *UnusableError) {
	var both, files []ssh.Signer
	var unusable []*Key
	held = slices.Clone(held)
	for _, k := range keys {
		i := slices.IndexFunc(held, k.belongsTo)
		switch {
		case i >= 0:
			both = append(both, k.withCertificate(held[i], now)...)
			held = slices.Delete(held, i, i+1)
		case k.signer != nil:
			files = append(files, k.withCertificate(k.signer, now)...)
		case k.Exposed != 0 || k.Locked || k.AgentOnly:
			unusable = append(unusable, k)
		}
	}
	certified := withCertificates(certificates, slices.Concat(both, held, files))
	if keysOnly {
		held = nil
	}
	all := slices.Concat(certified, both, held, files)
	if unusable == nil {
		return all, nil
	}
	return all, &UnusableError{unusable}
}

// withCertificates returns a signer for each CertificateFile whose key is available.
func withCertificates(certificates []*ssh.Certificate, available []ssh.Signer) []ssh.Signer {
	var all []ssh.Signer
	for _, c := range certificates {
		i := slices.IndexFunc(available, func(s ssh.Signer) bool { return sshkey.Equal(s.PublicKey(), c.Key) })
		if i < 0 {
			continue
		}
		if signer, err := ssh.NewCertSigner(c, available[i]); err == nil {
			all = append(all, signer)
		}
	}
	return all
}

// UnusableError says that there are only keys that cannot be used: they need a
// passphrase, or others can read them.
type UnusableError struct{ keys []*Key }

func (e *UnusableError) Error() string {
	var reasons []string
	for _, k := range e.keys {
		if k.Exposed != 0 {
			reasons = append(reasons, fmt.Sprintf("others can read the private key %s (mode %04o), so it is not used", k.File, k.Exposed))
		} else if k.AgentOnly {
			reasons = append(reasons, fmt.Sprintf("the key %s can be used only through the agent", k.File))
		} else {
			reasons = append(reasons, fmt.Sprintf("the key %s is protected by a passphrase", k.File))
		}
	}
	return strings.Join(reasons, "; ")
}

// Is matches [transport.ErrLoginRefused].
func (e *UnusableError) Is(target error) bool { return target == transport.ErrLoginRefused }

// Hint says what to do.
func (e *UnusableError) Hint() string {
	var exposed, locked, fixes []string
	for _, k := range e.keys {
		if k.Exposed != 0 {
			exposed = append(exposed, k.File)
		} else {
			locked = append(locked, k.File)
		}
	}
	if exposed != nil {
		fixes = append(fixes, "make it private: chmod 600 "+strings.Join(exposed, " "))
	}
	if locked != nil {
		fixes = append(fixes, "load it into the agent: ssh-add "+strings.Join(locked, " "), "or, "+sshconfig.UseSystem)
	}
	return strings.Join(fixes, "; ")
}
