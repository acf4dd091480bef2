package sshx

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/sshconfig"
)

// identities returns the keys of IdentityFile. Like ssh, it skips files that are missing
// or unusable; the latter are described in warnings.
func (r *keyring) identities(s *sshconfig.Settings) (keys []*key, warnings []string, err error) {
	err = s.EachPath("identityfile", func(o sshconfig.Option, file string) {
		file = strings.TrimSuffix(file, ".pub")
		k, err := r.read(file)
		if err == nil {
			keys = append(keys, k)
			return
		}
		for _, name := range []string{file + ".pub", file} {
			if public, err := readPublic(name); err == nil { // such as a security key, which the agent signs with
				keys = append(keys, &key{file: file, public: public, agentOnly: true})
				return
			}
		}
		if !errors.Is(err, fs.ErrNotExist) {
			warnings = append(warnings, o.Errorf("%w", err).Error())
		}
	})
	return keys, warnings, err
}

// certificates is like [keyring.identities] for CertificateFile.
func certificates(s *sshconfig.Settings, now time.Time) (all []*ssh.Certificate, warnings []string, err error) {
	err = s.EachPath("certificatefile", func(o sshconfig.Option, file string) {
		certificate, err := readCertificate(file)
		if e := lapsed(certificate, file, now); e != nil {
			err = e
		}
		if err != nil {
			warnings = append(warnings, o.Errorf("%w", err).Error())
		} else if certificate != nil {
			all = append(all, certificate)
		}
	})
	return all, warnings, err
}

// certified returns a signer for each CertificateFile whose key is available.
func (l *login) certified(available []ssh.Signer) []ssh.Signer {
	var all []ssh.Signer
	for _, c := range l.certificates {
		i := slices.IndexFunc(available, func(s ssh.Signer) bool { return same(s.PublicKey(), c.Key) })
		if i < 0 {
			continue
		}
		if signer, err := ssh.NewCertSigner(c, available[i]); err == nil {
			all = append(all, signer)
		}
	}
	return all
}
